using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Groups;

/// <summary>Follows a group's records for a process that is no member, and checks that a member lives.</summary>
internal sealed class GroupObserver(LeaderElection election, PartitionGroup group)
{
    /// <summary>A wait reads the record once in each lease, and retries without throwing.</summary>
    private const int MaxSilentLeases = 2;

    /// <summary>With two polls in a lease, the other members have had a whole lease to remove the dead one.</summary>
    private const int VacantPolls = 3;

    private readonly GroupJournal _journal = new(election, group, isObserver: true);
    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly TimeSpan _lease = election.Options.LeaseDuration;

    private MemberState? Oldest => group.Current?.State.Members.FirstOrDefault();

    public async Task RunAsync(CancellationToken stopping)
    {
        CallerContext.Leave();
        TaskCompletionSource hasNames = new();
        await Task.WhenAll(
            RetryAsync(FollowGroupAsync, _journal.RequestFailed, stopping),
            RetryAsync(FollowNamesAsync, NamesFailed, stopping),
            RetryAsync(() => PollSeatAsync(stopping), failure => ReportRefusal("dead members", failure), stopping));

        Task FollowGroupAsync() => FollowAsync(new GroupDocument(election), Observed, stopping);

        async Task FollowNamesAsync()
        {
            await hasNames.Task.WaitAsync(stopping);
            await FollowAsync(new NamesDocument(election), names => group.Names = names, stopping);
        }

        void Observed(GroupState state)
        {
            _journal.Reached();
            _journal.Observed(state);
            if (state.Layout.Kind == GroupKind.Names) hasNames.TrySetResult();
        }

        void NamesFailed(Exception failure) => ReportRefusal("missing names", failure);
    }

    private Task RetryAsync(Func<Task> attempt, Action<Exception> failed, CancellationToken stopping)
    {
        return _runtime.RepeatAsync<Exception>(attempt, FailedAsync, election.Options.RetryDelay, stopping);

        Task FailedAsync(Exception exception)
        {
            stopping.ThrowIfCancellationRequested();
            failed(exception);
            return Task.CompletedTask;
        }
    }

    /// <summary>
    /// Logs that a read was refused, but not an outage. Earlier versions needed only the group's record, whose reads also report an
    /// outage.
    /// </summary>
    private void ReportRefusal(string subject, Exception failure)
    {
        if (!IsOutage(failure)) _journal.ReadRefused(subject, failure);
    }

    private static bool IsOutage(Exception failure) =>
        failure is TimeoutException or LeaderElectionException { IsTransient: true };

    private async Task FollowAsync<T>(Document<T> record, Action<T> observed, CancellationToken stopping)
        where T : class
    {
        TimeSpan maxSilence = MaxSilentLeases * _lease;
        using CancellationTokenSource silence = new(maxSilence, _runtime.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, stopping);
        try
        {
            Versioned<T> seen = await record.ReadAsync(either.Token);
            Responded();
            while (true)
            {
                observed(seen.State);
                seen = await record.ReadNextAsync(seen.Version, Responded, either.Token);
            }
        }
        catch (OperationCanceledException) when (silence.IsCancellationRequested)
        {
            throw new TimeoutException($"the group could not be read for {maxSilence.TotalSeconds:0} s");
        }

        void Responded() => silence.CancelAfter(maxSilence);
    }

    /// <summary>
    /// Members remove each other, so the last ones to die stay listed. One seat is enough to notice that: any living
    /// member would remove its dead holder.
    /// </summary>
    private async Task PollSeatAsync(CancellationToken stopping)
    {
        while (true)
        {
            if (Oldest is { } member) await PollWhileOldestAsync(member, stopping);
            else await _runtime.DelayAsync(_lease / 2, stopping);
        }
    }

    private async Task PollWhileOldestAsync(MemberState member, CancellationToken stopping)
    {
        // Where a lease expires by the reader's clock, all polls must use the same candidate.
        using LeaderElection seat = election.OpenSeat(member.Seat, isOwn: false);
        int vacantPolls = 0;
        while (Oldest == member)
        {
            LeaderInfo? holder = await _runtime.WithTimeoutAsync(_lease, seat.Backend.GetLeaderAsync, stopping);
            vacantPolls = holder?.TokenNumber == member.Token ? 0 : vacantPolls + 1;
            if (vacantPolls == 0) _journal.SetDeadMember(null);
            if (vacantPolls == VacantPolls) _journal.SetDeadMember(member);
            await _runtime.DelayAsync(_lease / 2, stopping);
        }
    }
}
