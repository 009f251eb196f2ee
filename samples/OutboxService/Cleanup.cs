using Microsoft.EntityFrameworkCore;
using Tenure;

/// <summary>Deletes messages a week after their delivery. Until then, a destination that loses them gets them again.</summary>
sealed class Cleanup(ShopContext shop) : ILeaderWork
{
    public async Task RunAsync(Leadership leadership, CancellationToken lost)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMinutes(1));
        do
        {
            // This row stays, so the outbox never loses its highest number.
            long kept = await shop.Outbox.Where(row => row.ConfirmedAt < DateTime.UtcNow.AddDays(-7))
                .OrderByDescending(row => row.ConfirmedAt).Select(row => row.Number).FirstOrDefaultAsync(lost) ?? 0;
            var expired = shop.Outbox.Where(row => row.Number < kept).OrderBy(row => row.Number);
            while (await expired.AnyAsync(lost)) await expired.Take(10_000).ExecuteDeleteAsync(lost);
        }
        while (await timer.WaitForNextTickAsync(lost));
    }
}
