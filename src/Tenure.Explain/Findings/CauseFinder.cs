using Tenure.Explain.Events;
using Tenure.Explain.Logs;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Findings;

/// <summary>
/// Finds out why a leadership ended. Each cause needs lines that show it, and that it preceded the end. None is a default.
/// A full disk also makes a process slow, and a stopped one also refuses connections, so the order of the rules matters.
/// </summary>
internal static class CauseFinder
{
    /// <summary>No usual timeout is shorter, and disks and garbage collectors cause shorter stalls all the time.</summary>
    private static readonly TimeSpan ShortestStall = TimeSpan.FromMilliseconds(500);

    /// <summary>Elasticsearch waits so long for each check of its master, and logs far shorter pauses.</summary>
    private static readonly TimeSpan NodeCheck = TimeSpan.FromSeconds(10);

    /// <summary>A disk that is slow logs only its slowest writes, so the last of them may be this much older than the end.</summary>
    private static readonly TimeSpan SlowDiskSlack = TimeSpan.FromSeconds(10);

    private static readonly Func<Scene, Verdict?>[] Rules =
        [FullDisk, Removal, Handover, ClockJump, SlowDisk, Pause, LateHeartbeat, Silence, Crash, Partitions.Find];

    public static Verdict Find(Scene scene)
    {
        Verdict? verdict = scene.Period.IsNamed ? Rules.Select(rule => rule(scene)).FirstOrDefault(found => found is not null) : null;
        return verdict ?? Symptoms.Describe(scene);
    }

    /// <summary>Returns null without proof. A cause is proven only if a known sentence states it.</summary>
    public static Verdict? Verdict(Cause cause, string sentence, IEnumerable<LogEvent> proof, Func<LogEvent, bool>? states = null)
    {
        LogEvent[] lines = [.. proof.Distinct()];
        bool isProven = states is not null && lines.Any(found => !found.IsPlain && states(found));
        return lines.Length > 0 ? new Verdict(cause, isProven ? Certainty.Proven : Certainty.Likely, sentence, lines) : null;
    }

    /// <summary>Java writes the error below the line that reports the exit. A leader that ran on may have survived the error.</summary>
    private static Verdict? FullDisk(Scene scene) => Verdict(
        Cause.FullDisk,
        $"{scene.Who} reported a full disk",
        scene.Own(DiskFull).Where(found => found.Time <= scene.Onset.Time + Scene.Unsharp && !IsAfterNotice(scene, found)
            && (!found.IsPlain || scene.Period.Start.IsPlain)),
        found => scene.IsCluster && scene.Notice is null && !scene.WentOn(found));

    /// <summary>The leader notices a deleted entry late. But an entry also disappears when its lease expires.</summary>
    private static Verdict? Removal(Scene scene)
    {
        LogEvent[] signs =
        [
            .. scene.Before(Scene.Recently, Removed)
                .Concat(scene.Own(Removed).Where(found => !scene.IsCluster && !IsAfterNotice(scene, found)))
                .Where(found => found.Who == scene.Who && scene.Concerns(found)),
        ];
        bool mayHaveExpired = signs.All(sign => sign.IsPlain);
        if (mayHaveExpired && (Pause(scene) is not null || scene.Failures().Any(found => found.Kind == RenewalFailed))) return null;
        return Verdict(Cause.Removed, $"somebody removed {scene.Who}, its entry or its lease", signs, _ => !mayHaveExpired);
    }

