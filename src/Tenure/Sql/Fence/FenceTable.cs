using System.Data.Common;

namespace Tenure;

/// <summary>
/// The table of fences, and all statements on it. Each row has the highest token of one election, as a number and as
/// text. Names are percent-encoded, as in a token's text. So a name is safe inside a statement, and means the same in
/// every collation.
/// </summary>
/// <remarks>
/// <para>
/// The drivers parse a statement each time. So those of each write are as short as they can be, and are made only once.
/// </para>
/// <para>
/// A transaction with the present token locks the row for sharing, until its end. So the leader's transactions run
/// beside each other. Whoever raises the fence needs the row alone, and so waits for all of them.
/// </para>
/// <para>
/// A process may stop in the middle of its transaction. So a transaction also marks its session, with the election and
/// with its token. If the row does not become free, the next leader ends the sessions with the election's mark, but not
/// those with its own token. A refused transaction is marked, too, because it also keeps the row until it ends.
/// </para>
/// </remarks>
internal abstract class FenceTable(SqlProvider provider, string name)
{
    /// <summary>
    /// The most characters that a percent-encoded scope may have. The databases refuse longer keys.
    /// </summary>
    public const int MaxScopeLength = 2048;

    /// <summary>How long a new leader lets the transactions of the former one finish, in milliseconds.</summary>
    public const int WaitTimeout = 250;

    /// <summary>A part of the error of <see cref="LockOrFail"/>.</summary>
    public const string CheckFailed = "The fence does not have the token of this write";

    public SqlProvider Provider => provider;

    public string Name => name;

    /// <summary>Whether the statements are made for <see cref="SqlProvider.PoolKeepsMarks"/>.</summary>
    public bool PoolKeepsMarks { get; init; }

    public PositionTables Positions => field ??= provider.Positions(name);

    public PartitionStatements Partitions => field ??= provider.Partitions(name);

    /// <summary>Runs at the first use of each database. Null if this kind of database does not need it.</summary>
    public DumpCheck? Dumps { get; set; }

    /// <summary>Those of the fence that uses this object, if any. A registration may still change them.</summary>
    public SqlFenceOptions? Options { get; set; }

    /// <inheritdoc cref="SqlFence.Seen"/>
    public SeenTables? Seen { get; set; }

    public bool AddsRows => Options is { AddsRows: true } && Partitions.Add is not null;

    public bool CreatesTables => AddsRows && Options!.CreatesTables;

    public StorageCheck Storage => field ??= new StorageCheck(this);

    /// <summary>
    /// Lists the name and engine of this table and of its <see cref="Positions"/>, if they have no transactions. Null
    /// if all tables have them.
    /// </summary>
    public virtual string? OwnWithoutRollback => null;

    /// <summary>The same for all tables of the session's database.</summary>
    public virtual string? AllWithoutRollback => null;

    /// <summary>Selects a warning for each setting or missing right that makes others wait; null if the defaults cause none.</summary>
    public virtual string? ListDelays => null;

    /// <summary>Creates the table unless it exists.</summary>
    public abstract string Create { get; }

    /// <summary>Creates the row of an election unless it exists.</summary>
    /// <param name="scope">The election, percent-encoded. It is no parameter, so that people can run the text as a script.</param>
    public abstract string Add(string scope);

    public string Provision(string scope) => $"{Create};\n{Add(scope)}";

    /// <summary>Grants what a service needs. It inserts the rows of partitions and jobs itself.</summary>
    public string Grant(string user) => $"GRANT SELECT, INSERT, UPDATE ON {name} TO {user}";

    public virtual string Read => $"SELECT format, number, token FROM {name} WHERE scope = @scope";

    /// <summary><see cref="Read"/>, with a fourth column that is 0 if the row <c>@membership</c> exists.</summary>
    public virtual string ReadJob => $"""
        SELECT format, number, token, (SELECT number FROM {name} WHERE scope = @membership)
        FROM {name} WHERE scope = @scope
        """;

    /// <summary>Creates the missing rows <c>@scope</c> and <c>@membership</c>. Ends like <see cref="Raise"/>.</summary>
    public abstract string AddJob { get; }

    public string ListTokens => $"SELECT token FROM {name} WHERE token IS NOT NULL";

