namespace Tenure.Protocols.Schedules;

/// <summary>
/// A pause skips only the ticks that fall into it. Those that were waiting when it began come first, so the record keeps the
/// pause until the cursor has reached it.
/// </summary>
internal static class Pauses
{
    /// <summary>Beyond this, the oldest two count as one pause.</summary>
    public const int MaxCount = 100;

    /// <summary>Records of earlier versions have no start of a pause. The pause then covers all ticks that wait.</summary>
    public static IReadOnlyList<PauseSpan> Of(ScheduleState state)
    {
        if (state.Pauses is not null) return state.Pauses;
        PauseSpan[] ended = state.ResumedAt is { } resumed ? [new(From: 0, resumed)] : [];
        return state.IsPaused ? [.. ended, new(From: 0, To: null)] : ended;
    }

    public static ScheduleState Begin(ScheduleState state, long now)
    {
        if (state.IsPaused) return state;
        PauseSpan[] spans = [.. Of(state), new(now, To: null)];
        if (spans.Length > MaxCount) spans = [new(spans[0].From, spans[1].To), .. spans[2..]];
        return state with { IsPaused = true, Pauses = spans, PauseVersion = NextVersion(state, now) };
    }

    public static ScheduleState End(ScheduleState state, long now)
    {
        if (!state.IsPaused) return state;

        // Each operator has another clock.
        IEnumerable<PauseSpan> spans = Of(state).Select(span => span.To is null ? new(Math.Min(span.From, now), now) : span);
        SharedPause? shared = state.SharedPause is { IsHeld: true } held ? held with { IsHeld = false } : state.SharedPause;
        state = state with { PauseVersion = NextVersion(state, now), SharedPause = shared };
        return state with { IsPaused = false, ResumedAt = now, Pauses = [.. spans.OrderBy(span => span.From)] };
    }

    /// <summary>Whether a pause has ended, and the record's next tick is not from before it. A leader must then pass it.</summary>
    public static bool IsDue(ScheduleState state) => state.ResumedAt is not null && !(state.Next <= Of(state)[0].From);

    /// <summary>Skips the ticks of the ended pauses before which no tick waits. Returns the same state if nothing changes.</summary>
    public static ScheduleState Pass(SchedulePlan plan, ScheduleState state, long now)
    {
        if (state.ResumedAt is not { } resumed) return state;

        // The operator's clock may be ahead, and must not move the cursor into the future.
        IReadOnlyList<PauseSpan> stored = Of(state);
        PauseSpan[] spans = [.. stored.Select(span => span.To > now ? new PauseSpan(Math.Min(span.From, now), now) : span)];
        ScheduleState passed = state with { Pauses = spans };
        while (spans is [{ To: { } to } first, ..] && !HasTickBefore(plan, passed, first))
        {
            passed = Skips.UpTo(plan, passed, to, SkipReason.Paused);
            spans = spans[1..];
        }

        if (spans.SequenceEqual(stored)) return state;
        bool hasEnded = spans.Any(span => span.To is not null);
        return passed with { Pauses = spans.Length > 0 ? spans : null, ResumedAt = hasEnded ? Math.Min(resumed, now) : null };
    }

    /// <summary>The date keeps it rising if the record has lost it.</summary>
    private static long NextVersion(ScheduleState state, long now) => Math.Max((state.PauseVersion ?? 0) + 1, now);

    private static bool HasTickBefore(SchedulePlan plan, ScheduleState state, PauseSpan pause) =>
        plan.TicksOf(state).Without(Of(state)).NextAfter(state.Cursor) <= pause.From;
}

/// <summary>A pause, by the operator's clock. It excludes its start and includes its end, which is null while it lasts.</summary>
internal sealed record PauseSpan(long From, long? To)
{
    public bool Contains(long tick) => tick > From && !(tick > To);
}
