using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Redis.Tests;

/// <summary>Hosts that elect and fence in Redis.</summary>
public sealed class HostTests(SharedDeployment shared) : RedisTestBase, IClassFixture<SharedDeployment>
{
    [SkippableFact]
    public async Task A_leader_writes_through_the_fence_with_the_multiplexer_of_the_container()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();
        await new RedisFence(redis.GetDatabase(), "{report}:fence").ProvisionAsync("report");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.Configure<RedisElectionOptions>("report", options => options.WaitIfMissing = false);
        builder.Services.AddSingleton<IConnectionMultiplexer>(redis);
        builder.Services.AddSingleton(new RedisFence(redis.GetDatabase(), "{report}:fence"));
        builder.Services.AddLeaderElection("report")
            .UseRedis()
            .WithFence<RedisFence>()
            .RunWhileLeader<Report>();

        using (IHost host = builder.Build())
        {
            await host.StartAsync();
            await UntilAsync("the work has written", async () =>
                await redis.GetDatabase().StringGetAsync("{report}:runs") == 1);
            await host.StopAsync();
        }

        (await redis.GetDatabase().StringGetAsync("{report}:total")).ShouldBe(42); // The multiplexer is still open.
    }

    [SkippableFact]
    public async Task A_host_whose_fence_is_missing_does_not_start()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection(Election).UseRedis(redis)
            .WithFence(_ => new RedisFence(redis.GetDatabase(), "none"));
        using IHost host = builder.Build();

        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Problem.ShouldBe(FenceProblem.NotProvisioned);
    }

    [SkippableFact]
    public async Task The_first_leader_waits_for_one_lease_and_a_keyed_multiplexer_works()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKeyedSingleton<IConnectionMultiplexer>("locks", redis);
        builder.Services.AddLeaderElection("mail")
            .UseRedis(services => services.GetRequiredKeyedService<IConnectionMultiplexer>("locks"))
            .RunWhileLeader<Mail>();
        builder.Services.Configure<LeaderElectionOptions>("mail", options => options.LeaseDuration = Lease);
        using IHost host = builder.Build();
        long started = TimeProvider.System.GetTimestamp();

        await host.StartAsync();

        await UntilAsync("it leads", () => redis.GetDatabase().KeyExistsAsync("tenure:mail"));
        TimeProvider.System.GetElapsedTime(started).ShouldBeGreaterThan(Lease);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task Only_the_first_member_of_a_group_waits_for_one_lease()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();
        using IHost first = Member(Lease), second = Member(Endless);
        long started = TimeProvider.System.GetTimestamp();

        await JoinAsync(first);
        TimeProvider.System.GetElapsedTime(started).ShouldBeGreaterThan(Lease);
        await JoinAsync(second);

        await Task.WhenAll(first.StopAsync(), second.StopAsync());

        IHost Member(TimeSpan lease)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddLeaderElection(Election, options => options.LeaseDuration = lease).UseRedis(redis).JoinGroup();
            return builder.Build();
        }

        async Task JoinAsync(IHost host)
        {
            await host.StartAsync();
            PartitionGroup group = host.Services.GetRequiredKeyedService<PartitionGroup>(Election);
            await UntilAsync("it has joined", async () => (await group.GetAsync()).Members.Contains(group.Self));
        }
    }

    [SkippableFact]
    public async Task The_elections_of_a_host_share_one_multiplexer_that_ends_with_the_host()
    {
        RedisServer server = await shared.RedisAsync();
        ServiceCollection services = new();
        foreach (string name in (string[])["a", "b"])
            services.AddLeaderElection(name).UseRedis($"{server.Address},name=own,$SUBSCRIBE=");

        await using (ServiceProvider provider = services.BuildServiceProvider())
        {
            foreach (string name in (string[])["a", "b"])
                await provider.GetRequiredKeyedService<ILeaderElection>(name).GetLeaderAsync();
            (await server.CliAsync("CLIENT", "LIST")).Split("name=own").Length.ShouldBe(2);
        }

        await UntilAsync("it has closed", async () => !(await server.CliAsync("CLIENT", "LIST")).Contains("name=own"));
    }

    [SkippableFact]
    public async Task A_missing_connection_string_does_not_select_the_multiplexer_of_the_container()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<IConnectionMultiplexer>(redis);
        builder.Services.AddLeaderElection(Election).UseRedis(builder.Configuration["missing"]!);
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync()))
            .Message.ShouldContain("must not be empty");
    }

    [SkippableFact]
    public async Task A_program_without_a_host_leads()
    {
        await using ConnectionMultiplexer redis = await (await shared.RedisAsync()).ConnectAsync();

        using LeaderElection election =
            RedisElection.Create("import", new() { Connection = redis, WaitIfMissing = false });
        await using Leadership leadership = await election.CampaignAsync();

        (await election.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(leadership.Token.Number);
    }

    private sealed class Mail : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => Task.Delay(Timeout.Infinite, lost);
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
