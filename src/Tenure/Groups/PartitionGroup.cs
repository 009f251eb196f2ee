using System.Runtime.CompilerServices;
using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure;

/// <summary>
/// A group as any process sees it, member or not: who owns what, and the commands of an operator. A host that is a member,
/// or that calls <c>ObserveGroup</c>, has it as a service with the group's name as its key.
/// </summary>
/// <remarks>Failed requests and refused changes are thrown as <see cref="LeaderElectionException"/>.</remarks>
public sealed partial class PartitionGroup
{
    private readonly ILeaderElection _election;
    private readonly GroupDocument _record;
    private readonly TimeProvider _time;
    private volatile GroupSnapshot? _current;
    private volatile GroupRunner? _member;
    private volatile NamesState? _names;

    /// <param name="election">A candidate with the group's name. It need not campaign.</param>
    /// <param name="timeProvider">Gives the dates of changes; by default the system's clock.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public PartitionGroup(ILeaderElection election, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(election);
        _election = election;
        Status = new StatusReader(election);
        (Name, _record, _time) = (election.Name, new GroupDocument(election), timeProvider ?? TimeProvider.System);
    }

    /// <summary>The group's name.</summary>
    public string Name { get; }

    /// <summary>
    /// The last snapshot that this process has received, without a request; null before the first. A host keeps it current,
    /// and so does <see cref="ObserveAsync"/> while it runs.
    /// </summary>
    public GroupSnapshot? Current => _current;

    /// <summary>This process as a member; null while it is none.</summary>
    public GroupMember? Self => _member?.Membership?.Self is { } self ? Current?.Members.FirstOrDefault(self.Equals) : null;

    internal GroupRunner? Member
    {
        get => _member;
        set => _member = value;
    }

    /// <summary>The last state of the second record that this process has seen; null before the first.</summary>
    internal NamesState? Names
    {
        get => _names;
        set => _names = value;
    }

    /// <summary>Reads the group from the backend.</summary>
    public async Task<GroupSnapshot> GetAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        return new((await _record.ReadAsync(cancellationToken)).State);
    }

    /// <summary>
    /// Returns the present snapshot and then each change, until you cancel it. A slow reader may miss some. It retries while
    /// the service cannot be reached.
    /// </summary>
    public async IAsyncEnumerable<GroupSnapshot> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        while (true)
        {
            Versioned<GroupState> stored = await ReadWithRetriesAsync(cancellationToken);
            GroupSnapshot snapshot = new(stored.State);
            if (_member is null) _current = snapshot;
            yield return snapshot;
            CallerContext.Leave();
            await _record.WaitForChangeAsync(stored.Version, cancellationToken);
        }
    }

    /// <summary>
    /// Returns the leadership of a partition whose work runs in this process or waits for its restart, with raised fences;
    /// otherwise null. Code outside the work, such as a request, can write with its token. A move does not wait for that code.
    /// </summary>
    public Leadership? FindLeadership(int partition) => _member?.Membership?.Runs.Find(new(partition))?.Current;

    /// <inheritdoc cref="FindLeadership(int)"/>
    /// <param name="key">A key of numbered partitions, or a name of the list.</param>
    public Leadership? FindLeadership(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return FindRun(key)?.Current;
    }

    internal PartitionRun? FindRun(string key)
    {
        if (Current?.State.Layout is not { Count: > 0 } layout) return null;
        return _member?.Membership?.Runs.Find(new(layout.PartitionOf(key), layout.Kind == GroupKind.Names ? key : null));
    }

    internal void Publish(GroupState state) => _current = new(state);

    private async Task<Versioned<GroupState>> ReadWithRetriesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await _record.ReadAsync(cancellationToken);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), _time, cancellationToken);
            }
        }
    }
}
