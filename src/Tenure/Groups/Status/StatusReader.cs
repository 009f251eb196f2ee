using System.Collections.Concurrent;
using Tenure.Leases;
using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>Reads what a group's record does not say about its members: their leases, and their names.</summary>
/// <param name="election">A candidate with the group's name.</param>
internal sealed class StatusReader(ILeaderElection election)
{
    /// <summary>On some backends each read needs a connection.</summary>
    private const int MaxConcurrentReads = 8;

    private static readonly TimeSpan RenewalPollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Where readers expire a lease, a single read always shows it as held.</summary>
    private readonly ConcurrentDictionary<int, LeaseTracker> _leases = [];

    /// <summary>The candidate, also behind a user's decorator; null for a user's own implementation.</summary>
    private LeaderElection? Candidate =>
        election as LeaderElection ?? (election.OpenRecord(GroupFormat.Key) as ServiceRecord)?.Owner;

    /// <exception cref="NotSupportedException">The candidate cannot read other elections.</exception>
    public LeaseTracker LeaseOf(int seat) =>
        _leases.GetOrAdd(seat, static (number, reader) => reader.TrackSeat(number), this);

    /// <inheritdoc cref="PartitionGroup.IsAliveAsync"/>
    public async Task<bool> IsAliveAsync(GroupMember member, CancellationToken cancellationToken)
    {
        LeaseTracker lease = LeaseOf(member.Seat);
        if (lease.StateOf(member.Holder) == LeaseState.Alive) return true;
        while (true)
        {
            await lease.ReadAsync(cancellationToken);
            LeaseState state = lease.StateOf(member.Holder);
            if (state is LeaseState.Alive or LeaseState.NotHeld) return state == LeaseState.Alive;
            await Candidate!.Runtime.DelayAsync(RenewalPollInterval, cancellationToken);
        }
    }

    /// <summary>
    /// Returns false if the lease is known to be over. The record lists a member until another removes it.
    /// </summary>
    public async Task<bool> HasLeaseAsync(MemberState member, CancellationToken cancellationToken)
    {
        if (Candidate is not { HasSiblings: true }) return true;
        LeaseTracker lease = LeaseOf(member.Seat);
        await lease.ReadAsync(cancellationToken);
        return lease.StateOf(new GroupMember(member).Holder) != LeaseState.NotHeld;
    }

    /// <summary>Returns the results of <see cref="HasLeaseAsync"/> for all members.</summary>
    public async Task<Func<MemberState, bool>> ReadLeasesAsync(GroupState state, CancellationToken cancellationToken)
    {
        bool[] leases = await ReadEachAsync(state, member => HasLeaseAsync(member, cancellationToken));
        HashSet<(byte, long)> expired =
            [.. state.Members.Where((_, index) => !leases[index]).Select(member => (member.Seat, member.Token))];
        return member => !expired.Contains((member.Seat, member.Token));
    }

    public Task<MemberPages[]> ReadPagesAsync(GroupState state, CancellationToken cancellationToken) =>
        ReadEachAsync(state, member => ReadPagesAsync(member, cancellationToken));

    private static async Task<T[]> ReadEachAsync<T>(GroupState state, Func<MemberState, Task<T>> read)
    {
        List<T> results = [];
        foreach (MemberState[] members in state.Members.Chunk(MaxConcurrentReads))
            results.AddRange(await Task.WhenAll(members.Select(read)));
        return [.. results];
    }

    private LeaseTracker TrackSeat(int seat)
    {
        LeaderElection group = Candidate ?? throw new NotSupportedException(
            $"Group '{election.Name}': {election.GetType().DisplayName()} cannot read the leases of members. "
            + $"Use a {nameof(LeaderElection)}.");
        return new LeaseTracker(Seat.NameOf(group.Name, seat), token => group.ReadSeatAsync(seat, token), group.Runtime.Time);
    }

    private async Task<MemberPages> ReadPagesAsync(MemberState member, CancellationToken cancellationToken)
    {
        MemberPages pages = new(member);
        while (pages.NextKey is { } key)
        {
            try
            {
                VersionedContent? stored = await election.OpenRecord(key).ReadAsync(cancellationToken);
                pages.Add(stored is null ? [] : stored.Content.Span);
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                // Permissions that were written for an earlier version still show the rest of the group.
                pages.Add([]);
            }
        }

        return pages;
    }
}
