using Tenure.Store;

namespace Tenure.Node.Snapshots;

/// <summary>
/// Chooses the revision at which a restored cluster begins. A backup does not know how many fencing tokens were given after
/// it, nor how often it was restored before. So the revision follows the date, faster than a cluster writes (ADR 20).
/// </summary>
internal static class RevisionClock
{
    private const long RevisionsInSecond = 100_000;

    /// <summary>How far the revisions rise on a machine that does not know the date.</summary>
    private const long MinRise = 10_000_000_000_000;

    private static readonly DateTimeOffset Beginning = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Whether a store was restored or forced to be a new cluster. Writes alone would take years to get so far.</summary>
    public static bool IsRecovered(StoreRoot store) => store.Alarms.AwaitsRise || store.Revision.Value >= MinRise;

    public static Revision After(Revision restored, DateTimeOffset now)
    {
        long byDate = Math.Max((long)((now - Beginning).TotalSeconds * RevisionsInSecond), MinRise);
        // A cluster is ahead of the date if somebody has raised its revisions by hand.
        return new Revision(byDate > restored.Value ? byDate : restored.Value + byDate);
    }
}
