using Microsoft.EntityFrameworkCore;

namespace Tenure.Drills.Tests;

/// <summary>The shop's jobs. Each tick that commits adds one row to the table <c>effect</c>.</summary>
internal static class Jobs
{
    /// <summary>The bills of the tenant with this name fail, with <see cref="Customer"/> in the message.</summary>
    public const string FailingTenant = "declined";

    public const string Customer = "Jane Doe";

    public static async Task<Dictionary<string, Schedule>> ReadSchedulesAsync(Shop shop, CancellationToken cancellationToken)
    {
        List<string> rows = await shop.Database.SqlQuery<string>($"SELECT name || '|' || cron FROM tenant").ToListAsync(cancellationToken);
        return rows.Select(row => row.Split('|')).ToDictionary(row => row[0], row => new Schedule(row[1]));
    }

    public static Task BillAsync(Shop shop, string tenant, Tick tick, CancellationToken lost) => tenant == FailingTenant
        ? throw new InvalidOperationException($"The card of {Customer} was declined.")
        : shop.Database.ExecuteSqlAsync(Effect(tick), lost);

    public static async Task CleanUpAsync(Shop shop, Tick tick, CancellationToken lost)
    {
        await shop.Database.ExecuteSqlAsync($"DELETE FROM cart WHERE updated < {tick.Time.AddDays(-30)}", lost);
        await shop.Database.ExecuteSqlAsync(Effect(tick), lost);
    }

    private static FormattableString Effect(Tick tick) =>
        $"INSERT INTO effect VALUES ({tick.Job}, {tick.Time}, {Leadership.Current!.Token.Holder})";
}
