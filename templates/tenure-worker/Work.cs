using Microsoft.EntityFrameworkCore;

namespace TenureWorker;

/// <summary>The job. All that it writes commits together, once for each night.</summary>
internal sealed class Work(ReportContext context, ILogger<Work> logger)
{
    public async Task RunAsync(DateTimeOffset night, CancellationToken cancellationToken)
    {
        context.Reports.Add(new ReportRow { Text = $"the report of {night:u}" });
        await context.SaveChangesAsync(cancellationToken);
        logger.LogInformation("Reports so far: {Count}", await context.Reports.CountAsync(cancellationToken));
    }
}
