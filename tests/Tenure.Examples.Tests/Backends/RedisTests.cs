using Tenure.Redis.Tests;

namespace Tenure.Examples.Tests;

[Trait("Category", "All")]
public sealed class RedisTests : ExampleHost
{
    private RedisServer? _server;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
    }

    [SkippableFact]
    public async Task Redis_holds_the_elections()
    {
        _server = await RedisServer.StartAsync();
        AddShopContext();
        AddSettings("""
            {
              "Redis": {
                "ConnectionString": "sentinel-1,sentinel-2,sentinel-3,serviceName=main",
                "KeyPrefix": "shop:",
                "PollInterval": "2s"
              }
            }
            """);
        builder.Configuration["Redis:ConnectionString"] = _server.Address;
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<Cleanup>("cleanup", "@hourly", (job, token) => job.RunAsync(token));
        await StartAsync();

        await RunAsync("cleanup");

        (await _server.CliAsync("keys", "*")).ShouldContain("shop:");
    }

    [SkippableFact]
    public async Task The_leader_writes_through_a_fence()
    {
        _server = await RedisServer.StartAsync();
        ConnectionMultiplexer redis = await _server.ConnectAsync();
        builder.Services.AddSingleton<IConnectionMultiplexer>(_ => redis);
        await new RedisFence(redis.GetDatabase(), "{report}:fence").ProvisionAsync("report");
        builder.Services.AddSingleton(new RedisFence(redis.GetDatabase(), "{report}:fence"));
        builder.Services.AddLeaderElection("report")
            .UseRedis()
            .WithFence<RedisFence>()
            .RunWhileLeader<Report>();
        await StartAsync();

        await Eventually.IsTrueAsync("it has run", async _ => await redis.GetDatabase().StringGetAsync("{report}:runs") == 1);
    }

    internal sealed class Report(RedisFence fence) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            await fence.StringSetAsync("{report}:total", 42, leadership.Token, lost);
            await fence.KeyDeleteAsync("{report}:draft", leadership.Token, lost);
            await fence.ScriptEvaluateAsync(
                "return redis.call('INCRBY', KEYS[1], ARGV[1])", ["{report}:runs"], [1], leadership.Token, lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }
}
