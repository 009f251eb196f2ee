using Microsoft.EntityFrameworkCore;
using Tenure;

namespace TenureWorker;

/// <summary>The job. One process runs it for each tick of the schedule.</summary>
internal sealed class Work(ReportContext context, ILogger<Work> logger) : IScheduledWork
{
    public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost)
    {
        // This commits once for each tick, and is refused if another process leads by now.
        await context.Database.ExecuteOnceAsync(tick, async cancellationToken =>
        {
            context.Reports.Add(new ReportRow { Text = $"the report of {tick.Time:u}, written by {leadership.Token.Holder}" });
            await context.SaveChangesAsync(cancellationToken);
        }, lost);
        logger.LogInformation("Reports so far: {Count}", await context.Reports.CountAsync(lost));
    }
}
