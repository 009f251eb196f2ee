using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A leadership has its services before any code of the application can get it.</summary>
public sealed class WayIntoARunTests(OnSqlite server) : IClassFixture<OnSqlite>
{
    /// <summary>The raise precedes the first request that a tenant's owner admits.</summary>
    [Fact]
    public async Task A_tenants_leadership_has_its_services_before_its_work_starts()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        ObservingFence fence = new("imports");

        await using Replica replica = await database.StartAsync(services => services.AddTenure<Shop>("shop").MigrateAtStartup()
            .UseTenants<Idle>((_, _) => Task.FromResult<string[]>(["north"]))
            .RunForEachTenant<Idle>("imports", (_, _, _) => Task.CompletedTask, group => group.SettleTime = TimeSpan.Zero)
            .WithFence("imports", _ => fence));

        await Eventually.IsTrueAsync("the raise", () => !fence.HadServices.IsEmpty);
        fence.HadServices.ShouldAllBe(each => each);
    }

    [Fact]
    public async Task The_connection_of_the_applications_own_campaign_is_fenced()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await database.StartAsync(services => services.AddTenure<Shop>("shop").MigrateAtStartup());
        await using AsyncServiceScope request = replica.Services.CreateAsyncScope();
        await using DbConnection successor = request.ServiceProvider.GetRequiredService<DbConnection>();
        await successor.OpenAsync();

        await using Leadership leadership = await replica.Services.GetRequiredKeyedService<ILeaderElection>("shop").CampaignAsync();
        await new SqlFence("shop").RaiseAsync(successor, FencingToken.Create("shop", leadership.Token.Number + 1, "next"));

        await Should.ThrowAsync<FenceRefusedException>(
            () => request.ServiceProvider.GetRequiredService<DbConnection>().ExecuteAsync("CREATE TABLE stale (id int)"));
    }

    private sealed class ObservingFence(string group) : IGroupFence
    {
        public ConcurrentQueue<bool> HadServices { get; } = [];

        public string Group => group;

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => RaiseAsync([token], cancellationToken);

        public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
            IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default)
        {
            foreach (FencingToken token in tokens) HadServices.Enqueue(WorkServices.Of(token) is not null);
            return Task.FromResult<IReadOnlyList<FenceRefusedException>>([]);
        }

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) => GetPartitionStatusAsync("", default);

        public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default) =>
            Task.FromResult(new FenceStatus(group, Highest: null));
    }
}
