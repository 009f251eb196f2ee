using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Peers.Jobs;

namespace Tenure.Peers.Features;

/// <summary>Times work for each tenant on one replica, until the last row is committed.</summary>
internal static class TenantWork
{
    /// <summary>The time runs from the jobs' first tick, which also creates their leases and fences.</summary>
    public static async Task<Times> JobsAsync(Database database, int count, bool isAtomic)
    {
        string[] tenants = new Workload(count).Names();
        IHost plain = database.BuildPlain();
        double without = await Times.OfAsync(() => Shop.RunJobsAsync(plain.Services, tenants, DateTimeOffset.UtcNow));

        // Tenure must have stored all schedules by then. The expression names the minute, so that it has no second tick.
        DateTimeOffset due = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 3 + (count / 2000));
        Countdown runs = new(count);
        IHost host = database.BuildWithTenure(shop => TenureJobs.AddForTenants(
            shop, tenants, $"{due.Second} {due.Minute} * * * *", isAtomic,
            (job, tenant, tick, _) => runs.AfterAsync(job.SaveRowsAsync(tenant, tick.Time))));
        await host.StartAsync();
        JobSet jobs = host.Services.GetRequiredService<JobSet>();
        while ((await jobs.ListJobsAsync()).Count < count && DateTimeOffset.UtcNow < due) await Task.Delay(TimeSpan.FromMilliseconds(100));
        if (DateTimeOffset.UtcNow >= due) Console.Error.WriteLine("The jobs were not stored before their tick, so this run is too slow.");

        await database.WaitAsync(runs.Done);
        await database.ExpectRowsAsync(2 * count * Shop.RowsOfJob);
        return new(without, (DateTimeOffset.UtcNow - due).TotalMilliseconds);
    }

    /// <summary>The time runs from the start of the host. Without Tenure, all tenants start at once.</summary>
    public static async Task<Times> LoopsAsync(Database database, int count)
    {
        string[] tenants = new Workload(count).Names();
        IHost plain = database.BuildPlain();
        double without = await Times.OfAsync(async () =>
        {
            await plain.StartAsync();
            await Task.WhenAll(tenants.Select(tenant => Task.Run(() => Shop.RunJobAsync(plain.Services, tenant, DateTimeOffset.UtcNow))));
        });

        Countdown loops = new(count);
        IHost host = database.BuildWithTenure(shop => shop
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .RunForEachTenant<Shop>("imports", async (loop, tenant, token) =>
            {
                await loops.AfterAsync(loop.SaveRowsAsync(tenant, DateTimeOffset.UtcNow));
                await Task.Delay(Timeout.Infinite, token);
            }));
        double with = await Times.OfAsync(async () =>
        {
            await host.StartAsync();
            await database.WaitAsync(loops.Done);
        });
        await database.ExpectRowsAsync(2 * count * Shop.RowsOfJob);
        return new(without, with);
    }

    /// <summary>Polling the table all the time would compete with the work.</summary>
    private sealed class Countdown(int count)
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _left = count;

        public Task Done => _done.Task;

        public async Task AfterAsync(Task write)
        {
            await write;
            if (Interlocked.Decrement(ref _left) == 0) _done.SetResult();
        }
    }
}
