namespace Tenure.Dashboard;

/// <summary>The tenants of one job that match the search and the filter, with the rows of the first few.</summary>
/// <param name="Total">Also counts those that do not match.</param>
internal sealed record TenantSummary(
    int Total,
    int Found,
    int Problems,
    int Running,
    int Paused,
    int Unread,
    long FailedTicks,
    int Retrying,
    DateTimeOffset? LastStart,
    IReadOnlyList<JobRow> Rows);
