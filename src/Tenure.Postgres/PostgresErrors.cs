using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Npgsql;

namespace Tenure.Postgres;

/// <summary>
/// Creates the error messages about PostgreSQL. Each is one line that names the database, and each error says whether a
/// retry can help.
/// </summary>
internal sealed class PostgresErrors(string place, PostgresTable table, bool createsTable)
{
    /// <summary>
    /// The classes of errors that can pass: connections, conflicts with other transactions, resources, locks, a server
    /// that starts or stops, the machine, and internal errors. Class 25 is among them: a standby refuses to write until
    /// it becomes the primary, or until the host name leads to the primary again.
    /// </summary>
    private static readonly string[] TransientClasses = ["08", "25", "40", "53", "55", "57", "58", "XX"];

    /// <summary>
    /// PgBouncer reports nearly all errors with one code of class 08, including the server's reasons for a refusal. So
    /// these texts identify the errors that a retry cannot heal.
    /// </summary>
    private static readonly string[] FinalWordsOfPoolers =
    [
        "authentication failed", "auth failed", "login rejected", "no such user", "no such database", "does not exist",
        "does not allow connections",
        "no pg_hba.conf entry", "permission denied", "username too long", "password too long", "no username supplied",
        "empty password", "wrong password type",
        "SASL authentication mechanism", "unsupported startup parameter", "unsupported options startup parameter", "SSL required",
        "bouncer config error", // PgBouncer's message for an unknown database if it requires no password.
    ];

    public static bool HasState(LeaderElectionException failure, params ReadOnlySpan<string> states) =>
        failure.InnerException is PostgresException refused && states.Contains(refused.SqlState);

    public LeaderElectionException Locked() =>
        new($"{place}: another transaction holds a lock on the {table.Subject}'s row in {table.QuotedName}", isTransient: true);

    public LeaderElectionException InTwoTables(string election, ElectionTable other) => new(
        $"{place}: the election '{election}' has a row in {table.QuotedName} and in {other.QuotedName}, which Search Path selects; "
        + $"set {nameof(PostgresOptions.Schema)} (--schema) to the same schema on all candidates",
        isTransient: false);

    public LeaderElectionException Disposed(Exception? inner = null) =>
        CandidateLifetime.DisposedError(place, inner);

    /// <summary>
    /// Somebody has edited the row by hand, and must correct it. If we set the token ourselves, it could become lower
    /// than before.
    /// </summary>
    public LeaderElectionException Unusable(string election, ElectionRow row) => new(
        $"{place}: the row of the election '{election}' in {table.QuotedName} has the token {row.Token?.ToString() ?? "null"}, "
        + $"which must be a number from 0 to {ElectionRow.LastUsableToken}; correct it by hand",
        isTransient: false);

    public LeaderElectionException WithoutLease(string election) => new(
        $"{place}: the row of the election '{election}' in {table.QuotedName} has no lease_id, so no candidate wrote "
        + "it; somebody must correct it by hand",
        isTransient: false);

    /// <summary>Without a fence that knows its token, a leader could not write.</summary>
    public LeaderElectionException WithoutFence(string election, long token) => new(
        $"{place}: {table.Fences} has no fence for the election '{election}' that accepts the token {token}; "
        + $"create one once with {nameof(SqlFence)}.{nameof(SqlFence.ProvisionAsync)}, or if it has a higher token, "
        + "run tenure lift (see docs/backends/moving.md); "
        + $"{nameof(SqlFence)}.{nameof(SqlFence.GetStatusAsync)} says whether it is damaged",
        isTransient: false);

    public LeaderElectionException Of(Exception exception) => exception switch
    {
        LeaderElectionException known => known,
        PostgresException refused => Refusal(refused),
        ObjectDisposedException => Disposed(exception),
        InvalidCastException => Error(WrongTable, false, exception),
        EncoderFallbackException => Error("the name of the election or of the candidate is not valid Unicode text", false, exception),
        NpgsqlException or SocketException or IOException or TimeoutException =>
            Error(OneLine(exception), IsMomentary(exception), exception),
        _ => Error(OneLine(exception), false, exception),
    };

