using System.Text;
using Tenure.Protocols;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>The znode of one campaign in a <see cref="SharedSession"/>, whose lock protects the times.</summary>
internal sealed class CandidateZnode(ElectionPaths paths)
{
    /// <summary>The length of the number that ZooKeeper adds to the name.</summary>
    private const int SequenceDigits = 10;

    /// <summary>Part of the name, so no request of this campaign can delete the znode of another.</summary>
    public Guid Mark { get; } = Guid.NewGuid();

    /// <summary>The size of the path in a transaction, where its length precedes it.</summary>
    public int PathBytes => sizeof(int) + Encoding.UTF8.GetByteCount(paths.CandidatePrefix(Mark)) + SequenceDigits;

    /// <summary>Null until the campaign has seen its znode.</summary>
    public string? Name { get; set; }

    /// <summary>Set before the request that creates the znode.</summary>
    public bool MayExist { get; set; }

    /// <summary>When the campaign last requested its lease. It is a timestamp, which no wall clock moves.</summary>
    public long KeptAt { get; set; }

    /// <summary>When the campaign's last confirmed renewal was sent.</summary>
    public MonotonicTime? RenewedAt { get; set; }

    /// <summary>Tries once to delete the znode, if it exists.</summary>
    public async Task DeleteAsync(ZooKeeperSession session, CancellationToken cancellationToken)
    {
        string? name = Name ?? await FindAsync(session, cancellationToken);
        if (name is null) return;
        await session.CallAsync(ZooKeeperRequest.Delete(paths.Candidate(name)), cancellationToken, ZooKeeperCode.NoNode);
    }

    /// <summary>
    /// Returns the name of this campaign's znode, or null. The requests of a session are ordered, so a znode that is missing now cannot
    /// appear later.
    /// </summary>
    private async Task<string?> FindAsync(ZooKeeperSession session, CancellationToken cancellationToken)
    {
        // This server may not have seen yet what another server has executed.
        await session.CallAsync(ZooKeeperRequest.Sync, cancellationToken);
        ZooKeeperResponse children = await session.CallAsync(
            ZooKeeperRequest.GetChildren(paths.Election, watches: false), cancellationToken, ZooKeeperCode.NoNode);
        return children.IsOk ? children.Body.Texts().FirstOrDefault(name => ElectionPaths.IsMarked(name, Mark)) : null;
    }
}
