using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

internal enum TickVerb
{
    RunFailed,
    RunPaused,
    Dismiss,
}

/// <summary>An operator's action on a range of ticks. It is the same for one job and for many, in code and on the page.</summary>
internal sealed record TickAction(TickVerb Verb, TickSpan Span, bool AllowsRepeats)
{
    /// <exception cref="ArgumentException">The range ends before it begins.</exception>
    public static TickAction Of(TickVerb verb, DateTimeOffset? from, DateTimeOffset? to, bool allowsRepeats) => from > to
        ? throw new ArgumentException("The range of ticks ends before it begins.", nameof(to))
        : new(verb, new(Math.Max(0, from?.ToUnixTimeMilliseconds() ?? 0), to?.ToUnixTimeMilliseconds() ?? long.MaxValue), allowsRepeats);

    /// <param name="state">The job's record.</param>
    /// <param name="now">The clock of the ticks.</param>
    /// <param name="seen">A dismissal leaves the failures that have come since.</param>
    public TickOutcome Apply(ScheduleState state, long now, JobVersion? seen = null)
    {
        if (Verb == TickVerb.Dismiss) return Dismiss(state, seen);
        RequestedTicks request = Verb == TickVerb.RunPaused
            ? RangeRequests.RequestPaused(RangeRequests.PassPauses(state, now, Timetable.TicksOf), Span, AllowsRepeats, Timetable.TicksOf)
            : WithRetry(RangeRequests.Request(state, Span, AllowsRepeats, Timetable.TicksOf), now);
        string? omission = request switch
        {
            { InDoubt: > 0 } => RunText.InDoubt,
            { HasUnknown: true } => "their schedule is not known here, so run them one by one, or dismiss them",
            { State.IsPaused: true, Requested: 0 } when Verb == TickVerb.RunPaused => "the job is still paused, so resume it first",
            { State.ResumedAt: not null } when Verb == TickVerb.RunPaused => "ticks from before a pause still wait, so repeat this later",
            _ => null,
        };
        return new(request.Requested > 0 ? request.State : state, request.Requested, request.InDoubt, omission);
    }

    private static long ListedIn(ScheduleState state) => FailedTicks.CountIn(state) + (state.Lost?.Ticks.Count ?? 0);

    /// <summary>Whoever runs the failed ticks has probably ended the outage that a retry waits out.</summary>
    private RequestedTicks WithRetry(RequestedTicks request, long now)
    {
        ScheduleState state = request.State;
        bool waits = state is { RetryAt: not null, IsRequested: false, IsPaused: false } && Span.Contains(state.Last!.Tick);

        // The tick that is due would serve the same period.
        bool isOvertaken = state.IgnoresTick && state.Next <= now;
        return waits && !isOvertaken ? request with { State = state.Request(), Requested = request.Requested + 1 } : request;
    }

    private TickOutcome Dismiss(ScheduleState state, JobVersion? seen)
    {
        ScheduleState next = seen?.Dismiss(state, Span, Timetable.TicksOf) ?? FailedTicks.Dismiss(state, Span, Timetable.TicksOf);
        bool isCut = (next.FailedRanges ?? []).Any(
            range => Span.Overlaps(range) && !Span.Contains(range) && range.TicksBy(Timetable.TicksOf) is null);
        string? omission = isCut ? "their schedule is not known here, so dismiss their whole range" : null;
        return new(next, ListedIn(state) - ListedIn(next), InDoubt: 0, omission);
    }
}

/// <summary>What a <see cref="TickAction"/> does to one record.</summary>
internal sealed record TickOutcome(ScheduleState State, long Ticks, long InDoubt, string? Omission);

/// <summary>The action could give a period a second effect, and the operator has not allowed that. It quotes no backend.</summary>
internal sealed class ConsentNeededException(string message) : LeaderElectionException(message, isTransient: false);
