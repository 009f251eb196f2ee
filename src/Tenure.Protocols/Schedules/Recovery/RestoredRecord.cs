namespace Tenure.Protocols.Schedules;

/// <summary>
/// What a replica does about a record that is older than one it has seen, after a restore or a failover. It writes back an
/// operator's last pause or resumption, and how far the job had committed. The remembered state must be from before the read.
/// </summary>
internal static class RestoredRecord
{
    public static bool IsOlder(ScheduleState state, ScheduleState? remembered, long now) =>
        remembered is { AliasOf: null } && state.AliasOf is null
        && (NeedsRaises(state, remembered, now) || HasLostPause(state, remembered));

    /// <summary>Returns what to write, or null if nothing is missing. Writing it needs no leadership.</summary>
    public static ScheduleState? Correct(ScheduleState state, ScheduleState? remembered, long now)
    {
        if (!IsOlder(state, remembered, now)) return null;
        ScheduleState corrected = state;
        if (HasLostPause(state, remembered!))
        {
            long began = Math.Min(remembered!.Pauses?[^1].From ?? now, now);
            corrected = remembered.IsPaused ? state.Pause(began) : state.Resume(Math.Min(remembered.PauseVersion!.Value, now));
            corrected = corrected with { PauseVersion = remembered.PauseVersion, SharedPause = remembered.SharedPause };
        }

        // If the record lists lost ticks, another replica has been here, and the marks have done their work.
        if (NeedsRaises(state, remembered!, now) && state.Lost is null) corrected = WithMarks(corrected, remembered!);
        return ReferenceEquals(corrected, state) ? null : corrected;
    }

    private static ScheduleState WithMarks(ScheduleState state, ScheduleState remembered) => (remembered.Commits ?? [])
        .Where(mark => mark.Tick > state.Cursor)
        .Aggregate(state, (next, mark) => LostEffects.Raise(next, mark with { UnrecordedAfter = state.Cursor }));

    /// <summary>A reset moves the cursor back too, but only from the future, and it keeps the runs.</summary>
    private static bool NeedsRaises(ScheduleState state, ScheduleState remembered, long now) =>
        state.Cursor < remembered.Cursor && !remembered.NeedsReset(now) && remembered.Last is { } last && !state.Runs.Any(last.IsSameRun);

    private static bool HasLostPause(ScheduleState state, ScheduleState remembered) =>
        state.IsPaused != remembered.IsPaused && PauseVersionOf(state) < PauseVersionOf(remembered);

    /// <summary>Version 0.1.878 stored no number. Its pause follows the record's creation, and precedes each later change.</summary>
    private static long PauseVersionOf(ScheduleState state) => state.PauseVersion ?? (state.IsPaused ? 1 : 0);
}
