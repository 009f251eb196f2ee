using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>Reads what a group's record does not say about its members: their leases, and their names.</summary>
/// <param name="election">A candidate with the group's name.</param>
internal sealed class StatusReader(ILeaderElection election)
{
    /// <summary>On some backends each read needs a connection.</summary>
    private const int MaxConcurrentReads = 8;

    /// <summary>The candidate, also behind a user's decorator; null for a user's own implementation.</summary>
    private LeaderElection? Candidate =>
        election as LeaderElection ?? (election.OpenRecord(GroupFormat.Key) as ServiceRecord)?.Owner;

    /// <summary>
    /// Returns false if the lease is known to be over. The record lists a member until another removes it.
    /// </summary>
    public async Task<bool> HasLeaseAsync(MemberState member, CancellationToken cancellationToken)
    {
        if (Candidate is not { HasSiblings: true } candidate) return true;
        using LeaderElection seat = candidate.OpenSeat(member.Seat, isOwn: false);
        return (await seat.GetLeaderAsync(cancellationToken))?.TokenNumber == member.Token;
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
