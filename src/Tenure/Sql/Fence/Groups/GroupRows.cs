using System.Data.Common;

namespace Tenure;

/// <summary>The rows of a group's fence, as one connection reaches them.</summary>
/// <remarks>
/// The group's own row shows that the table was provisioned for the group, so that a partition without a row has had no
/// owner. Only <see cref="OtherKindRows"/> gives it a token. The row of a partition is like that of an election, and is never deleted.
/// </remarks>
internal sealed class GroupRows(string group, FenceTable table, DbConnection connection)
{
    private readonly PartitionStatements _statements = table.Partitions;

    /// <summary>The group's own row.</summary>
    public FenceRow Own { get; } = new(group, table, connection) { Kind = FenceRowKind.Group };

    /// <summary>What the scopes of the group's partitions begin with in the table.</summary>
    public static string PrefixOf(string group) => Uri.EscapeDataString(GroupScope.Of(group, ""));

    public FenceRow RowOf(string scope) => new(scope, table, connection) { Kind = FenceRowKind.Partition };

    public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        FenceStatus own = await Own.PrepareAndReadAsync(cancellationToken);
        await using DbCommand command = Own.Command(_statements.ReadHighest);
        command.Parameters[0].Value = PrefixOf(group);
        await using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        // A damaged row stops only its own partition, and must not keep a host from starting.
        return await row.ReadAsync(cancellationToken) && !row.IsDBNull(2) && FencingToken.TryParse(row.GetString(2), out var highest)
            ? own with { Highest = highest }
            : own;
    }

    /// <summary>Returns the rows that exist, by their scopes.</summary>
    public async Task<Dictionary<string, StoredFence>> ReadAsync(IEnumerable<FencingToken> tokens, CancellationToken cancellationToken)
    {
        Dictionary<string, StoredFence> found = [];
        await using DbCommand command = Own.BatchCommand(_statements.Read, tokens);
        await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
        do
        {
            while (await rows.ReadAsync(cancellationToken)) found[Uri.UnescapeDataString(rows.GetString(3))] = StoredFence.Of(rows);
        }
        while (await rows.NextResultAsync(cancellationToken));
        return found;
    }

    /// <summary>Returns the rows of all partitions, without those of groups whose names only begin like a partition's scope.</summary>
    public async Task<List<(string Scope, long Number)>> ListAsync(CancellationToken cancellationToken)
    {
        await using DbCommand command = Own.Command(_statements.List);
        command.Parameters[0].Value = PrefixOf(group);
        List<(string Key, long Number)> found = await command.ReadRowsAsync(row => (row.GetString(3), row.GetInt64(1)), cancellationToken);
        string[] others = [.. found.Where(row => row.Key.EndsWith('/')).Select(row => Uri.UnescapeDataString(row.Key))];
        return
        [
            .. found.Select(row => (Scope: Uri.UnescapeDataString(row.Key), row.Number))
                .Where(row => !others.Any(other => row.Scope.StartsWith(other, StringComparison.Ordinal))),
        ];
    }

    /// <summary>Creates the rows of partitions that have none. The caller has found the group's own row.</summary>
    public Task CreateAsync(IEnumerable<FencingToken> tokens, CancellationToken cancellationToken) =>
        CommitAsync(_statements.Create, tokens, cancellationToken);

    /// <summary>Creates the row of one partition, unless it exists. If a leader has followed the token, the row refuses it.</summary>
    /// <exception cref="FenceException">The group has no fence.</exception>
    public async Task EnsureRowAsync(FencingToken token, CancellationToken cancellationToken)
    {
        FenceStatus own = await Own.ReadGroupAsync(cancellationToken);
        if (!table.AddsRows && (await ReadAsync([token], cancellationToken)).Count == 0) await CreateAsync([token], cancellationToken);
        if (OtherKindRows.LeaderAfter(token, own) is { } leader) await RowOf(token.Scope).RaiseAsync(leader, cancellationToken);
    }

    /// <summary>Stores the tokens in the rows that are not locked.</summary>
    public Task RaiseAsync(IEnumerable<FencingToken> tokens, CancellationToken cancellationToken) =>
        CommitAsync(_statements.Raise, tokens, cancellationToken);

    /// <summary>Returns the scopes whose former owners may still have a session that can write.</summary>
    public async Task<HashSet<string>> MarkedAsync(IEnumerable<FencingToken> tokens, CancellationToken cancellationToken)
    {
        if (_statements.Marked is not { } statement) return [];
        await using DbCommand command = Own.BatchCommand(statement, tokens);
        return [.. await command.ReadRowsAsync(row => Uri.UnescapeDataString(row.GetString(0)), cancellationToken)];
    }

    private async Task CommitAsync(string statement, IEnumerable<FencingToken> tokens, CancellationToken cancellationToken)
    {
        await using DbCommand command = Own.BatchCommand(statement, tokens);
        await Own.CommitAsync(
            command,
            $"This database user cannot raise the fences of the partitions of '{group}'. Grant it INSERT and UPDATE on {table.Name}.",
            cancellationToken);
    }
}
