using System.Text;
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
    public async Task A_job_writes_through_a_fence()
    {
        _server = await RedisServer.StartAsync();
        ConnectionMultiplexer redis = await _server.ConnectAsync();
        builder.Services.AddSingleton<IConnectionMultiplexer>(_ => redis);
        builder.Configuration["Redis:ConnectionString"] = _server.Address;
        await new RedisFence(redis.GetDatabase(), "{report}:fence").ProvisionAsync("report");
        builder.Services.AddSingleton(new RedisFence(redis.GetDatabase(), "{report}:fence"));
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<RedisReport>("report", "@hourly", (job, token) => job.WriteAsync(token))
            .WithFence<RedisFence>("report");
        await StartAsync();

        await RunAsync("report");

        ((int)await redis.GetDatabase().StringGetAsync("{report}:total")).ShouldBe(42);
    }

    [SkippableFact]
    public async Task A_worker_without_a_database_sends_its_digest()
    {
        _server = await RedisServer.StartAsync();
        string[] args = ["--Logging:LogLevel:Default=Error", "--hostBuilder:reloadConfigOnChange=false"];
        var builder = Host.CreateApplicationBuilder(args);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes("""
            { "Redis": { "ConnectionString": "localhost:6379" } }
            """)));
        builder.Configuration["Redis:ConnectionString"] = _server.Address;
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<Digest>("digest", "@every 10s", (job, tick, _) => job.SendAsync(tick.Time));
        builder.Services.AddTenure("shop").AddFilter(async (run, next) =>
        {
            await next(run);
            await Outside.CallAsync("sent");
            run.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        });

        await RunWorkerAsync().WaitAsync(Eventually.Deadline);

        Outside.Calls.ShouldBe(["sent"]);

        async Task RunWorkerAsync()
        {
            await builder.Build().RunAsync();
        }
    }

    internal sealed class RedisReport(RedisFence fence)
    {
        public async Task WriteAsync(CancellationToken cancellationToken)
        {
            FencingToken token = Leadership.Current!.Token;
            await fence.StringSetAsync("{report}:total", 42, token, cancellationToken);
            await fence.KeyDeleteAsync("{report}:draft", token, cancellationToken);
            await fence.ScriptEvaluateAsync(
                "return redis.call('INCRBY', KEYS[1], ARGV[1])", ["{report}:runs"], [1], token, cancellationToken);
        }
    }

    internal sealed class Digest(ILogger<Digest> logger)
    {
        public Task SendAsync(DateTimeOffset time)
        {
            logger.LogInformation("Sending the digest of {Time}", time);
            return Task.CompletedTask;
        }
    }
}
