using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Postgres;

/// <summary>What the tables of elections and of records have in common.</summary>
/// <param name="attemptTimeout">How long a candidate waits for a response.</param>
internal abstract class PostgresTable(string schema, string table, TimeSpan attemptTimeout)
{
    /// <summary>The share of an attempt's time for a lock. It is below 1, so that the lock is reported.</summary>
    private const double LockShare = 0.8;

    public string Schema => schema;

    public string Name => table;

    public string QuotedName { get; } = PostgresName.Quote(schema, table);

    public TimeSpan AttemptTimeout => attemptTimeout;

    /// <summary>The table of fences, if winning an election also raises its fence.</summary>
    public virtual string? Fences => null;

    /// <summary>What one row is, for messages.</summary>
    public abstract string Subject { get; }

    /// <summary>How an administrator gets the script that creates this table, for messages.</summary>
    internal abstract string Advice { get; }

    public abstract string Create { get; }

    /// <summary>The statement that creates the table, for messages.</summary>
    public string CreateInOneLine =>
        string.Join(' ', Create.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    /// <summary>
    /// Settings for a single statement. First, a lock timeout: the statement stops waiting for a locked row when nobody
    /// waits for the response any more. Second, synchronous_commit: the change is durable before the response, also on
    /// the standbys that the server waits for. With synchronous_commit off or local, a crash or failover could forget
    /// the token of the present leader.
    /// </summary>
    protected string Terms => string.Create(CultureInfo.InvariantCulture, $"""
        WITH terms AS MATERIALIZED (
            SELECT set_config('lock_timeout', '{Math.Ceiling(attemptTimeout.TotalMilliseconds * LockShare)}', true),
                set_config('synchronous_commit',
                    CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN 'on'
                    ELSE current_setting('synchronous_commit') END, true)
        )
        """);

    /// <summary>
    /// The notification channel of one row. A channel's name must be short, and a row's name may be longer, so the
    /// channel's name is a digest.
    /// </summary>
    public string Channel(string row) =>
        "tenure_" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{QuotedName}/{row}"))[..16]);
}