    public string ListKeys => $"SELECT scope, number FROM {name}";

    /// <summary>
    /// Reads a row, and keeps it as it is until the transaction ends. A fourth column is 0 if the transaction's other
    /// reads see the same row, and not an older one, or if <see cref="ReadInSnapshot"/> has to show that.
    /// </summary>
    public abstract string Lock { get; }

    /// <summary>
    /// Precedes <see cref="Lock"/> in a transaction that may have a snapshot already, and selects the row's number as the
    /// transaction sees it. Fails outside a transaction. Null if <see cref="Lock"/> notices an old snapshot itself.
    /// </summary>
    public virtual string? ReadInSnapshot => null;

    /// <summary>Whether <see cref="Lock"/> needs <c>@membership</c>, the key of a job's second row, to show it to the guards.</summary>
    public virtual bool LockNamesMembership => false;

    /// <summary>
    /// <see cref="Lock"/> for an <see cref="InlineCheck"/>, which fails unless the row has the token. Null if the statements of a request
    /// do not commit together.
    /// </summary>
    /// <remarks>
    /// It has no parameters, because those of the command are the application's. Npgsql loses their names if others are added and removed.
    /// </remarks>
    public virtual string? LockOrFail(string scope, FencingToken token) => null;

    /// <summary><see cref="Lock"/>, for a transaction that ends with <see cref="CommitIfIntact"/>.</summary>
    public virtual string LockOwned => Lock;

    /// <summary><see cref="Lock"/>, for a transaction that ends with <see cref="CommitAfterEffect"/>.</summary>
    public virtual string LockForTick => Lock;

    /// <summary>
    /// Commits, or fails if the transaction was aborted or has ended. A plain COMMIT succeeds in both cases. Null if the
    /// driver's own commit fails then.
    /// </summary>
    public virtual string? CommitIfIntact => null;

    /// <summary><see cref="CommitIfIntact"/> without the check, which <see cref="PositionTables.EndEffect"/> has made.</summary>
    public virtual string? CommitAfterEffect => null;

    /// <summary><see cref="CommitIfIntact"/> without the commit; null if the driver detects this itself.</summary>
    public virtual string? RequireIntact => null;

    /// <summary>Fails outside a transaction, and can run at any point of one; null if the driver detects this itself.</summary>
    public virtual string? RequireTransaction => null;

    /// <summary>Stores a higher token. Gives up if the row does not become free within <see cref="WaitTimeout"/>.</summary>
    public abstract string Raise { get; }

    /// <summary>
    /// Whether <see cref="Raise"/> ends with a commit. On a server it does, because a process that stops before a
    /// separate commit would keep the row.
    /// </summary>
    public virtual bool RaiseCommits => true;

    /// <summary>
    /// Selects true where a raise must not be tried. A replica may accept it from a privileged user, which would stop its
    /// replication. It may select null for a missing table. The property is null if an attempt is harmless.
    /// </summary>
    public virtual string? CannotRaise => null;

    /// <summary>Makes the server end the session if its transaction idles for so many seconds; null without sessions.</summary>
    public virtual string? LimitIdleTime(long seconds) => null;

    /// <summary>Undoes <see cref="LimitIdleTime"/>; null if the transaction's end does.</summary>
    public virtual string? RestoreIdleTime => null;

    /// <summary>Whether the driver begins a transaction for <see cref="Raise"/>.</summary>
    public virtual bool RaisesInTransaction => true;

    /// <summary>Keeps the driver's own commit or rollback from ending the session; null if these never do.</summary>
    public virtual string? KeepSession => null;

    /// <summary>Waits until the synchronous standbys have the row; null if the database cannot report that.</summary>
    public virtual string? ConfirmDurable => null;

    /// <summary>
    /// Lets the next read outside a transaction see the newest row; null if it always does. With an old row, a former leader
    /// would take the sessions of the present one for older ones, and end them.
    /// </summary>
    public virtual string? Refresh => null;

    /// <summary>Lists the sessions with the mark of another leader; null if the database has no sessions.</summary>
    public virtual string? Holders => null;

    /// <summary>
    /// Reads a row outside a transaction, and marks the session until the driver resets it; null if the database has no
    /// sessions.
    /// </summary>
    public virtual string? MarkSession => null;

