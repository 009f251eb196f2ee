using Tenure.Explain.Events;
using Tenure.Explain.Lines;
using Tenure.Explain.Logs;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Findings;

/// <summary>What the logs show around the end of one leadership.</summary>
/// <param name="chronicle">The events of all logs.</param>
/// <param name="period">The leadership that ended.</param>
internal sealed class Scene(Chronicle chronicle, LeadershipPeriod period)
{
    /// <summary>Lines of different machines are not sorted exactly.</summary>
    public static readonly TimeSpan Unsharp = TimeSpan.FromSeconds(1);

    /// <summary>Within this time after the end, a leader that runs has noticed it.</summary>
    public static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(2.5);

    /// <summary>A successor waits for the lease of a leader that exited, and leases are rarely longer.</summary>
    public static readonly TimeSpan LongestLease = TimeSpan.FromMinutes(2);

    /// <summary>A failure that is older than this when the leadership ends did not end it.</summary>
    public static readonly TimeSpan Recently = TimeSpan.FromSeconds(30);

    /// <summary>How long after the end a process that stalled may still report the stall.</summary>
    public static readonly TimeSpan LongestStall = TimeSpan.FromMinutes(10);

    private LogEvent[]? _failures;

    public LeadershipPeriod Period => period;

    public string Who => period.Who;

    public bool IsCluster { get; } = Clusters.Has(period.Election);

    /// <summary>The first line that shows the end.</summary>
    public LogEvent Onset { get; } = period.Onset!;

    /// <summary>When another led, or when this leadership ended without a successor.</summary>
    public TimeSpan EndedAt { get; } = period.Until!.Value;

    /// <summary>The line in which the former leader reports the end.</summary>
    public LogEvent? Notice { get; } = period.Notice;

    /// <summary>When the former leader started again; null if it did not.</summary>
    public LogEvent? Restart { get; } = period.Ends.Find(end => end.Kind == Started);

    /// <summary>The election of another process, if a log other than the former leader's shows it.</summary>
    public LogEvent? Takeover =>
        period.Next is { IsImplied: false } next && next.Who != Who && next.Start.Speaker != Who ? next.Start : null;

    /// <summary>Whether the former leader reported the end, or failing requests, as soon as a running process would.</summary>
    public bool NoticedInTime => Notice?.Time <= EndedAt + NoticeTime || Failures().Any(found => found.Time <= EndedAt + NoticeTime);

    /// <summary>What the former leader writes after this time is about something else.</summary>
    private TimeSpan Limit => Notice?.Time + Recently ?? new[] { Onset.Time + LongestStall, period.Next?.Until + Recently }.Min()!.Value;

    /// <summary>Whether a line about a process is about the program that led. A host's log has those of many.</summary>
    public static bool IsOfProcess(LogEvent found, LeadershipPeriod period) => found.IsPlain || found.Election == period.Election
        || (!Clusters.Has(period.Election) && found.Election?.StartsWith(Clusters.Tenure, StringComparison.Ordinal) != false);

    /// <summary>The order of one process's lines is exact. Otherwise the times have to differ by more than clocks may.</summary>
    public static bool IsAfter(LogEvent one, LogEvent other) => one.Line.File == other.Line.File && one.Speaker == other.Speaker
        ? one.Line.Follows(other.Line)
        : one.Time > other.Time + Unsharp;

    /// <summary>When a process wrote anything; null if its log is missing.</summary>
    public Pulse? PulseOf(string? process) => chronicle.Pulses.GetValueOrDefault(process ?? "");

    /// <summary>Whether some lines are of the former leader itself, in a log of its own or among others.</summary>
    public bool HasLog() => PulseOf(Who) is not null || period.Start.Speaker == Who || Notice is not null;

    /// <summary>What precedes the first sign of the end, by at most this time.</summary>
    public IEnumerable<LogEvent> Before(TimeSpan reach, params EventKind[] kinds) =>
        Between(Onset.Time - reach, Onset.Time + Unsharp, kinds).Where(found => !IsAfter(found, Onset));

    /// <summary>What the logs say within this time of the first sign of the end, on either side.</summary>
    public IEnumerable<LogEvent> Around(TimeSpan reach, params EventKind[] kinds) =>
        Between(Onset.Time - reach, Onset.Time + reach, kinds);

