using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Groups;

namespace Tenure.Contract;

/// <summary>
/// A member of a group, as a stand-in for a process. Each of its elections has the backend of a candidate that the
/// coordinator has created, so the coordinator needs to know nothing about groups.
/// </summary>
internal sealed class MemberProcess : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<LeaderElection> _candidates = [];
    private readonly LeaderElection _election;
    private bool _isKilled;

    /// <param name="group">The group's name.</param>
    /// <param name="id">The member's name.</param>
    /// <param name="createCandidate">Creates a candidate of this member, given the election and the candidate's name.</param>
    /// <param name="options">The group's options, with its layout.</param>
    /// <param name="work">What the member runs.</param>
    public MemberProcess(
        string group, string id, Func<string, string, LeaderElection> createCandidate, GroupOptions options, GroupWork work)
    {
        LeaderElection own = createCandidate(group, id);
        _election = new LeaderElection(new(group, own.Options, own.Runtime, NullLogger.Instance), own.Backend, connect: Connect);
        Group = new PartitionGroup(_election);
        Running = new GroupRunner(_election, options, work, Group).RunAsync(_stopping.Token);

        IElectionBackend Connect(ElectionContext context)
        {
            lock (_candidates)
            {
                if (_isKilled) throw new LeaderElectionException("the member was killed", isTransient: true);
                _candidates.Add(createCandidate(context.Name, context.Options.CandidateId));
                return _candidates[^1].Backend;
            }
        }
    }

    public PartitionGroup Group { get; }

    /// <summary>Fails if the group refuses this member.</summary>
    public Task Running { get; }

    /// <summary>Returns when the member has left the group, and has released its seat.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Closes all connections without a release, as a kill would.</summary>
    public void Dispose()
    {
        lock (_candidates) _isKilled = true;
        _election.Dispose();
        foreach (LeaderElection candidate in _candidates) candidate.Dispose();
    }
}