    /// <summary>May follow <see cref="MarkSession"/> in its command, if that is certain to run outside a transaction.</summary>
    public virtual string? AfterMark => null;

    /// <summary>Undoes <see cref="MarkSession"/>, and selects true. Null if <see cref="Unmark"/> does that.</summary>
    public virtual string? UnmarkSession => null;

    /// <summary>Removes the marks that outlast a transaction, and may select 0 if it has not found them; null if there are none.</summary>
    public virtual string? Unmark => null;

    /// <summary>Whether <see cref="CommitIfIntact"/> includes <see cref="Unmark"/>.</summary>
    public virtual bool CommitUnmarks => false;

    /// <summary>Replaces <see cref="Unmark"/> where somebody else may have a transaction, which the next leader must find.</summary>
    public virtual string? UnmarkIfIdle => null;

    /// <summary>Lists the sessions of other leaders whose mark outlasts their transactions, so that they can still write.</summary>
    public virtual string? Stragglers => null;

    /// <summary>Lists the <see cref="Stragglers"/> and perhaps other sessions, if that is much cheaper.</summary>
    public virtual string? MarkedSessions => null;

    /// <summary>Lists those stragglers that can be ended at once.</summary>
    public virtual string? IdleStragglers => Stragglers;

    /// <summary>
    /// Ends the session of the fenced transaction <c>@lost</c>, if that is still open. The last column of <see cref="Lock"/> has this
    /// number. Null if a user cannot end its own sessions.
    /// </summary>
    public virtual string? EndLost => null;

    /// <summary>What a user needs to end the sessions of other users.</summary>
    public virtual string? RightToEnd => null;

    /// <summary>The columns and the values of <see cref="AddJob"/>.</summary>
    protected static string JobRows => "(scope, format, number) "
        + $"VALUES (@scope, {FenceRow.CurrentFormat}, 0), (@membership, {FenceRow.CurrentFormat}, 0)";

    /// <summary>
    /// Ends one of these sessions if it would still be listed. The request may arrive late, when a pool has given the
    /// session to a later leader.
    /// </summary>
    public virtual string End(long session) => throw new NotSupportedException();

    /// <summary>A condition that holds if the row has this token, and keeps the row as it is.</summary>
    public abstract string Condition(string scope, FencingToken token);

    /// <summary>Shows the token to guarded tables, where <see cref="Lock"/> and <see cref="Condition"/> cannot do that in SQL.</summary>
    public virtual void Show(DbConnection connection, DbTransaction? transaction, FencingToken token)
    {
    }

    /// <summary>Whether to send <see cref="Unmark"/>. A job's next tick is a new leader, so its marks are always removed.</summary>
    /// <param name="token">The marks' token.</param>
    /// <param name="willClose">Whether the connection is closed before it serves anybody else.</param>
    public virtual bool NeedsUnmark(FencingToken token, bool willClose) => token.Origin is not null && Unmark is not null;

    public virtual void OnMarked(DbConnection connection, FencingToken token)
    {
    }

    public virtual void OnUnmarked(DbConnection connection, FencingToken token)
    {
    }

    /// <summary>Call it before each <see cref="Lock"/> or <see cref="MarkSession"/>. Returns what must precede that statement.</summary>
    internal virtual string OnMarking(DbConnection connection) => "";

    /// <summary>Keeps a statement on sessions from taking the snapshot of a work's transaction, which has locked the row.</summary>
    internal virtual string AfterLock(string statement) => statement;

    /// <summary>Whether the text can name a table in every database without quotes: <c>table</c> or <c>schema.table</c>.</summary>
    public static bool IsName(string text)
    {
        string[] parts = text.Split('.');
        return parts.Length <= 2 && parts.All(IsIdentifier);

        static bool IsIdentifier(string part) => part.Length > 0
            && !char.IsAsciiDigit(part[0])
            && part.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
    }

    /// <summary>A condition for a row that has this token, and is neither damaged nor of a later version.</summary>
    protected string Has(string scope, FencingToken token) =>
        $"scope={provider.Literal(scope)} AND token={provider.Literal(token.ToString())} "
        + $"AND number={token.Number} AND format={FenceRow.CurrentFormat}";
}
