using System.Data.Common;

namespace Tenure;

// The fences of all partitions of a group.
public sealed partial class SqlFence
{
    /// <summary>What a percent-encoded name of a group may have, so that any name of 128 characters fits behind it.</summary>
    internal const int MaxGroupLength = FenceTable.MaxScopeLength - 3 - (128 * 9);

    /// <summary>Whether this is the fence of a group, which accepts the tokens of the group's partitions.</summary>
    public bool IsGroup { get; private init; }

    /// <summary>
    /// Returns the fence of a group of partitions. Provision it once for the group. Each call with a token then concerns
    /// the token's partition, and is otherwise the same as for an election.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="options">The table, the database and the time limit.</param>
    /// <exception cref="ArgumentException">The name of the group or the table breaks a rule.</exception>
    public static SqlFence ForGroup(string group, SqlFenceOptions? options = null)
    {
        FencingToken.ThrowIfNotName(group, nameof(group));
        return Uri.EscapeDataString(group).Length <= MaxGroupLength
            ? new SqlFence(group, options) { IsGroup = true }
            : throw new ArgumentException(
                $"'{group}' is too long for a group: percent-encoded, it may have {MaxGroupLength} characters.", nameof(group));
    }

    /// <summary>
    /// Raises the fences of many partitions of a group, with a few statements for each 1,000. A token that is refused does
    /// not affect the others. The connection must not be in a transaction.
    /// </summary>
    /// <remarks>Open transactions of former owners are ended as for a single token, after one shared grace period.</remarks>
    /// <inheritdoc cref="IGroupFence.RaiseAsync(IReadOnlyList{FencingToken}, CancellationToken)" path="/returns"/>
    /// <exception cref="ArgumentException">Two tokens are for the same partition.</exception>
    /// <exception cref="InvalidOperationException">This is not the fence of a group.</exception>
    /// <exception cref="FenceException">The fence could not check the tokens.</exception>
    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        DbConnection connection, IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default) =>
        RaiseAsync(connection, tokens, progress: null, cancellationToken);

    /// <summary>Also reports results before the batch has ended.</summary>
    internal async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        DbConnection connection,
        IReadOnlyList<FencingToken> tokens,
        RaiseProgress? progress,
        CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ThrowIfNoGroup();
        GroupScope.ThrowIfRepeated(tokens);
        GroupRows rows = Rows(connection);
        List<FenceRefusedException> refused =
            [.. tokens.Where(token => !IsPartition(token.Scope)).Select(token => GroupScope.RefuseForeign("sql", Scope, token))];
        foreach (FencingToken[] batch in tokens.Where(token => IsPartition(token.Scope)).Chunk(BatchRaise.MaxSize))
        {
            await rows.Own.Table.Storage.RunIfDueAsync(rows.Own, batch[0], cancellationToken);
            BatchRaise raise = new(rows, Raiser, _options) { Progress = progress };
            refused.AddRange(await raise.RunAsync([.. batch], cancellationToken));
        }

        return refused;
    }

    /// <summary>Returns the state of one partition's fence. A partition that nobody has owned has no highest token.</summary>
    /// <param name="connection">An open connection.</param>
    /// <param name="partition">The partition's number or name, without the group's name.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="InvalidOperationException">This is not the fence of a group.</exception>
    /// <exception cref="FenceException">The fence could not be read.</exception>
    public async Task<FenceStatus> GetPartitionStatusAsync(
        DbConnection connection, string partition, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        string scope = ScopeOf(partition);
        GroupRows rows = Rows(connection);
        await rows.Own.PrepareAndReadAsync(cancellationToken);
        return await rows.RowOf(scope).ReadAsync(cancellationToken);
    }

    /// <summary>Finds the fence of a token's registration, or else that of the group with the longest name.</summary>
    /// <param name="token">The token of a leader, a job or a partition.</param>
    /// <param name="findByName">Returns the fence of an election or a group, or null.</param>
    internal static SqlFence? FindFor(FencingToken token, Func<string, SqlFence?> findByName)
    {
        if (token.Origin is { } origin) return findByName(origin.Registration);
        SqlFence? own = findByName(token.Scope);
        if (own is not null && !own.IsGroup) return own;
        return GroupScope.GroupsOf(token.Scope).Select(findByName).FirstOrDefault(fence => fence?.IsGroup == true);
    }

    /// <summary>Returns a query for the highest token of the election, or of any partition of the group.</summary>
    internal string HighestTokenQuery(SqlDialect dialect)
    {
        FenceTable table = SqlProviders.Of(dialect).Fences(_options.Table);
        string query = IsGroup ? table.Partitions.ReadHighest : table.Read;
        string scope = IsGroup ? GroupRows.PrefixOf(Scope) : Uri.EscapeDataString(Scope);
        return $"{query.Replace("@scope", $"'{scope}'", StringComparison.Ordinal)};";
    }

    private GroupRows Rows(DbConnection connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        connection = WorkConnection.Unwrap(connection);
        return new GroupRows(Scope, Table(connection), connection);
    }

    private bool IsPartition(string scope) =>
        GroupScope.Contains(Scope, scope) && Uri.EscapeDataString(scope).Length <= FenceTable.MaxScopeLength;

    private string ScopeOf(string partition)
    {
        ThrowIfNoGroup();
        return GroupScope.OfChecked(Scope, partition);
    }

    private void ThrowIfNoGroup()
    {
        if (IsGroup) return;
        throw new InvalidOperationException(
            $"The fence of the election '{Scope}' has no partitions. For a group, use {nameof(SqlFence)}.{nameof(ForGroup)}.");
    }
}
