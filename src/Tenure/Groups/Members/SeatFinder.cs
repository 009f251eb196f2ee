using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Wins a seat that the record does not list. Low numbers are used again, so that no rows or Leases pile up.</summary>
internal sealed class SeatFinder(LeaderElection election, GroupLayout layout, GroupJournal journal, bool awaitsDeposed)
{
    /// <summary>Members that start together choose at random among this many seats, and among twice as many after each collision.</summary>
    private const int FirstChoices = 4;

    /// <summary>A free seat may be held by a process that died before it joined. Trying another one is quicker than its lease.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(2);

    private readonly GroupDocument _record = new(election);

    /// <exception cref="LeaderElectionException">A request failed, or the group has another layout.</exception>
    public async Task<Versioned<GroupState>> ReadAsync(CancellationToken stopping)
    {
        Versioned<GroupState> seen = await _record.ReadAsync(stopping);
        journal.Observed(seen.State);
        if (!seen.State.Admits(layout)) throw GroupRefusedException.Mismatch(election.Name, seen.State.Layout, layout);
        return seen;
    }

    /// <inheritdoc cref="ReadAsync"/>
    public async Task<Seat> TakeAsync(CancellationToken stopping)
    {
        for (int attempt = 0; ; attempt = Math.Min(attempt + 1, 10))
        {
            Versioned<GroupState> seen = await ReadAsync(stopping);
            int[] free = [.. Enumerable.Range(0, GroupLayout.MaxMembers).Except(seen.State.Members.Select(member => (int)member.Seat))];
            if (free.Length == 0) journal.Full();

            // All members of a full group may be dead, and then nobody else would remove them.
            byte number = (byte)(free.Length == 0
                ? election.Runtime.Random.Next(GroupLayout.MaxMembers)
                : free[election.Runtime.Random.Next(Math.Min(free.Length, FirstChoices << attempt))]);
            TimeSpan timeout = FirstTimeout * (1 << attempt);
            TimeSpan maxTimeout = FirstTimeout + (3 * election.Options.LeaseDuration);
            if (await TryWinAsync(number, seen, timeout.AtMost(maxTimeout), stopping) is { } seat) return seat;
        }
    }

    private async Task<Seat?> TryWinAsync(byte number, Versioned<GroupState> seen, TimeSpan timeout, CancellationToken stopping)
    {
        LeaderElection candidate = election.OpenSeat(number, isOwn: true);
        if (candidate.Backend.Capabilities.MissingLease is { WaitsIfMissing: true } missing)
        {
            // Without the record, the store may have lost its data, and any other seat would have to wait as long. With the
            // record, the first member has waited, and a seat that is not listed has no partitions.
            if (seen.Version is null || seen.State.MemberAt(number) is not null) timeout += 2 * election.Options.LeaseDuration;
            else missing.WaitsIfMissing = false;
        }

        using CancellationTokenSource over = new(timeout, election.Runtime.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, stopping);
        journal.SeatHealth = candidate.Health;
        Task rival = CancelWhenTakenAsync(number, seen, either);
        try
        {
            return await Seat.WinAsync(candidate, number, awaitsDeposed, either.Token);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            await election.Runtime.CancelAsync(either);
            await rival;
        }
    }

    private async Task CancelWhenTakenAsync(byte number, Versioned<GroupState> seen, CancellationTokenSource campaign)
    {
        try
        {
            for (MemberState? before = seen.State.MemberAt(number); seen.State.MemberAt(number)?.Token == before?.Token;)
            {
                await _record.WaitForChangeAsync(seen.Version, campaign.Token);
                seen = await _record.ReadAsync(campaign.Token);
            }

            _ = election.Runtime.CancelAsync(campaign);
        }
        catch (Exception exception) when (exception is OperationCanceledException or LeaderElectionException)
        {
            // The campaign ends by its timeout, and the next read reports an error that lasts.
        }
    }
}
