using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using StackExchange.Redis.Availability;
using StackExchange.Redis.Caching;
using StackExchange.Redis.KeyspaceIsolation;

namespace Tenure.Redis.Tests;

/// <summary>Features of the client that can send a command to another server or key, repeat it, or not send it at all.</summary>
public sealed class ClientFeatureTests : RedisTestBase
{
    [SkippableFact]
    public async Task A_connection_group_is_refused_wherever_an_election_gets_it()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using IConnectionGroup group = await GroupAsync(server);
        Action<LeaderElectionBuilder>[] ways =
        [
            election => election.UseRedis(group),
            election => election.UseRedis(_ => group),
            election => election.UseRedis(redis => { redis.Connection = group; }),
            election => election.UseRedis().Services.AddSingleton<IConnectionMultiplexer>(group),
            election => election.UseRedis().Services.AddKeyedSingleton<IConnectionMultiplexer>("cache", group),
        ];

        foreach (Action<LeaderElectionBuilder> way in ways)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            way(builder.Services.AddLeaderElection(Election));
            using IHost host = builder.Build();
            (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("connection group");
        }

        Should.Throw<OptionsValidationException>(() => Candidate(new() { Connection = group })).Message.ShouldContain("connection group");
        (await RefusedAsync(Candidate(new() { Connection = Wrapper.Around(group) }))).ShouldContain("connection group");
        (await server.CliAsync("DBSIZE")).ShouldBe("0");
    }

    [SkippableFact]
    public async Task A_fence_refuses_each_database_of_a_connection_group()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using IConnectionGroup group = await GroupAsync(server);
        IDatabase plain = group.GetDatabase();

        foreach (IDatabaseAsync database in (IDatabaseAsync[])[plain, plain.WithKeyPrefix("a:"), plain.WithRetry(), plain.CreateBatch()])
        {
            RedisFence fence = new(database, "fence");
            (await Should.ThrowAsync<NotSupportedException>(fence.ProvisionAsync(Election).WaitAsync(Deadline)))
                .Message.ShouldContain("connection group");
            await Should.ThrowAsync<NotSupportedException>(fence.StringSetAsync("a", 1, FencingToken.Create(Election, 1, "a")));
        }

        (await server.CliAsync("DBSIZE")).ShouldBe("0");
    }

    [SkippableFact]
    public async Task A_database_that_retries_does_not_repeat_a_fenced_script()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using ConnectionMultiplexer redis = await server.ConnectAsync();
        RetryPolicy policy = new RetryPolicy.Builder { MaxCommandRetryCategory = CommandFlags.CommandRetryWriteAccumulating };
        RedisFence fence = new(redis.GetDatabase().WithRetry(policy), "fence");
        await fence.ProvisionAsync(Election);

        await Should.ThrowAsync<RedisServerException>(fence.ScriptEvaluateAsync(
            "redis.call('INCR', KEYS[1]) return redis.error_reply('TRYAGAIN later')", ["runs"], [], FencingToken.Create(Election, 1, "a")));

        (await server.CliAsync("GET", "runs")).ShouldBe("1");
    }

    [SkippableFact]
    public async Task A_client_side_cache_serves_neither_a_record_nor_a_fence()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(
            $"{server.Address},connectTimeout=30000",
            options => options.ClientCache = new() { TrackingMode = CacheTrackingMode.None, Admission = CacheAdmission.OnFirstMiss });
        IVersionedObject record = Candidate(new() { Connection = redis }).OpenRecord("a");
        RedisFence fence = new(redis.GetDatabase(), "fence");
        await record.TryWriteAsync(new byte[1], expected: null, default);
        await fence.ProvisionAsync(Election);
        await Task.WhenAll(record.ReadAsync(default), fence.GetStatusAsync());

        await server.CliAsync("FLUSHALL");

        (await record.ReadAsync(default)).ShouldBeNull();
        await Should.ThrowAsync<FenceException>(fence.GetStatusAsync());
    }

    [SkippableFact]
    public async Task Records_are_listed_under_the_key_prefix_of_the_client()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        using RedisConnection connection = new($"{server.Address},keyPrefix=shop:");
        using RedisRecord record = new RedisElectionOptions().Open(connection, "a.job");
        await record.TryWriteAsync(new byte[1], expected: null, default);

        (await server.CliAsync("KEYS", "*")).ShouldBe("shop:tenure:a.job");
        (await record.ListNamesAsync(".job", default)).ShouldBe(["a.job"]);
        RedisConnectionString.Address("server,keyPrefix=shop:").ShouldNotBe(RedisConnectionString.Address("server"));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task In_a_cluster_a_write_notifies_although_its_key_and_its_channel_have_other_prefixes()
    {
        await using Deployment cluster = await Deployment.ClusterAsync();
        using RedisConnection connection = new($"{cluster.Primary.Address},keyPrefix={{a}},channelPrefix={{b}}");
        using RedisRecord record = new RedisElectionOptions().Open(connection, "a");
        await connection.OpenAsync(default);
        Task changed = record.WaitForChangeAsync(null, default);

        string? version = null;
        for (int write = 0; write < 2; write++)
        {
            version = (await record.TryWriteAsync(new byte[1], version, default)).ShouldNotBeNull();
            await changed.WaitAsync(Deadline);
            await record.ReadAsync(default);
            changed = record.WaitForChangeAsync(version, default);
        }
    }

    [SkippableTheory]
    [InlineData("databases 2")]
    [InlineData("user default on nopass ~* &* +@all -select")]
    public async Task Nothing_goes_to_another_database_if_the_chosen_one_cannot_be_selected(string settings)
    {
        await using RedisServer server = await RedisServer.StartAsync(settings);
        await using ConnectionMultiplexer redis = await server.ConnectAsync();

        await RefusedAsync(Candidate(new() { Connection = redis, Database = 5, WaitIfMissing = false }));
        await Should.ThrowAsync<RedisServerException>(new RedisFence(redis.GetDatabase(5), "fence").ProvisionAsync(Election));

        (await server.CliAsync("DBSIZE")).ShouldBe("0");
    }

    [SkippableFact]
    public async Task A_replica_is_not_read_until_it_is_promoted()
    {
        using PortLease nobody = PortLease.Take();
        await using RedisServer server = await RedisServer.StartAsync($"replicaof 127.0.0.1 {nobody.Number}");
        await using ConnectionMultiplexer redis = await server.ConnectAsync();
        LeaderElection candidate = Candidate(new() { Connection = redis });

        (await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask())).IsTransient.ShouldBeTrue();
        await Should.ThrowAsync<RedisServerException>(new RedisFence(redis.GetDatabase(), "fence").GetStatusAsync());

        await server.CliAsync("REPLICAOF", "NO", "ONE");
        (await candidate.GetLeaderAsync()).ShouldBeNull();
    }

    private static Task<IConnectionGroup> GroupAsync(RedisServer server) =>
        ConnectionMultiplexer.ConnectGroupAsync([new($"{server.Address},connectTimeout=30000")]);

    /// <summary>Hides the class of a multiplexer, as a decorator for tracing does.</summary>
    public class Wrapper : DispatchProxy
    {
        private IConnectionMultiplexer? _inner;

        public static IConnectionMultiplexer Around(IConnectionMultiplexer inner)
        {
            IConnectionMultiplexer wrapper = Create<IConnectionMultiplexer, Wrapper>();
            ((Wrapper)wrapper)._inner = inner;
            return wrapper;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Invoke(_inner, args);
    }
}
