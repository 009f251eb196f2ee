namespace Tenure.Protocols.Schedules;

/// <summary>What a visit has found, and so where its job waits next in the <see cref="JobQueue"/>.</summary>
internal abstract record VisitResult
{
    /// <summary>Nothing is to be done until this instant; with null, until the record changes.</summary>
    /// <param name="WakeAt">The instant.</param>
    /// <param name="HasLed">Whether this replica has had its turn in the visit.</param>
    public sealed record Sleeps(long? WakeAt, bool HasLed = false) : VisitResult;

    /// <summary>
    /// A read at this instant, which needs no slot, decides what follows. It reports or restores a schedule that another has
    /// replaced, or finds that a retry which is held back would soon be missed.
    /// </summary>
    public sealed record Observes(long ReadAt) : VisitResult;

    /// <summary>The job is late, and has not had its turn. It keeps an earlier place, however often it is read.</summary>
    /// <param name="WakeAt">Its place.</param>
    /// <param name="FollowsCrash">Whether its last run has lost its replica. The job is then first in line.</param>
    public sealed record WaitsForSlot(long WakeAt, bool FollowsCrash = false) : VisitResult;

    /// <summary>The job is due, but <see cref="CrashRetries"/> holds its retry back. Afterwards it is first in line.</summary>
    public sealed record WaitsForRetries(long WakeAt) : VisitResult;

    /// <summary>A request or the turn has failed.</summary>
    public sealed record Failed : VisitResult;

    /// <summary>The visit could not finish, so the record must be read again.</summary>
    public sealed record Unfinished : VisitResult;

    /// <summary>The job has left its source, and nothing remains to be stored.</summary>
    public sealed record Left : VisitResult;
}
