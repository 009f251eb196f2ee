using Microsoft.EntityFrameworkCore;
using Tenure;

sealed class Relay(ShopContext db) : ILeaderWork
{
    public async Task RunAsync(Leadership leadership, CancellationToken cancellationToken)
    {
        db.Entries.Add(new Entry { Text = $"relay {leadership.Token.Number}" });
        await db.SaveChangesAsync(cancellationToken);
        await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}

sealed class Report(ShopContext db) : IScheduledWork
{
    public Task RunAsync(Tick tick, Leadership leadership, CancellationToken cancellationToken) =>
        db.Database.ExecuteOnceAsync(
            tick, async token => await db.Entries.AddAsync(new Entry { Text = $"report {tick.Time:O}" }, token), cancellationToken);
}
