using System.Data.Common;

namespace Tenure;

/// <summary>
/// Lets only the leader of one election write to a SQL database. The highest token is a row in the same database, and is
/// checked inside the transaction that writes. So a former leader cannot write, even if it still considers itself leader.
/// </summary>
/// <remarks>
/// <para>
/// This class works with the connections of any driver for PostgreSQL, MariaDB, MySQL and SQLite, and
/// experimentally for SQL Server. Write with
/// <c>fence.ExecuteAsync(dataSource, leadership.Token, work)</c>, which runs the work in a fenced transaction.
/// </para>
/// <para>
/// <b>Guarantees.</b> If a transaction with a token commits, no higher token was accepted before. When
/// <c>RaiseAsync</c> returns, all transactions with older tokens have ended, and all reads that begin afterwards
/// see what they wrote. This holds at every isolation level.
/// </para>
/// <para>The fence with the name of a job set serves all jobs of that set, and keeps a token for each.</para>
/// <para>For the partitions of a group, see <see cref="ForGroup"/>.</para>
/// <para>One object can serve all threads and connections of a process.</para>
/// </remarks>
public sealed partial class SqlFence
{
    private readonly SqlFenceOptions _options;
    private readonly FenceRaiser _raiser;

    /// <summary>The condition that was requested last. Its text is part of every fenced statement.</summary>
    private CachedCondition? _condition;

    /// <param name="scope">The election whose tokens the fence accepts.</param>
    /// <param name="options">The table, the database and the time limit.</param>
    /// <exception cref="ArgumentException">The scope or the table's name breaks a rule.</exception>
    public SqlFence(string scope, SqlFenceOptions? options = null)
    {
        FencingToken.ThrowIfNotName(scope, nameof(scope));
        if (Uri.EscapeDataString(scope).Length > FenceTable.MaxScopeLength)
            throw new ArgumentException(
                $"'{scope}' is too long: percent-encoded, it may have {FenceTable.MaxScopeLength} characters.",
                nameof(scope));
        _options = options ?? new SqlFenceOptions();
        _options.ThrowIfInvalid(nameof(options));
        Scope = scope;
        _raiser = new FenceRaiser(scope, _options);
    }

    /// <summary>The election whose tokens the fence accepts, or the group.</summary>
    public string Scope { get; }

    /// <summary>
    /// Creates the tables that do not exist, and the fence's row. An existing fence stays unchanged. Do this
    /// once, by hand or during installation. A program that does it at each start would also create a new, empty fence
    /// after somebody has deleted the old one.
    /// </summary>
    /// <exception cref="FenceException">The fence's row is damaged.</exception>
    public async Task ProvisionAsync(DbConnection connection, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        FenceRow row = IsGroup ? Rows(connection).Own : Row(connection, Scope);
        await row.ProvisionAsync(cancellationToken);
        await new PositionRows(row).TryCreateAsync(cancellationToken);
        await row.ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Shows the token to the fence without writing anything. From then on, the fence refuses every older token. Call
    /// this as a new leader before your first read. The connection must not be in a transaction.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Transactions of former leaders may still be open. They have a quarter of a second to finish. After that, their
    /// connections are ended. SQLite cannot end them, so there this call waits.
    /// </para>
    /// <para>
    /// This call also ends connections that could still write outside a transaction: those that a former leader reopened
    /// after it lost a fenced transaction and, on MariaDB and MySQL, all on which it had one since the driver reset them.
    /// </para>
    /// </remarks>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">
    /// The fence could not check the token. Or it had lost the token, so that a statement with a <see cref="Condition"/>
    /// may have changed nothing (<see cref="FenceProblem.Restored"/>).
    /// </exception>
    public async Task RaiseAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        FenceRaiser raiser = Raiser(token);
        int restores = raiser.Conditions.Restores;
        await RaiseRowAsync(connection, token, cancellationToken);
        if (!raiser.Conditions.TakeMissedRestore(WorkConnection.Unwrap(connection), restores) || raiser.Conditions.Token != token) return;
        throw new FenceException(
            FenceProblem.Restored,
            $"The fence of the election '{Scope}' had lost the token {token}, probably in a restore or a failover, so statements with its "
            + "condition changed nothing. The fence has the token again: repeat the statement.");
    }

