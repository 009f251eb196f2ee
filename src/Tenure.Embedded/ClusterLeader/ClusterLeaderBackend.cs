using System.Runtime.CompilerServices;
using Tenure.Etcd;
using Tenure.Node;
using Tenure.Protocols.Leases;

namespace Tenure.Embedded;

/// <summary>One candidate's access to an election that the cluster's leader decides.</summary>
/// <param name="isOwned">Whether the node is disposed of with the candidate.</param>
internal sealed class ClusterLeaderBackend(string election, string candidateId, EmbeddedNode node, bool isOwned, ElectionRuntime runtime)
    : IElectionBackend
{
    private readonly CancellationTokenSource _disposed = new();
    private long _campaigns;

    /// <summary>The member's name, for messages.</summary>
    public string Name => $"The embedded member '{node.Options.Name}'";

    /// <summary>How long a release waits until another member leads. The handover continues after that.</summary>
    public TimeSpan WaitTimeout => 2 * node.Options.ElectionTimeout;

    public bool IsListed => node.Options.IsListed;

    public TimeSpan PollInterval => node.Options.HeartbeatInterval;

    BackendCapabilities IElectionBackend.Capabilities => new()
    {
        DetectsCrashes = true,
        IsSingleElection = true,
        WarmUpAsync = () => ClusterWarmUp.RunAsync(node.Options.HasCredentials),
        FindFault = node.FindFault,
        Monitor = new MemberMonitor(node),
    };

    public IElectionSession OpenSession() =>
        new ClusterLeaderSession(new CampaignId(Interlocked.Increment(ref _campaigns)), election, candidateId, this, runtime);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await RunningAsync(cancellationToken);
        try
        {
            return CandidateRecords.LeaderIn(await running.Node.ReadAsync(cancellationToken), running.Node);
        }
        catch (NodeException exception)
        {
            throw ToError(exception, running);
        }
    }

    /// <summary>Returns first what a quorum knows, and then what this member learns. After an outage it starts again.</summary>
    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            yield return await runtime.RetryAsync(GetLeaderAsync, new RetryPolicy(), cancellationToken);
            RunningNode running = await RunningAsync(cancellationToken);
            for (Task changed = running.Candidates.Changed; !running.Node.Status.IsUnavailable; changed = running.Candidates.Changed)
            {
                yield return CandidateRecords.LeaderIn(running.Node.Root, running.Node);
                await changed.WaitAsync(cancellationToken);
            }
        }
    }

    public IVersionedObject OpenRecord(string key) => new EtcdRecord(node.Store.Client, election, key);

    public void Dispose()
    {
        _disposed.Cancel();
        if (isOwned) node.Dispose();
    }

    /// <summary>Returns the member, and starts it if necessary.</summary>
    public async Task<RunningNode> RunningAsync(CancellationToken cancellationToken)
    {
        if (_disposed.IsCancellationRequested)
            throw new LeaderElectionException($"{Name} has no candidate: it was disposed of", isTransient: false);
        return await node.RunningAsync().WaitAsync(cancellationToken);
    }

    public LeaderElectionException ToError(NodeException failed, RunningNode running) =>
        OutageOf(running) ?? failed.Failure switch
        {
            NodeFailure.Stopped => new LeaderElectionException($"{Name} has stopped", isTransient: false, failed),
            NodeFailure.Unavailable => new LeaderElectionException($"{Name} cannot make progress", isTransient: true, failed),
            _ => new LeaderElectionException($"{Name} got no response from a quorum: {failed.Failure}", isTransient: true, failed),
        };

    public LeaderElectionException? OutageOf(RunningNode running) =>
        running.Outage is { } outage ? new LeaderElectionException($"{Name} {outage}", isTransient: true) : null;
}
