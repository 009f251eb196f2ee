using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Reads the record of a whole tenant job for all of its tenants on one replica: see <see cref="SharedPause"/>.</summary>
/// <param name="dispatcher">Reads the tenants after a change.</param>
/// <param name="template">The declared job.</param>
internal sealed class TenantJobWatch(JobDispatcher dispatcher, JobDefinition template)
{
    /// <summary>How soon a pause stops the tenants that wait for a slot, if its announcement is lost or slow.</summary>
    private const long MaxAgeAtStart = TimeSpan.MillisecondsPerSecond;

    /// <summary>Paused tenants start nothing, so only this finds a resumption whose announcement is lost.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Mailbox<object> _wake = new(capacity: 1);
    private readonly Lock _gate = new();
    private Task<ScheduleState>? _read;
    private long _sentAt;
    private ScheduleState? _known;
    private CancellationToken _stopping;

    /// <summary>The name with which a change is announced. That of a renamed job is known after the first read.</summary>
    public string Election { get; private set; } = TenantJobName.OfWhole(template.Name);

    private LeaderElection Set => dispatcher.Set;

    public void Refresh() => _wake.Post(null);

    /// <summary>Returns the record as it was last read.</summary>
    /// <exception cref="LeaderElectionException">It cannot be read.</exception>
    public Task<ScheduleState> GetAsync(CancellationToken cancellationToken) => GetAsync(sentSince: 0).WaitAsync(cancellationToken);

    /// <summary>
    /// Returns the record from a read that was sent after the tick. So no tick within a pause starts, and all tenants with the same tick
    /// share one request.
    /// </summary>
    /// <inheritdoc cref="GetAsync(CancellationToken)"/>
    public Task<ScheduleState> GetBeforeStartAsync(long tick, CancellationToken cancellationToken) =>
        GetAsync(Math.Max(tick, dispatcher.Now - MaxAgeAtStart)).WaitAsync(cancellationToken);

    /// <summary>It ends only with the cancellation.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        _stopping = stopping;
        while (true)
        {
            // The visits of the tenants report a failure.
            Task read = GetAsync(sentSince: long.MaxValue);
            await read.SuppressThrowing();
            await _wake.ReceiveAsync(read.IsFaulted ? Set.Options.RetryDelay : Interval, Set.Runtime.Time, stopping);
        }
    }

    private Task<ScheduleState> GetAsync(long sentSince)
    {
        long now = dispatcher.Now;
        lock (_gate)
        {
            if (_read is { IsFaulted: false, IsCanceled: false } && _sentAt >= sentSince && _sentAt <= now) return _read;
            _sentAt = now;
            return _read = Set.Runtime.Run(ReadAsync);
        }
    }

    private async Task<ScheduleState> ReadAsync()
    {
        using Activity untraced = Untraced.Start();
        ScheduleState? remembered = Volatile.Read(ref _known);
        using JobHandle whole = await WholeJob.OpenAsync(Set, template.Name, template.FormerName, _stopping);
        Election = whole.Name;
        if (!ReferenceEquals(Correct(whole.State), whole.State)) await whole.UpdateAsync(Correct, _stopping);
        ScheduleState state = whole.State!;

        bool hasChanged;
        lock (_gate)
        {
            if (state.PauseVersion < _known?.PauseVersion) return _known;
            hasChanged = _known is not null && state.PauseVersion != _known.PauseVersion;
            _known = state;
        }

        if (hasChanged) dispatcher.ReadTenantsOf(this);
        return state;

        ScheduleState Correct(ScheduleState? stored)
        {
            // A pause outlasts a store that loses its data.
            if (remembered is not null) return stored?.PauseVersion >= remembered.PauseVersion ? stored : remembered;

            // The replica that starts last has the newest code.
            ScheduleState own = template.NewRecordIn(Set);
            ScheduleState next = (stored ?? own) with { Expression = own.Expression, TimeZone = own.TimeZone, Set = own.Set };
            return next == stored ? stored : next;
        }
    }
}
