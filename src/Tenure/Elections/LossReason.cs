namespace Tenure;

/// <summary>Why a leadership ended.</summary>
public enum LossReason
{
    /// <summary>This process resigned.</summary>
    Resigned = 1,

    /// <summary>
    /// No renewal was confirmed in time, because the backend could not be reached or did not respond.
    /// With a backend that needs the thread pool, the cause can also be a starved pool, which the log then reports.
    /// </summary>
    DeadlinePassed,

    /// <summary>The backend no longer has the lease: it was revoked or has expired there.</summary>
    LeaseGone,

    /// <summary>Somebody else removed this candidate's entry from the backend.</summary>
    Removed,

    /// <summary>
    /// This process sent no renewal in time. The process or its machine was paused for longer than a renewal interval,
    /// or its clock jumped ahead.
    /// </summary>
    Paused,

    /// <summary>
    /// The backend refuses to say whether this candidate still leads, and a retry cannot help. For
    /// example, a permission was withdrawn, or the entry is no longer valid. The log gives the reason.
    /// </summary>
    Refused,

    /// <summary>
    /// This candidate steps down on request, or hands over to one that waits: see <see cref="ILeaderStatus.StepDownAsync"/> and
    /// <see cref="LeaderElectionOptions.Preference"/>. The lease is renewed until you dispose of the leadership, up to
    /// the drain timeout.
    /// </summary>
    HandedOver,

    /// <summary>The work reported no progress in time: see <see cref="Leadership.StartWatchdog"/>.</summary>
    Stalled,
}

/// <summary>What a reason means for the lease and for other candidates.</summary>
internal static class LossReasonExtensions
{
    /// <summary>Whether another candidate could lead before this one learned of its loss.</summary>
    public static bool IsTakenAway(this LossReason? reason) => reason is LossReason.LeaseGone or LossReason.Removed;

    /// <summary>Whether the candidate gives the lease back itself. Then the lease lasts until the work has ended.</summary>
    public static bool IsGivenBack(this LossReason reason) => reason is LossReason.Resigned or LossReason.HandedOver;
}