    /// <summary>
    /// Raises the fence like <c>RaiseAsync</c>, and returns whether it did not have the token yet. Call this after a
    /// statement with a <see cref="Condition"/> has changed no row.
    /// </summary>
    /// <returns>
    /// True if the fence lacked the token, now or since the connection's last condition: repeat the statement. False if
    /// the condition held, so no row matched.
    /// </returns>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    public async Task<bool> EnsureRaisedAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        FenceRaiser raiser = Raiser(token);
        int restores = raiser.Conditions.Restores;
        bool wasBehind = await RaiseRowAsync(connection, token, cancellationToken);
        return raiser.Conditions.TakeMissedRestore(WorkConnection.Unwrap(connection), restores) || wasBehind;
    }

    /// <summary>Returns the fence's state. For a group, it has the highest token of any partition.</summary>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    public Task<FenceStatus> GetStatusAsync(DbConnection connection, CancellationToken cancellationToken = default) =>
        IsGroup ? Rows(connection).GetStatusAsync(cancellationToken) : Row(connection, Scope).PrepareAndReadAsync(cancellationToken);

    /// <summary>
    /// Returns a condition for the WHERE clause of a single statement. The statement then changes nothing if the token
    /// does not belong to the present leader.
    /// </summary>
    /// <remarks>
    /// If the statement changed no row, call <see cref="EnsureRaisedAsync"/> to learn why. The condition is SQL text, so do
    /// not pass it as a parameter, as EF Core's interpolated methods do. It has no parameters, and nothing that looks like
    /// one, whatever the names in the token.
    /// </remarks>
    /// <exception cref="InvalidOperationException">This object has not raised the fence to this token; in a group, with this
    /// same token object.</exception>
    public string Condition(DbConnection connection, FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(token);
        connection = WorkConnection.Unwrap(connection);
        (FenceRaiser raiser, _, bool sharesSessions) = TargetOf(token);
        if (!raiser.HasSeen(token)) throw NotRaised(token);
        raiser.Conditions.Track(connection, token);
        FenceTable table = Table(connection, sharesSessions);
        table.Show(connection, transaction: null, token);
        CachedCondition? last = _condition;
        if (last is not null && last.Table == table && last.Token == token) return last.Text;
        string condition = table.Condition(Uri.EscapeDataString(raiser.Scope), token);
        _condition = new CachedCondition(table, token, condition);
        return condition;
    }

    /// <summary>Returns this fence for code that knows only <see cref="IFence"/>. It takes its connections from the source.</summary>
    /// <returns>For a group, an <see cref="IGroupFence"/>.</returns>
    public IFence Over(DbDataSource dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return IsGroup ? new DataSourceGroupFence(this, dataSource) : new DataSourceFence(this, dataSource);
    }

    /// <summary>Returns the statements that <see cref="ProvisionAsync"/> runs.</summary>
    internal string ProvisionScript(SqlDialect dialect)
    {
        FenceTable table = SqlProviders.Of(dialect).Fences(_options.Table);
        return $"{table.Provision(FenceRow.KeyOf(Scope, IsGroup))};\n{table.Positions.Create};";
    }

    /// <summary>For work that writes with a <see cref="Condition"/>, this is the only sign of the fence's state.</summary>
    private async Task<bool> RaiseRowAsync(DbConnection connection, FencingToken token, CancellationToken cancellationToken)
    {
        FenceRow row = Row(connection, token);
        bool wasBehind = await ReportingAsync(row, token, () => Raiser(token).RaiseAsync(row, token, cancellationToken));
        FailedWrites.OnAccepted(token);
        return wasBehind;
    }

    private InvalidOperationException NotRaised(FencingToken token) => new(
        $"The fence of the election '{Scope}' has to know the token {token} first: "
        + $"call {nameof(RaiseAsync)}, and then begin the transaction.");

    private sealed record CachedCondition(FenceTable Table, FencingToken Token, string Text);
}
