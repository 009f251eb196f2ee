using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Warns if replicas give one name different schedules. A standby compares the record with its own plan, and reports a
/// difference there. The leader sees that report, because it watches the record anyway.
/// </summary>
internal sealed class ConflictWatch(LeaderElection election, SchedulePlan plan, TimeProvider clock)
{
    /// <summary>A candidate without a rival has usually won by then, and needs no read.</summary>
    private static readonly TimeSpan FirstCheck = TimeSpan.FromSeconds(2);

    /// <summary>With a margin, so that a timer that fires early does not leave out a report.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(ScheduleConflict.ReportInterval + 1000);

    /// <summary>A leadership that has this replica's schedule. The record is not read again while it lasts.</summary>
    private long _agreedToken = -1;

    /// <summary>The other schedule of the last warning, while that conflict lasts.</summary>
    private string? _logged;

    private volatile bool _hasSeenRecord;

    public bool HasSeenRecord => _hasSeenRecord;

    private long Now => Timetable.Now(clock);

    /// <summary>Returns when the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using Activity untraced = Untraced.Start();
        await election.Runtime.TryDelayAsync(FirstCheck, stopping);
        while (!stopping.IsCancellationRequested)
        {
            Task next = Task.Delay(Interval, clock, stopping);
            long? leader = election.Health.Leadership?.Token.Number ?? election.Health.PolledLeader?.TokenNumber;
            // The campaign and the health check report a store that fails.
            if (leader != Volatile.Read(ref _agreedToken)) await CheckAsync(stopping).SuppressThrowing();
            await next.SuppressThrowing();
        }
    }

    /// <summary>This replica has read the record. Another schedule is ignored, because a new leader replaces it.</summary>
    public void Observed(ScheduleState state)
    {
        _hasSeenRecord = true;
        if (ScheduleConflict.Differs(plan, state)) return;
        Volatile.Write(ref _agreedToken, state.Token);
        if (ScheduleConflict.RivalOf(state, Now) is { } rival) LogOnce(rival.Expression, rival.TimeZone, state);
        else Volatile.Write(ref _logged, null);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        using JobHandle job = await JobAlias.OpenAsync(election, election.Name, formerName: null, stopping);
        if (job.State is not { } state) return;
        Observed(state);
        if (!IsRival(state)) return;

        LogOnce(state.Expression, state.TimeZone, state);
        await job.ChangeAsync(found => Report(found) ?? found, stopping);

        bool IsRival(ScheduleState found)
        {
            bool leadsJob = job.Name == election.Name && election.Health.Leadership is not null;
            return !leadsJob && ScheduleConflict.Differs(plan, found);
        }

        ScheduleState? Report(ScheduleState? found) => found is not null && IsRival(found)
            ? ScheduleConflict.Report(plan, found, election.Options.CandidateId, Now)
            : null;
    }

    private void LogOnce(string expression, string timeZone, ScheduleState state)
    {
        string other = $"{expression} {timeZone}";
        if (Interlocked.Exchange(ref _logged, other) != other) election.Context.Log.LogConflict(plan, state);
    }
}