    /// <summary>Programs also shut down in order because they have lost the leadership. So the stop has to come first.</summary>
    private static Verdict? Handover(Scene scene)
    {
        bool hasFailed = scene.Before(Scene.Recently, RenewalFailed, QuorumLost, Crashed, ClockOff)
            .Any(found => found.Speaker == scene.Who && found.Error != ErrorKind.Cancelled && found.Other is null);
        bool failsAnyway = scene.Failures().Any(found => found.Error != ErrorKind.Cancelled);
        // A leader also resigns because its lease is about to expire.
        bool isClean = scene.IsCluster || (!scene.Own(ReleaseFailed).Any() && !scene.Failures().Any(found =>
            found.Error != ErrorKind.Cancelled && found.Until >= scene.Onset.Time - Scene.NoticeTime && !TokenClock.Made(found.Time)));
        LogEvent[] signs =
        [
            .. scene.Before(Scene.LongestLease, Resigned, Stopping).Where(found => found.Who == scene.Who && (found.Kind == Resigned
                ? isClean && scene.Period.Ends.Contains(found) && !(found.IsPlain && hasFailed)
                : !hasFailed && !failsAnyway && Scene.IsOfProcess(found, scene.Period))),
            .. scene.Before(Scene.Recently, Invited).Where(found => found.Speaker == scene.Period.Next?.Who
                && (found.Number is null || found.Number == scene.Period.Next?.Number)),
        ];
        if (signs.Length == 0) return null;
        LogEvent[] proof = [.. signs, .. scene.Period.Ends.Where(end => isClean && end.Kind == Resigned).Take(3)];
        if (scene.IsCluster && scene.Period is { Next: null, Ends: [{ Statement: { } begun }, ..] ends }
            && ends.TrueForAll(end => end is { Kind: Resigned, Statement: not null }))
            return Verdict(Cause.Handover, $"{scene.Who} {begun}, and these logs do not show the result", proof);
        return proof.All(found => found.Kind == Stopping)
            ? Verdict(Cause.Handover, $"{scene.Who} was shut down, and no recognized failure precedes that", proof)
            : Verdict(Cause.Handover, $"{scene.Who} released the leadership cleanly", proof, found => found.Kind != Stopping);
    }

    private static Verdict? ClockJump(Scene scene) => Verdict(Cause.ClockJump, $"the clock of {scene.Who} jumped", scene.Jumps());

    /// <summary>
    /// A process that is paused during a write reports one slow write, too. So one write counts only if no pause is reported, and
    /// if it was under way at the end or the process ran. The holder of a lease depends on the disk of the service.
    /// </summary>
    private static Verdict? SlowDisk(Scene scene)
    {
        bool hasWaited = scene.Failures().Any(found => found.Error is ErrorKind.TimedOut or ErrorKind.SlowStorage);
        IEnumerable<LogEvent> reports = scene.IsCluster ? scene.Stalls(SlowDiskSlack, DiskSlow)
            : hasWaited ? scene.Before(Scene.Recently, DiskSlow).Union(scene.During(DiskSlow))
            : [];
        LogEvent[] slow = [.. reports.Where(found => found.Duration > ShortestStall)];
        if (slow.Length == 0) return null;
        string sentence = $"the disk of {slow[0].Speaker} took up to {Words.Of(slow.Max(found => found.Duration)!.Value)} for one write";
        if (slow is [{ Count: 1 } one])
        {
            LogEvent[] late =
                [.. scene.Stalls(Scene.Unsharp, Late, HeartbeatLate, PauseEnded).Where(late => late.Time - late.Duration <= one.Time)];
            bool hasRun = scene.NoticedInTime && (late.Length == 0 || scene.Takeover is not null);
            if (late.Any(found => found.Kind != HeartbeatLate) || !(hasRun || scene.During(DiskSlow).Contains(one))) return null;
            if (!hasRun) sentence += ", unless the whole process was paused during that write";
        }

        return Verdict(Cause.SlowDisk, sentence, [.. slow, .. scene.Failures()]);
    }

    private static Verdict? Pause(Scene scene)
    {
        TimeSpan shortest = scene.Period.Election.StartsWith(Clusters.Elasticsearch, StringComparison.Ordinal) ? NodeCheck : ShortestStall;
        LogEvent[] ends = [.. scene.Stalls(Scene.Unsharp, PauseEnded, Late).Where(found => found.Duration >= shortest
            && !scene.Failures().Any(failure => failure.Time < found.Time - found.Duration - Scene.Unsharp))];
        // A pause that began last, and of which no end says that it was short or over in time.
        LogEvent? began = scene.Before(Scene.LongestLease, PauseBegan, PauseEnded).LastOrDefault(found => found.Speaker == scene.Who);
        bool isOpen = began?.Kind == PauseBegan && (ends.Length > 0 || scene.Own(PauseEnded).All(end => end.Duration is null));
        return Verdict(
            Cause.Pause,
            ends.Max(found => found.Duration) is { } length ? $"{scene.Who} was paused for {Words.Of(length)}" : $"{scene.Who} was paused",
            [.. isOpen ? [began!] : Array.Empty<LogEvent>(), .. ends],
            found => found.Time > scene.Takeover?.Time && found.Duration is not null);
    }

