using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Manual.Tests.Work;
using Tenure.Redis.Tests;

namespace Tenure.Manual.Tests.Fences;

/// <summary>Runs the jobs of docs/fences/other.md unchanged.</summary>
public sealed class OtherFencesPageTests
{
    [Fact]
    public async Task A_job_writes_files_unless_it_is_a_former_leader()
    {
        // The example's path is relative to the working directory of the process.
        if (Directory.Exists("reports")) Directory.Delete("reports", recursive: true);
        await FencedDirectory.ProvisionAsync("reports", "nightly-report", new() { OnlyThisMachine = true });
        using ShopDatabase shop = new();
        WebApplicationBuilder builder = shop.NewReplica();
        builder.Services.AddWorkTester();
        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<FileReport>("nightly-report", "30 2 * * *", (job, token) => job.WriteAsync(token))
            .WithFence<FencedDirectory>("nightly-report");
        await using WebApplication app = builder.Build();
        WorkTester tester = app.Services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("nightly-report");
        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(tester.RunJobAsync("nightly-report"));

        (await File.ReadAllTextAsync("reports/result.csv")).ShouldBe("day,total\n");
        (await File.ReadAllTextAsync("reports/log")).ShouldBe("done\n");
    }

    [SkippableFact]
    public async Task A_job_without_a_database_writes_to_Redis_through_its_fence()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using ConnectionMultiplexer redis = await server.ConnectAsync();
        await new RedisFence(redis.GetDatabase(), "{report}:fence").ProvisionAsync("report");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Redis:ConnectionString"] = server.Address;
        builder.Configuration["Redis:WaitIfMissing"] = "false";
        builder.Services.AddSingleton(new RedisFence(redis.GetDatabase(), "{report}:fence"));
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<RedisReport>("report", "@hourly", (job, token) => job.WriteAsync(token))
            .WithFence<RedisFence>("report");
        using IHost host = builder.Build();
        await host.StartAsync();

        await host.Services.GetRequiredService<JobSet>().GetJob("report").RunNowAsync();

        await Eventually.IsTrueAsync("it has run", _ => redis.GetDatabase().KeyExistsAsync("{report}:runs"));
        await host.StopAsync();
        (await server.CliAsync("GET", "{report}:total")).ShouldBe("42");
    }

    internal sealed class FileReport(FencedDirectory reports)
    {
        public async Task WriteAsync(CancellationToken cancellationToken)
        {
            FencingToken token = Leadership.Current!.Token;
            await reports.WriteAsync("result.csv", "day,total\n"u8.ToArray(), token, cancellationToken);
            await reports.AppendAsync("log", "done\n"u8.ToArray(), token, cancellationToken);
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
}
