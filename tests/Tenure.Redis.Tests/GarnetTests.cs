using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Redis.Tests;

/// <summary>Garnet's scripts are absent, not atomic or atomic, depending on its flags.</summary>
[Trait("Category", "All")]
public sealed class GarnetTests : RedisTestBase
{
    [SkippableFact]
    public async Task Garnet_serves_until_it_restarts_without_atomic_scripts()
    {
        // A connection string cannot express this password, so the probe must connect with the multiplexer's own options.
        const string Password = "with,comma", Authentication = $"--auth Password --password {Password}";
        await using GarnetServer server = new();
        await server.StartAsync($"{GarnetServer.Atomic} {Authentication}");
        await using ConnectionMultiplexer redis =
            await ConnectionMultiplexer.ConnectAsync(server.ConnectionString, options => options.Password = Password);
        RedisFence fence = new(redis.GetDatabase(), "fence");
        await fence.ProvisionAsync(Election);
        Leadership former = await CampaignAsync(Candidate(On(redis)));
        Task<Leadership> standby = CampaignAsync(Candidate(On(redis)));
        await former.DisposeAsync();
        await using (Leadership next = await standby) await fence.StringSetAsync("total", 2, next.Token);
        await Should.ThrowAsync<FenceRefusedException>(fence.StringSetAsync("total", 1, former.Token));
        await UntilAsync("it is logged", () => Task.FromResult(StoreWarnings.Any(warning => warning.Contains("--aof"))));

        await server.StartAsync($"--lua {Authentication}");

        await ShouldBeRefusedAsync(redis, "two scripts on one key at once");
    }

    [SkippableFact]
    public async Task Garnet_without_scripts_is_refused_and_a_host_with_a_fence_there_does_not_start()
    {
        await using GarnetServer server = new();
        await server.StartAsync("");
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection(Election).UseRedis(redis).WithFence(_ => new RedisFence(redis.GetDatabase(), "fence"));
        using IHost host = builder.Build();

        await ShouldBeRefusedAsync(redis, "scripts disabled");
        (await Should.ThrowAsync<NotSupportedException>(host.StartAsync())).Message.ShouldContain(GarnetServer.Atomic);
    }

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData("--lua", 1)]
    [InlineData("--lua", 2)]
    [InlineData(GarnetServer.Atomic, 1)]
    [InlineData(GarnetServer.Atomic, 2)]
    public async Task The_probe_is_right_each_time_while_three_replicas_start(string flags, int processors)
    {
        await using GarnetServer server = new();
        await server.StartAsync(flags, processors);
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);

        for (int round = 0; round < 10; round++)
        {
            bool[] results = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => AtomicityProbe.PassesAsync(redis, Key)));
            results.ShouldAllBe(passes => passes == (flags == GarnetServer.Atomic));
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task With_atomic_scripts_each_race_has_one_winner_and_no_stale_write_lands()
    {
        await using GarnetServer server = new();
        await server.StartAsync(GarnetServer.Atomic);
        await using ConnectionMultiplexer first = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        await using ConnectionMultiplexer second = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);
        IVersionedObject[] records = [Candidate(On(first)).OpenRecord("a"), Candidate(On(second)).OpenRecord("a")];
        RedisFence former = new(first.GetDatabase(), "fence"), next = new(second.GetDatabase(), "fence");
        await former.ProvisionAsync(Election);
        string? version = null;

        for (int round = 1; round <= 500; round++)
        {
            string?[] written = await Task.WhenAll(records.Select(record => record.TryWriteAsync(new byte[1], version, default)));
            version = written.OfType<string>().ShouldHaveSingleItem();

            Task slow = former.ScriptEvaluateAsync(
                "for i = 1, 2000 do redis.call('SET', KEYS[1], 'a') end", ["author"], [], FencingToken.Create(Election, 2 * round, "a"));
            await next.StringSetAsync("author", "b", FencingToken.Create(Election, (2 * round) + 1, "b"));
            (await Record.ExceptionAsync(() => slow))?.ShouldBeOfType<FenceRefusedException>();
            (await second.GetDatabase().StringGetAsync("author")).ShouldBe((RedisValue)"b");
        }
    }

    private static RedisElectionOptions On(ConnectionMultiplexer redis) =>
        new() { Connection = redis, WaitIfMissing = false, AttemptTimeout = Deadline };

    private async Task ShouldBeRefusedAsync(ConnectionMultiplexer redis, string fault)
    {
        LeaderElection candidate = Candidate(On(redis));
        RedisFence fence = new(redis.GetDatabase(), "fence");
        string[] messages =
        [
            await RefusedAsync(candidate),
            (await Should.ThrowAsync<LeaderElectionException>(candidate.OpenRecord("a").TryWriteAsync(new byte[1], null, default))).Message,
            (await Should.ThrowAsync<NotSupportedException>(fence.ProvisionAsync(Election))).Message,
            (await Should.ThrowAsync<NotSupportedException>(fence.RaiseAsync(FencingToken.Create(Election, 1, "a")))).Message,
        ];

        messages.ShouldAllBe(message => message.Contains(fault) && message.Contains(GarnetServer.Atomic));
        ((int)await redis.GetDatabase().ExecuteAsync("DBSIZE")).ShouldBe(0);
    }
}
