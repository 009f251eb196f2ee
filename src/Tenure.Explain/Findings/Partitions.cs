using Tenure.Explain.Events;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Findings;

/// <summary>
/// Finds the evidence of a partition. A timeout alone is none, because a slow service or a slow process causes it, too.
/// The network has to report the failure, or both sides have to be shown running.
/// </summary>
internal static class Partitions
{
    /// <summary>A connection's timeout is reported up to this long after its last byte.</summary>
    private static readonly TimeSpan ConnectionTimeout = TimeSpan.FromSeconds(10);

    public static Verdict? Find(Scene scene)
    {
        if (!scene.NoticedInTime) return null;
        LogEvent[] unreachable = [.. scene.Before(Scene.Recently, PeerSilent, PeerClosed).Where(found => found.Speaker == scene.Who)
            .Concat(scene.Failures()).Where(found => found.Error == ErrorKind.Unreachable)];
        bool isSlow = scene.Around(Scene.Recently, DiskSlow, HeartbeatLate, Late, PauseEnded, RequestSlow)
            .Any(found => (found.Speaker == scene.Who || !scene.IsCluster) && found.Duration >= Scene.Unsharp / 2);
        if (scene.IsCluster) return isSlow ? null : InCluster(scene, unreachable);
        // Whoever refuses a connection or returns an error can be reached.
        bool wasReached = scene.Failures().Any(found => found.Error is ErrorKind.Refused or ErrorKind.SlowStorage or ErrorKind.Forbidden);
        Verdict? verdict = unreachable.Length > 0 && !wasReached
            ? Partition($"{scene.Who} ran, but had no route to the backend", [.. unreachable, .. scene.Failures()])
            : isSlow ? null : FromService(scene);
        return verdict is null ? null : verdict with { Error = scene.Failures().Max(found => found.Error) };
    }

    /// <summary>The leader's requests timed out while those of its successor did not.</summary>
    private static Verdict? FromService(Scene scene)
    {
        LogEvent[] failures = [.. scene.Failures()];
        if (scene.Takeover is not { Kind: Led } takeover || !failures.Any(found => found.Kind == RenewalFailed)
            || failures.Any(found => found.Error is not (ErrorKind.TimedOut or ErrorKind.None))
            || scene.Around(Scene.Recently, RenewalFailed).Any(found => found.Speaker != scene.Who)) return null;
        bool wasServed = (failures[0].Time < takeover.Time && scene.Own(RenewalFailed).Any(found => found.Until >= takeover.Time))
            || (scene.PulseOf(takeover.Speaker)?.First < failures[0].Time && takeover.Time - failures[^1].Until < Scene.Recently);
        return wasServed && failures.Any(found => found.Error == ErrorKind.TimedOut)
            ? Partition(
                $"{scene.Who} ran, but its requests timed out while the backend responded to {takeover.Who}", [.. failures, takeover])
            : null;
    }

    private static Verdict? InCluster(Scene scene, LogEvent[] unreachable)
    {
        if (scene.Notice is not { } notice) return null;
        LogEvent[] timeouts = [.. scene.Own(PeerSilent).Where(found => found.Time <= notice.Time + ConnectionTimeout)];
        LogEvent[] mutual = [.. scene.Before(Scene.Recently, PeerSilent).Where(found => found.Other == scene.Who
            && timeouts.Any(own => own.Other == found.Speaker && !Scene.IsAfter(own, notice)))];
        string others = $"{scene.Who} ran, but could not reach a majority of the others";
        if (notice.Kind == QuorumLost && unreachable.Length > 0) return Partition(others, [.. unreachable, notice]);
        if (IsLeftBehind(scene, notice)) return Partition(others, [notice, .. timeouts, scene.Takeover!]);
        if (mutual.Length > 0)
        {
            string peer = mutual[0].Speaker!;
            return Partition(
                $"{scene.Who} and {peer} both ran, but their connections to each other timed out",
                [.. timeouts.Where(own => own.Other == peer), .. mutual, notice]);
        }

        // A process that wakes up reports all timeouts at once. One that is cut off goes on reporting them.
        bool keptFailing = timeouts.Any(found => found.Until - notice.Time > Scene.NoticeTime && !HasRejoined(scene, notice, found.Until));
        bool arePeersDown = scene.Around(Scene.Recently, PeerRefused).Any(found => found.Speaker == scene.Who);
        return notice.Kind == QuorumLost && keptFailing && !arePeersDown ? Partition(others, [notice, .. timeouts]) : null;
    }

    /// <summary>The others elected a successor when the leader stepped down, and it ran on without learning of that.</summary>
    private static bool IsLeftBehind(Scene scene, LogEvent notice) => scene.Takeover is { } takeover
        && (takeover.Time - notice.Time).Duration() < ConnectionTimeout && scene.Restart is null
        && scene.Own(Campaigned).Any(found => Scene.IsAfter(found, notice))
        && scene.PulseOf(scene.Who)?.Last > takeover.Time + Scene.NoticeTime
        && !HasRejoined(scene, notice, takeover.Time + Scene.NoticeTime);

    private static bool HasRejoined(Scene scene, LogEvent notice, TimeSpan until) =>
        scene.Own(Seen, Led).Any(found => !Scene.IsAfter(notice, found) && found.Time <= until);

    private static Verdict? Partition(string sentence, IEnumerable<LogEvent> proof) =>
        CauseFinder.Verdict(Cause.Partition, sentence, proof);
}
