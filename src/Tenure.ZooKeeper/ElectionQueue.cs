using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>The candidates of an election as one server sees them. The leader comes first.</summary>
/// <param name="Candidates">The candidates in the order of the transactions that created them. The numbers in their
/// names would give a wrong order: they start at zero again when the parent is created again, and they wrap
/// around.</param>
/// <param name="ForeignNodes">Other znodes, which somebody created by hand. They are ignored.</param>
internal sealed record ElectionQueue(IReadOnlyList<QueuedCandidate> Candidates, IReadOnlyList<string> ForeignNodes)
{
    /// <summary>
    /// Reads the candidates. The result may miss candidates that join or leave during the read, but never one that was
    /// there before and stays.
    /// </summary>
    public static async Task<ElectionQueue> ReadAsync(ZooKeeperSession session, ElectionPaths paths, CancellationToken cancellationToken)
    {
        ZooKeeperResponse response = await session.CallAsync(
            ZooKeeperRequest.GetChildren(paths.Election, watches: false), cancellationToken, ZooKeeperCode.NoNode);
        if (!response.IsOk) return new ElectionQueue([], []);

        IReadOnlyList<string> names = response.Body.Texts();
        ZnodeStat?[] stats = await Task.WhenAll(names.Select(name => StatAsync(session, paths.Candidate(name), cancellationToken)));
        ILookup<bool, (string Name, ZnodeStat Stat)> found = names.Zip(stats)
            .Where(child => child.Second is not null)
            .Select(child => (child.First, child.Second!.Value))
            .ToLookup(child => ElectionPaths.IsCandidate(child.First) && child.Value.Owner != 0);
        return new ElectionQueue(
            [.. found[true].Select(child => new QueuedCandidate(child.Name, child.Stat.Czxid, OffsetAt(child.Stat.Czxid)))
                .OrderBy(candidate => candidate.Czxid)],
            [.. found[false].Select(child => child.Name).Where(name => TokenOffset.Parse(name) is null)]);

        long OffsetAt(long czxid) => found[false].Where(child => child.Stat.Czxid < czxid).Max(child => TokenOffset.Parse(child.Name)) ?? 0;
    }

    private static async Task<ZnodeStat?> StatAsync(ZooKeeperSession session, string path, CancellationToken cancellationToken)
    {
        ZooKeeperResponse response = await session.CallAsync(
            ZooKeeperRequest.Exists(path, watches: false), cancellationToken, ZooKeeperCode.NoNode);
        return response.IsOk ? ZnodeStat.Read(response.Body) : null;
    }
}

/// <summary>A candidate's znode.</summary>
/// <param name="Name">The znode's name in the election.</param>
/// <param name="Czxid">The id of the transaction that created the znode.</param>
/// <param name="Offset">The highest <see cref="TokenOffset"/> that is older than the znode.</param>
internal readonly record struct QueuedCandidate(string Name, long Czxid, long Offset)
{
    /// <summary>The token of its leadership.</summary>
    public long Token => Czxid + Offset;
}