    /// <summary>Whether the table is missing, or the primary key of <c>ON CONFLICT</c>, which a restore adds last.</summary>
    public bool IsIncomplete(PostgresException refused) =>
        refused.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidColumnReference && !IsAboutFences(refused);

    private string WrongTable => $"{table.QuotedName} is not the table that this statement creates: {table.CreateInOneLine}";

    private LeaderElectionException Refusal(PostgresException refused)
    {
        bool isAboutFences = IsAboutFences(refused);
        if (refused.SqlState == PostgresErrorCodes.UndefinedTable && createsTable && !isAboutFences)
            return Error(
                $"{refused.MessageText} ({refused.SqlState}); it was dropped, and the next campaign creates it again",
                isTransient: true,
                refused);

        string rule = refused.SqlState switch
        {
            PostgresErrorCodes.InsufficientPrivilege =>
                $"; the role needs SELECT, INSERT and UPDATE on {table.QuotedName}, and CREATE on its schema if the "
                + $"table does not exist yet. {table.Advice}. This table alone is {table.CreateInOneLine}; "
                + $"for a table in another schema, set {nameof(PostgresOptions.Schema)}",
            PostgresErrorCodes.UndefinedTable when isAboutFences =>
                $"; create it once with {nameof(SqlFence)}.{nameof(SqlFence.ProvisionAsync)}",
            PostgresErrorCodes.UndefinedTable =>
                $"; CreateTable is off, so create the table by hand: {table.CreateInOneLine}. {table.Advice}",
            PostgresErrorCodes.InvalidSchemaName or PostgresErrorCodes.InvalidCatalogName => "; create it by hand",
            PostgresErrorCodes.LockNotAvailable =>
                $"; another transaction holds a lock on the {table.Subject}'s row in {table.QuotedName}"
                + (table.Fences is null ? "" : $" or {table.Fences}"),
            PostgresErrorCodes.ReadOnlySqlTransaction =>
                $"; {table.Subject}s need the primary server, and a role that may write",
            _ when refused.SqlState.StartsWith("42", StringComparison.Ordinal) => "; " + WrongTable,
            _ => "",
        };
        bool isTransient = TransientClasses.Any(kind => refused.SqlState.StartsWith(kind, StringComparison.Ordinal))
            && !IsFinalWordOfPooler(refused);
        return Error($"{refused.MessageText} ({refused.SqlState}){rule}", isTransient, refused);
    }

    /// <summary>PostgreSQL writes the names in lower case.</summary>
    private bool IsAboutFences(PostgresException refused) =>
        table.Fences is { } fences && refused.MessageText.Contains($"\"{fences}\"", StringComparison.OrdinalIgnoreCase);

    private static bool IsFinalWordOfPooler(PostgresException refused) =>
        refused.SqlState == PostgresErrorCodes.ProtocolViolation
        && FinalWordsOfPoolers.Any(words => refused.MessageText.Contains(words, StringComparison.Ordinal));

    /// <summary>
    /// Whether the failure can pass. Npgsql knows this for network errors. It does not say so if it tried several
    /// hosts, but a retry may find a primary there.
    /// </summary>
    private bool IsMomentary(Exception exception) =>
        exception is not NpgsqlException { IsTransient: false } || place.Contains(',', StringComparison.Ordinal);

    private LeaderElectionException Error(string what, bool isTransient, Exception inner) => new($"{place}: {what}", isTransient, inner);

    private static string OneLine(Exception exception) => (exception.InnerException switch
    {
        null => exception.Message,
        { } inner when exception.Message.Contains(inner.Message.TrimEnd('.'), StringComparison.Ordinal) => exception.Message,
        // The framework reports the cause of a failed TLS handshake one level deeper.
        AuthenticationException { InnerException: { } cause } => $"{exception.Message}: {cause.Message}",
        { } inner => $"{exception.Message}: {inner.Message}",
    }).ReplaceLineEndings(" ");
}