    /// <summary>What the former leader wrote from shortly before the end on, until it started again.</summary>
    public IEnumerable<LogEvent> Own(params EventKind[] kinds) => Between(Onset.Time - Recently, Limit, kinds)
        .Where(found => found.Speaker == Who && !(found.Time >= Restart?.Time));

    /// <summary>The former leader's failed requests for its lease, from its last renewal up to its report of the loss.</summary>
    public IEnumerable<LogEvent> Failures() => _failures ??= [.. FailuresAfter(LastRenewal())];

    /// <summary>Whether a line is about this election, or may be. One process can hold several leases.</summary>
    public bool Concerns(LogEvent found) => found.Election is null || period.Election.Length == 0 || found.Election == period.Election;

    /// <summary>The former leader's reports of something slow that began before the end, and lasted until about then.</summary>
    public IEnumerable<LogEvent> Stalls(TimeSpan slack, params EventKind[] kinds) =>
        Own(kinds).Where(found => found.Duration is { } length
            && (found.Time - length < Onset.Time || !IsAfter(found, Onset)) && found.Until >= Onset.Time - length - slack)
            .Union(During(kinds).Where(found => found.Speaker == Who && !(found.Time >= Restart?.Time)));

    /// <summary>The stalls of any process that were under way at the first sign of the end, however late they were reported.</summary>
    public IEnumerable<LogEvent> During(params EventKind[] kinds) =>
        Between(Onset.Time, Onset.Time + LongestStall, kinds).Where(found => found.Until - found.Duration < Onset.Time);

    /// <summary>When the former leader's clock jumped shortly before the end. The line has the time after the jump.</summary>
    /// <remarks>A clock that only differs from that of a peer has not jumped.</remarks>
    public IEnumerable<LogEvent> Jumps() => chronicle.Of(ClockOff).Where(found =>
        found.Speaker == Who && found.Other is null && found.Duration >= Unsharp && found.IsPlain == period.Start.IsPlain
        && (found.Time - Onset.Time).Duration() <= found.Duration + Recently && found.Time - found.Duration <= Onset.Time
        && !(Notice is not null && IsAfter(found, Notice)));

    /// <summary>How long a leader may be silent before it is replaced, if some line says so.</summary>
    public TimeSpan? Timeout() =>
        chronicle.Of(IsCluster ? WaitTimeout : Expired).LastOrDefault(found => found.Time <= EndedAt + Unsharp)?.Duration;

    /// <summary>Whether the former leader's log has lines around this time, but none in it.</summary>
    public bool WasSilent(TimeSpan from, TimeSpan until) =>
        !TokenClock.Made(from) && PulseOf(Who)?.Around(from) is { } silence && silence.To >= until;

    /// <summary>Whether the former leader went on to write after this line, without a new start.</summary>
    public bool WentOn(LogEvent found) => Restart is null ? chronicle.WroteAfter(Who, found.Time + NoticeTime) : Notice?.Time > found.Time;

    private TimeSpan? LastRenewal() => Before(Recently, Leading)
        .Where(found => found.Speaker == Who && Concerns(found) && found.Until < Onset.Time - Unsharp).Max(found => (TimeSpan?)found.Until);

    private IEnumerable<LogEvent> FailuresAfter(TimeSpan? renewal) => Own(RenewalFailed, Lost)
        .Where(found => Concerns(found) && !(found.Until < renewal))
        .Where(found => found.Kind == RenewalFailed || found.Error != ErrorKind.None || found.Reason == "deadline")
        .Where(found => Notice is null ? found.Time <= EndedAt + NoticeTime : !IsAfter(found, Notice));

    /// <summary>Leaves out what precedes the leadership itself, such as the errors of a cluster that is starting.</summary>
    private IEnumerable<LogEvent> Between(TimeSpan from, TimeSpan until, EventKind[] kinds) => chronicle.Between(from, until)
        .Where(found => kinds.Contains(found.Kind)
            && (period.IsImplied || found.Time > period.From || (found.Time == period.From && !IsAfter(period.Start, found))));
}