    /// <summary>A slow disk delays heartbeats, too. But then the process goes on logging, and reports the slow write.</summary>
    private static Verdict? LateHeartbeat(Scene scene)
    {
        LogEvent[] late = [.. scene.Stalls(Scene.Unsharp, HeartbeatLate).Where(found => found.Duration > Scene.NoticeTime
            && scene.WasSilent(found.Time - found.Duration.Value + Scene.Unsharp, found.Time - Scene.Unsharp))];
        return late.Length > 0 && !scene.Own(DiskSlow).Any()
            ? Verdict(Cause.Pause, $"{scene.Who} logged nothing and sent no heartbeat for {Words.Of(late[0].Duration!.Value)}", late)
            : null;
    }

    /// <summary>A leader that runs notices its loss about when its successor begins.</summary>
    private static Verdict? Silence(Scene scene)
    {
        if (scene.Takeover is not { } takeover || scene.Notice is not { IsPlain: false } notice || scene.NoticedInTime
            || !Clusters.StepsDownInTime(scene.Period.Election) || scene.Own(DiskSlow).Any()
            || !scene.WasSilent(takeover.Time + Scene.Unsharp, takeover.Time + Scene.NoticeTime)
            || !scene.WasSilent(takeover.Time + Scene.Unsharp, notice.Time - Scene.NoticeTime)) return null;
        return Verdict(
            Cause.Pause,
            $"{scene.Who} logged nothing until {Words.Of(notice.Time - takeover.Time)} after its successor began, "
            + "so it was paused, unless the clocks differ by that much",
            [notice, takeover]);
    }

    private static Verdict? Crash(Scene scene)
    {
        LogEvent[] errors = [.. scene.Before(Scene.LongestLease, Crashed).Where(found => found.Speaker == scene.Who
            && Scene.IsOfProcess(found, scene.Period) && !(found.IsPlain && (scene.Notice is not null || scene.WentOn(found))))];
        if (scene.Failures().Any() || (errors.Length == 0 && scene.Notice is not null)) return null;
        LogEvent[] refused = [.. scene.Around(Scene.Recently, PeerRefused).Where(found => found.Other == scene.Who)];
        // After a handover, the connections close only when the successor already leads.
        LogEvent[] closed = [.. scene.Before(Scene.Recently, PeerClosed, PeerRefused, NoLeader)
            .Where(found => found.Kind == NoLeader ? found.Error == ErrorKind.Unavailable : found.Other == scene.Who)
            .Where(found => found.Time <= scene.EndedAt && !scene.WentOn(found) && !IsRepaired(scene, found))];
        bool wasClosedByLeader = !Clusters.StopsSilently(scene.Period.Election)
            && closed.Any(found => found.Kind == PeerRefused || found.Error == ErrorKind.Unavailable);
        LogEvent[] restart = scene.Restart is { } again && (again.Time - scene.EndedAt).Duration() < Scene.LongestLease
            ? [.. scene.Around(Scene.LongestLease, Started)
                .Where(found => found.Speaker == scene.Who && (found.Time - again.Time).Duration() < Scene.NoticeTime)]
            : [];
        // A restart shows that the process ended. Without its earlier lines, it may have ended in order.
        bool endedSilently = restart.Length > 0 && scene.Takeover is not null && scene.Period.Start.Speaker == scene.Who;
        return errors.Length > 0 || endedSilently || (wasClosedByLeader && refused.Length + restart.Length > 0)
            ? Verdict(
                Cause.Crash,
                $"the process {scene.Who} exited without handing over",
                [.. errors, .. closed, .. refused, .. restart],
                found => found.Kind == Crashed)
            : null;
    }

    /// <summary>Whether the connection was open again before the end, or its writer itself restarted.</summary>
    private static bool IsRepaired(Scene scene, LogEvent closed) => scene.Before(Scene.Recently, PeerBack, Started, Stopping).Any(found =>
        found.Speaker == closed.Speaker && (found.Kind != PeerBack || found.Other == scene.Who) && found.Time > closed.Time);

    private static bool IsAfterNotice(Scene scene, LogEvent found) => scene.Notice is { } notice && Scene.IsAfter(found, notice);
}
