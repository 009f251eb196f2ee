using System.Data.Common;

namespace Tenure;

/// <summary>
/// An election and a group of one name have different rows, and their tokens cannot be compared. So each raises the other's rows
/// too, to <see cref="FencingToken.OtherKindBelow"/>. That number is below the other kind's later tokens, so a late raise locks
/// nobody out. See docs/dev/adr/0045.
/// </summary>
internal sealed class OtherKindRows(string name, FenceTable table, DbConnection connection, SqlFenceOptions options)
{
    /// <summary>The holders in these tokens. All processes use the same, so that they accept each other's raises.</summary>
    private const string Group = "(group)", Leader = "(leader)";

    /// <summary>A partition's token is at least a date in Unix milliseconds. Lower ones belong to elections with a slash.</summary>
    private const long MinPartitionToken = 900_000_000_000;

    private readonly GroupRows _rows = new(name, table.Provider.Fences(table.Name, isForGroup: true), connection);

    /// <summary>If the group's own row shows that a leader has followed this owner, returns a token that refuses the owner.</summary>
    public static FencingToken? LeaderAfter(FencingToken token, FenceStatus own)
    {
        if (own.Highest is null || own.Highest.Number < token.Number) return null;
        return FencingToken.Create(token.Scope, Math.Max(own.Highest.Number, token.Number + 1), Leader);
    }

    public static FenceRefusedException? RefusalOf(FencingToken token, FenceStatus own) => LeaderAfter(token, own) is { } leader
        ? FenceRefusedException.By("sql", FenceProblem.StaleToken, token, new(token.Scope, leader))
        : null;

    /// <summary>
    /// Refuses former leaders, after the tokens of partitions were stored. A leader raises the group's own row before it lists
    /// the partitions. So either it has found their rows, or this method finds its number.
    /// </summary>
    /// <returns>The refusals of those tokens that a leader has followed.</returns>
    public async Task<List<FenceRefusedException>> FenceLeadersAsync(List<FencingToken> tokens, CancellationToken cancellationToken)
    {
        FencingToken claim = FencingToken.Create(name, tokens.Max(token => token.OtherKindBelow), Group);
        if ((await _rows.ReadAsync([claim], cancellationToken)).TryGetValue(name, out StoredFence stored))
        {
            // Another member may still be ending the sessions for a later claim.
            if (FencingToken.TryParse(stored.Token, out FencingToken? later) && later.Holder == Group && later.Number > claim.Number)
                claim = later;
            await TryRaiseAsync(new FenceRow(name, table.Provider.Fences(table.Name), connection), claim, cancellationToken);
        }

        FenceStatus own = await _rows.Own.ReadAsync(cancellationToken);
        List<FenceRefusedException> refusals = [.. tokens.Select(token => RefusalOf(token, own)).OfType<FenceRefusedException>()];
        // A write checks only its partition's row, so a refused token must not stay there.
        foreach (FenceRefusedException refusal in refusals)
            await TryRaiseAsync(_rows.RowOf(refusal.Presented.Scope), refusal.Highest!, cancellationToken);
        return refusals;
    }

    /// <summary>Refuses the former owners of all partitions. The group's own row gets the full number last, to show that.</summary>
    public async Task FenceOwnersAsync(long below, CancellationToken cancellationToken)
    {
        try
        {
            if ((await _rows.Own.ReadAsync(cancellationToken)).Highest?.Number >= below) return;
        }
        catch (FenceException exception) when (exception.Problem == FenceProblem.NotProvisioned)
        {
            return;
        }

        await TryRaiseAsync(_rows.Own, FencingToken.Create(name, below - 1, Leader), cancellationToken);
        IEnumerable<FencingToken> tokens = (await _rows.ListAsync(cancellationToken))
            .Where(row => row.Number >= MinPartitionToken && row.Number <= below)
            .Select(row => FencingToken.Create(row.Scope, below, Leader));
        foreach (FencingToken[] batch in tokens.Chunk(BatchRaise.MaxSize))
        {
            BatchRaise raise = new(_rows, token => new FenceRaiser(token.Scope, options, name), options);
            List<FenceRefusedException> refusals = await raise.RunAsync([.. batch], cancellationToken);
            FenceRefusedException? busy = refusals.Find(refusal => refusal.Problem == FenceProblem.Busy);
            if (busy is not null) throw new FenceException(FenceProblem.Busy, busy.Message);
        }

        await TryRaiseAsync(_rows.Own, FencingToken.Create(name, below, Leader), cancellationToken);
    }

    private async Task TryRaiseAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        try
        {
            await new FenceRaiser(name, options).RaiseAsync(row, token, cancellationToken);
        }
        catch (FenceException exception) when (exception is FenceRefusedException or { Problem: FenceProblem.Damaged })
        {
            // The row refuses the lower tokens already.
        }
    }
}
