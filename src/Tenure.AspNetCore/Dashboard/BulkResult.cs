using Tenure.Jobs;

namespace Tenure.AspNetCore;

/// <summary>A <see cref="TickActionResult"/> or a count, with what its confirmation needs.</summary>
internal sealed record BulkResult(
    long Ticks, int Jobs, long TicksInDoubt, long FailedUntil, int OmittedJobs, IReadOnlyList<TickOmission> Omissions)
{
    public static BulkResult Of(BulkAction bulk)
    {
        (long ticks, int jobs, long inDoubt, IReadOnlyList<TickOmission> omissions) = bulk.Result;
        return new(ticks, jobs, inDoubt, bulk.Confirmed ?? bulk.SeenUntil, bulk.OmittedJobs, omissions);
    }
}
