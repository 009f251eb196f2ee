namespace Tenure.Records;

/// <summary>
/// Finds a store that does not honor the condition of a write, once for each family. It uses the election's own
/// record, so it needs no further permission, and it writes nothing that would change who leads.
/// </summary>
internal sealed class ConditionProbe(RecordClient client, StoreChecks checks, ElectionRuntime runtime)
{
    private const int ConcurrentWrites = 4;

    /// <summary>Sends writes that a correct store refuses. A later takeover then needs no time for the probe.</summary>
    public async Task CheckAsStandbyAsync(ElectionRecord held, CancellationToken cancellationToken)
    {
        await CheckRefusalsAsync(held, cancellationToken);
        checks.HonorsConditions = true;
    }

    /// <summary>Also lets several renewals race for one version. Returns the version to replace next.</summary>
    public async Task<string> CheckAsHolderAsync(
        Func<ElectionRecord> renewal, string version, CancellationToken cancellationToken)
    {
        if (checks.HonorsConditions) return version;
        await CheckRefusalsAsync(renewal(), cancellationToken);
        string?[] results = await Task.WhenAll(Enumerable.Range(0, ConcurrentWrites).Select(_ => RaceAsync()));
        string[] accepted = [.. results.OfType<string>()];
        if (accepted.Length > 1) throw Unfit($"accepted {accepted.Length} concurrent writes to one version");
        checks.HonorsConditions = true;
        return accepted is [var next] ? next : version;

        async Task<string?> RaceAsync()
        {
            try
            {
                return await client.TryWriteAsync(renewal().ToBytes(), version, cancellationToken);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                return null; // A store may throttle concurrent writes to one record.
            }
        }
    }

    private async Task CheckRefusalsAsync(ElectionRecord record, CancellationToken cancellationToken)
    {
        if (await IsAcceptedAsync(RecordVersion.NeverIssued)) throw Unfit("replaced the record although its version differed");
        // The first write is accepted rightly if somebody has just deleted the record.
        if (await IsAcceptedAsync(expected: null) && await IsAcceptedAsync(expected: null))
            throw Unfit("replaced the record although the write was only to create it");

        async Task<bool> IsAcceptedAsync(string? expected)
        {
            byte[] content = (record with { Write = runtime.NewGuid() }).ToBytes();
            return await client.TryWriteAsync(content, expected, cancellationToken) is not null;
        }
    }

    private UnfitStoreException Unfit(string fault) =>
        client.Unfit($"the backend {fault}. An election needs atomic conditional writes, so use another backend");
}
