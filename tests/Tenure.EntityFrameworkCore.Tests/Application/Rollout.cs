namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>One service before and after its move to <c>AddTenure</c>: a job set with steps, and an election with a step.</summary>
internal sealed class Rollout(NewDatabase database)
{
    private readonly Lock _gate = new();
    private int _leaders;

    public int MostLeaders { get; private set; }

    public void AddReleased(IServiceCollection services, string replica)
    {
        LeaderElectionBuilder jobs = database.UseReleasedBackend(services.AddJobs("shop")).FenceDbContext<Shop>()
            .RunAtStartup<Shop>("index", (shop, _) => shop.AddOrderAsync($"index by {replica}"), version: "1")
            .ExecuteOnceAtStartup<Shop>("seed", "1", (shop, _) => shop.AddOrderAsync($"seed by {replica}"))
            .Add("billing", "@every 1s", BillOnceAsync, EachTick);
        // AddTenure runs this one first.
        if (replica == "back") jobs.ExecuteOnceAtStartup<Shop>("new", "1", (shop, _) => shop.AddOrderAsync($"new seed by {replica}"));
        database.UseReleasedBackend(services.AddLeaderElection("relay")).FenceDbContext<Shop>()
            .ExecuteOnceAtStartup<Shop>("seed", "1", (shop, _) => shop.AddOrderAsync($"relay seed by {replica}"))
            .RunWhileLeader((scope, _, lost) => LeadAsync(scope.GetRequiredService<Shop>(), replica, lost));

        Task BillOnceAsync(IServiceProvider scope, Tick tick, Leadership leadership, CancellationToken lost)
        {
            Shop shop = scope.GetRequiredService<Shop>();
            return shop.Database.ExecuteOnceAsync(tick, _ => BillAsync(shop, tick, replica), lost);
        }
    }

    public void AddTenure(IServiceCollection services, string replica)
    {
        services.AddTenure<Shop>("shop")
            .RunAtStartup<Clerk>("index", (clerk, _) => clerk.WriteAsync($"index by {replica}"), step => step.Version = "1")
            .SeedAtStartup<Clerk>("seed", "1", (clerk, _) => clerk.WriteAsync($"seed by {replica}"))
            .SeedAtStartup<Clerk>("new", "1", (clerk, _) => clerk.WriteAsync($"new seed by {replica}"))
            .AddAtomicJob<Shop>("billing", "@every 1s", (shop, tick, _) => BillAsync(shop, tick, replica), EachTick);
        services.AddTenure<Shop>("relay")
            .SeedAtStartup<Clerk>("seed", "1", (clerk, _) => clerk.WriteAsync($"relay seed by {replica}"))
            .RunWhileLeader<Shop>("relay", (shop, lost) => LeadAsync(shop, replica, lost));
    }

    public Task WaitForAllWorkOfAsync(string replica) => Eventually.IsTrueAsync($"'{replica}' leads and bills", async _ =>
        await database.ReadAsync() is var rows && rows.Contains($"lead by {replica}")
        && rows.Any(row => row.StartsWith("tick", StringComparison.Ordinal) && row.EndsWith(replica, StringComparison.Ordinal)));

    public async Task ReplaceAsync(Replica former, string by)
    {
        int before = (await database.ReadAsync()).Length;
        await Eventually.IsTrueAsync("both have competed for a tick", async _ => (await database.ReadAsync()).Length > before);
        await former.DisposeAsync();
        await WaitForAllWorkOfAsync(by);
    }

    private static void EachTick(ScheduleOptions job) => (job.Missed, job.Attempts) = (MissedTicks.All, 3);

    private static Task<int> BillAsync(Shop shop, Tick tick, string replica) =>
        shop.AddOrderAsync($"tick {tick.Time.ToUnixTimeSeconds()} by {replica}");

    private async Task LeadAsync(Shop shop, string replica, CancellationToken lost)
    {
        lock (_gate) MostLeaders = Math.Max(MostLeaders, ++_leaders);
        try
        {
            await shop.AddOrderAsync($"lead by {replica}");
            await Task.Delay(Timeout.Infinite, lost);
        }
        finally
        {
            lock (_gate) _leaders--;
        }
    }
}
