using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Server;
using Tenure.Server.Maintenance;

namespace Tenure.Embedded;

/// <summary>A running member, with the services that its elections need.</summary>
internal sealed class RunningNode : IAsyncDisposable
{
    /// <summary>Elections need only the latest changes, and nobody else could compact this store.</summary>
    private static readonly RevisionCompaction History = new(Kept: 10_000);

    /// <summary>
    /// The store keeps each version of a record in the application's memory, and a limit in revisions alone would allow more
    /// than a gigabyte of them. A compaction is due when half of what the last one left free of this size is used.
    /// </summary>
    private const long HistoryBytes = 64 << 20;

    private readonly Meeting _meeting;
    private readonly AutoCompaction _compaction;
    private readonly PeriodicTask _historyLimit;

    public RunningNode(
        ClusterNode node, EmbeddedOptions options, Meeting meeting, PeerTimeouts timeouts, ElectionRuntime runtime, TimeProvider time,
        ILogger logger)
    {
        (Node, _meeting) = (node, meeting);
        _compaction = new AutoCompaction(node, History, time, logger);
        SizeCompaction bySize = new(node, logger);
        _historyLimit = new PeriodicTask(
            "compact the history", TimeSpan.FromSeconds(1), stop => bySize.CompactIfDueAsync(HistoryBytes, stop), node.Observer, time);
        Api = new DirectApi(node, options.ElectionTimeout);
        // A member with elections on the store may lead beside members of the other kind, and must then hand over to them.
        Candidates = ClusterCandidates.Start(node, options, timeouts, runtime);
    }

    public ClusterNode Node { get; }

    /// <summary>Why the member cannot serve until it recovers by itself, as a sentence without its subject; otherwise null.</summary>
    public string? Outage => Node.Status is { IsUnavailable: true } status
        && (!status.Condition.HasFlag(MemberCondition.Stopped) || Node.IsRemoved || NodeSupervisor.IsTemporary(Node.Failure))
            ? ConditionText.Of(status.Condition).First().Predicate
            : null;

    /// <summary>The store's API, for elections on the store.</summary>
    public DirectApi Api { get; }

    public ClusterCandidates Candidates { get; }

    /// <summary>Whether a member runs without introducing itself, as those of an earlier version do.</summary>
    public bool MayBeOlder(NodeId member) =>
        Node.Connected.Contains(member) && _meeting.Read(roster => roster.Others.All(other => other.Id != member));

    public async ValueTask DisposeAsync()
    {
        await Candidates.DisposeAsync();
        await _compaction.DisposeAsync();
        await _historyLimit.DisposeAsync();
        await Node.DisposeAsync();
    }
}
