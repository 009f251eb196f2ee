using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Protocols.Schedules;

/// <summary>
/// What an operator has seen of a job (ADR 100). Each action compares only the part that it is about, because the record of a frequent
/// job changes faster than anybody can confirm a dialog. Nothing of it is stored.
/// </summary>
/// <remarks>Each check returns what has changed, as a clause, or null if the action may go ahead.</remarks>
/// <param name="Run">A digest of the newest run; 0 if there was none.</param>
/// <param name="Phase">What that run's tick was doing.</param>
/// <param name="Present">A digest of what a cancellation would have hit.</param>
/// <param name="Settings">A digest of the pause and the name.</param>
/// <param name="Lost">A digest of the lost ticks.</param>
/// <param name="FailedCount">The number of failed ticks.</param>
/// <param name="FailedUpTo">The newest failed tick; 0 if there was none.</param>
internal sealed record JobVersion(uint Run, TickPhase Phase, uint Present, uint Settings, uint Lost, long FailedCount, long FailedUpTo)
{
    /// <summary>Without the count of failed ticks, which has two digits as in earlier versions, or more if it needs them.</summary>
    private const int FixedLength = 45;
    private const string ManyRuns = "too many runs have started to tell what has changed";

    public static JobVersion Of(ScheduleState state) => new(
        state.Last is { } last ? DigestOf(last) : 0,
        PhaseOf(state),
        PresentOf(state),
        Digest($"{state.IsPaused} {state.PauseVersion ?? 0} {state.Name}"),
        Digest($"{string.Join(' ', state.Lost?.Ticks ?? [])}"),
        FailedTicks.CountIn(state),
        state.FailedRanges is [.., var newest] ? newest.Last : 0);

    /// <summary>Returns null if the text is not a result of <see cref="ToString"/>.</summary>
    public static JobVersion? Parse(string text)
    {
        if (text.Length - FixedLength is not (>= 2 and <= 12 and var digits) || !text.All(char.IsAsciiHexDigit)) return null;
        return new(
            (uint)At(0, 8), (TickPhase)At(8, 1), (uint)At(9, 8), (uint)At(17, 8), (uint)At(25, 8), At(33, digits), At(33 + digits, 12));

        long At(int start, int length) => long.Parse(text.AsSpan(start, length), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    public override string ToString() =>
        FormattableString.Invariant($"{Run:x8}{(int)Phase:x1}{Present:x8}{Settings:x8}{Lost:x8}{FailedCount:x2}{FailedUpTo:x12}");

    /// <summary>A planned tick that has satisfied an earlier request would have run anyway, so it does not count.</summary>
    public string? CheckRequest(ScheduleState state)
    {
        if (state.IsRequested) return "a run is already requested";
        if (StartedIn(state) is not { } started) return ManyRuns;
        if (started.Any(run => !run.IsRerun && (run.IsManual || run.Attempt > 1 || state.IsPaused))) return "a run has started";

        // While a retry waits, a request starts that instead of a tick of its own.
        if (Phase == TickPhase.Retrying) return state.RetryAt is null || started is not [] ? "its retry no longer waits" : null;
        return state.RetryAt is null ? null : "a tick has failed, and waits for its retry";
    }

    public string? CheckRerun(ScheduleState state, long tick)
    {
        if (UnseenIn(state) is not { } unseen) return ManyRuns;
        if (unseen.FirstOrDefault(run => run.Tick == tick) is { } newest)
            return newest.Status == RunStatus.Succeeded ? "that tick has had a run, which has succeeded" : "that tick has had a run";
        bool isRequested = state.Reruns?.Any(rerun => rerun.Tick == tick && rerun.Attempt == 1) == true
            || (state is { IsRequested: true, RetryAt: not null } && state.Last!.Tick == tick);
        if (isRequested || FailedTicks.Find(state, tick) is { IsWaiting: true }) return "that tick already waits to run again";
        bool mayBeDismissed = tick <= FailedUpTo && FailedTicks.Find(state, tick) is null && !HasSameFailures(state);
        return mayBeDismissed ? "its failed ticks have changed" : null;
    }

    public string? CheckCancellation(ScheduleState state) =>
        PresentOf(state) == Present ? null : "the run to cancel has ended, or another one has taken its place";

    public string? CheckDismissal(ScheduleState state)
    {
        if (UnseenIn(state) is not { } unseen) return ManyRuns;
        bool isRunAgain = unseen.Any(run => run.Tick <= FailedUpTo && FailedTicks.Find(state, run.Tick) is not null);
        return !isRunAgain && HasSameFailures(state) && Of(state).Lost == Lost ? null : "its failed ticks have changed";
    }

    public string? CheckSettings(ScheduleState state) => Of(state).Settings == Settings ? null : "it has been paused, resumed or renamed";

    public string? CheckRuns(ScheduleState state) => StartedIn(state) is [] ? null : "a run has started";

    /// <summary>Leaves the failures that have come since. The state must have passed <see cref="CheckDismissal"/>.</summary>
    public ScheduleState Dismiss(ScheduleState state, TickSpan span, ScheduleParser parse) =>
        FailedTicks.Dismiss(state, span, parse, listedUpTo: FailedUpTo, unseenRuns: UnseenIn(state)?.Length ?? 0);

    private static TickPhase PhaseOf(ScheduleState state) => state switch
    {
        { Last.Status: RunStatus.Running } => TickPhase.Running,
        { RetryAt: not null } => TickPhase.Retrying,
        _ => TickPhase.Ended,
    };

    private static uint PresentOf(ScheduleState state) => RunRequests.IsLastOpen(state)
        ? Digest($"{DigestOf(state.Last!)} {state.Last!.IsCancelled}")
        : Digest($"{state.Reruns?.MinBy(rerun => rerun.DueAt)?.Since} {RunRequests.PresentTick(state)}");

    private static uint DigestOf(RunState run) => Digest($"{run.Tick} {run.Attempt} {run.Started}");

    private static uint Digest(FormattableString text) =>
        BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(FormattableString.Invariant(text))));

    /// <summary>A full list grows when it takes in the ticks between its oldest entries.</summary>
    private bool HasSameFailures(ScheduleState state) =>
        (state.FailedRanges ?? []).Where(range => range.Last <= FailedUpTo).Sum(range => range.Count) >= FailedCount;

    /// <summary>Returns null if the record no longer reaches back to the run that was seen.</summary>
    private RunState[]? StartedIn(ScheduleState state)
    {
        RunState[] started = [.. state.Runs.TakeWhile(run => DigestOf(run) != Run)];
        return started.Length < ScheduleState.MaxRuns ? started : null;
    }

    /// <summary>The runs whose results were not seen.</summary>
    private RunState[]? UnseenIn(ScheduleState state) =>
        StartedIn(state) is { } started ? [.. state.Runs.Take(started.Length + (Phase == TickPhase.Running ? 1 : 0))] : null;
}

internal enum TickPhase
{
    Ended,
    Running,
    Retrying,
}
