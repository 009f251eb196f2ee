using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Writes the overview of one membership to the status records of its seat. Nothing waits for it.</summary>
internal sealed class StatusPublisher
{
    /// <summary>
    /// The group's record must be unchanged for so long, so that a handover has the service to itself.
    /// </summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Failing works can keep the record busy, and their states are the ones that people need.</summary>
    private static readonly TimeSpan MaxQuietWait = TimeSpan.FromSeconds(5);

    /// <summary>The pause after a full page, which limits a member to 128 KiB a second.</summary>
    private static readonly TimeSpan PagePause = TimeSpan.FromSeconds(1);

    /// <summary>A plan takes time for each name, also if it writes nothing. This is 5 s for 100,000 names.</summary>
    private static readonly TimeSpan PausePerName = TimeSpan.FromMicroseconds(50);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMinutes(5);

    private readonly GroupRunner _runner;
    private readonly Membership _membership;
    private readonly Seat _seat;
    private readonly ElectionRuntime _runtime;
    private readonly StatusPlanner _planner;
    private readonly Mailbox<object> _changes = new(capacity: 1);
    private readonly string?[] _versions = new string?[StatusFormat.MaxPages];
    private bool _hasWarned;

    private StatusPublisher(GroupRunner runner, Membership membership, Seat seat)
    {
        _runner = runner;
        _membership = membership;
        _seat = seat;
        _runtime = runner.Election.Runtime;
        _planner = new StatusPlanner(seat.Leadership.Token.Number);
    }

    private long? GroupVersion => _runner.Journal.Group.Current?.Version;

    /// <summary>Publishes in the background until the seat's leadership ends.</summary>
    public static void Start(GroupRunner runner, Membership membership, Seat seat) =>
        _ = runner.Election.Runtime.Run(
            () => new StatusPublisher(runner, membership, seat).RunAsync(seat.Leadership.Lost));

    private async Task RunAsync(CancellationToken lost)
    {
        _runner.OverviewChanged += Wake;
        try
        {
            while (true)
            {
                if (!await TryPublishAsync(lost)) continue;
                TimeSpan wait = _planner.NextDeadline is { } due
                    ? (due - _runtime.Clock.Now).AtLeast(TimeSpan.Zero)
                    : Timeout.InfiniteTimeSpan;
                await _changes.ReceiveAsync(wait, _runtime.Time, lost);
            }
        }
        finally
        {
            _runner.OverviewChanged -= Wake;
        }

        void Wake(Membership changed) => _changes.Post(null);
    }

    /// <summary>Returns what is left of the limit.</summary>
    private async Task<TimeSpan> WaitForQuietAsync(TimeSpan limit, CancellationToken lost)
    {
        for (bool isQuiet = false; !isQuiet && limit > TimeSpan.Zero; limit -= QuietTime)
        {
            long? version = GroupVersion;
            await _runtime.DelayAsync(QuietTime, lost);
            isQuiet = GroupVersion == version;
        }

        return limit;
    }

    /// <summary>After a failure, it pauses and returns false.</summary>
    private async Task<bool> TryPublishAsync(CancellationToken lost)
    {
        try
        {
            await PublishAsync(lost);
            return true;
        }
        catch (Exception exception)
        {
            lost.ThrowIfCancellationRequested();
            // The member's other requests report an outage.
            bool isRefusal = exception is not LeaderElectionException { IsTransient: true };
            LeaderElection election = _runner.Election;
            if (isRefusal && !_hasWarned) election.Context.Log.NameStatusRefused(election.Name, exception.Message);
            _hasWarned |= isRefusal;
            await _runtime.DelayAsync(isRefusal ? RefusalPause : RetryPause, lost);
            return false;
        }
    }

    private async Task PublishAsync(CancellationToken lost)
    {
        TimeSpan waitLeft = await WaitForQuietAsync(MaxQuietWait, lost);
        long? version = GroupVersion;
        // Sorting 100,000 names must not delay a renewal.
        var writes = await _runtime.RunBlocking(() => _planner.Plan(_membership.Overview.Entries, _runtime.Clock.Now));
        foreach ((int number, StatusPage page) in writes)
        {
            if (GroupVersion != version) waitLeft = await WaitForQuietAsync(waitLeft, lost);
            version = GroupVersion;
            byte[] content = StatusFormat.Write(page);
            _planner.Sent(number);
            await WriteAsync(number, content);
            _planner.Confirmed(number, page, _runtime.Clock.Now);
            await _runtime.DelayAsync(PagePause * content.Length / StatusFormat.Capacity, lost);
        }

        await _runtime.DelayAsync(PausePerName * _membership.Overview.Entries.Length, lost);
    }

    /// <summary>The requests are not cancelled, because that could close a connection which a handover needs.</summary>
    private async Task WriteAsync(int number, byte[] content)
    {
        IVersionedObject record = _runner.Election.OpenRecord(StatusFormat.KeyOf(_seat.Number, number));
        string? expected = _versions[number] ?? (await record.ReadAsync(CancellationToken.None))?.Version;
        _versions[number] = null;
        // A version that was read after the lease may be that of the seat's next member.
        if (_seat.Leadership.Remaining <= TimeSpan.Zero) return;
        _versions[number] = await record.TryWriteAsync(content, expected, CancellationToken.None)
            ?? throw new LeaderElectionException($"{record.Name} was changed by another writer", isTransient: true);
    }
}
