using Tenure.Contract;

namespace Tenure.Redis.Tests;

/// <summary>
/// Redis loses the record of a running leader. The next candidate is new, and has the default options.
/// </summary>
public sealed class DataLossTests : RedisTestBase
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(4);

    [SkippableFact]
    public async Task After_FLUSHALL_the_next_leader_follows_the_last_one_with_a_higher_token()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await ShouldSurviveAsync(server, () => server.CliAsync("FLUSHALL"));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task After_a_restart_without_data_the_next_leader_follows_the_last_one_with_a_higher_token()
    {
        await using RedisServer server = await RedisServer.StartAsync("appendonly no");
        await ShouldSurviveAsync(server, server.RestartAsync);
    }

    [SkippableFact]
    public async Task After_an_eviction_the_next_leader_follows_the_last_one_with_a_higher_token()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        await ShouldSurviveAsync(server, async () =>
        {
            await server.CliAsync("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "1");
            await UntilAsync("the key is evicted", async () => await server.CliAsync("EXISTS", Key) == "0");
            await server.CliAsync("CONFIG", "SET", "maxmemory-policy", "noeviction", "maxmemory", "0");
            (await server.CliAsync("INFO", "stats")).ShouldContain("evicted_keys:1");
        });
    }

    [SkippableFact]
    public async Task A_volatile_policy_never_evicts_the_record()
    {
        await using RedisServer server = await RedisServer.StartAsync("maxmemory-policy volatile-lru");
        await using Leadership leadership = await CampaignAsync(Candidate(At(server.Address)));
        await server.CliAsync("SET", "cached", "value", "EX", "600");

        await server.CliAsync("CONFIG", "SET", "maxmemory", "1");

        await UntilAsync("the cache is evicted", async () => await server.CliAsync("EXISTS", "cached") == "0");
        (await server.CliAsync("TTL", Key)).ShouldBe("-1");
        await server.CliAsync("CONFIG", "SET", "maxmemory", "0");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task After_a_failover_to_a_replica_that_missed_a_leadership_its_token_is_not_repeated()
    {
        Relay? link = null;
        await using Deployment redis =
            await Deployment.BehindSentinelAsync(1000, port => (link = new Relay(port)).Port);
        using Relay replication = link!;
        LeaderElection veteran = Candidate(At(redis.ConnectionString), Short);
        await (await CampaignAsync(veteran)).DisposeAsync();
        string stale = await redis.Primary.CliAsync("HGET", Key, "content");
        await UntilAsync("the replica has it", async () =>
            await redis.Other.CliAsync("HGET", Key, "content") == stale);
        await UntilAsync("Sentinel knows the replica", async () =>
            (await redis.Sentinel.CliAsync("SENTINEL", "REPLICAS", "main")).Contains("master-link-status\nok"));
        replication.HoldAll();
        await using Leadership missed = await CampaignAsync(Candidate(At(redis.ConnectionString), Short));

        await redis.Primary.KillAsync();
        await UntilAsync("the replica is the primary", async () =>
            (await redis.Sentinel.CliAsync("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")).EndsWith(
                $"\n{redis.Other.Port}", StringComparison.Ordinal));

        (await redis.Other.CliAsync("HGET", Key, "content")).ShouldBe(stale);
        Leadership next = await CampaignAsync(Candidate(new() { ConnectionString = redis.ConnectionString }));
        next.Token.ShouldBeGreaterThan(missed.Token);
        await LostAsync(missed);
        await next.DisposeAsync();
        await using Leadership last = await CampaignAsync(veteran); // Its multiplexer has followed the failover.
        last.Token.ShouldBeGreaterThan(next.Token);
        await UntilAsync(
            "it is logged", () => Task.FromResult(StoreWarnings.Any(warning => warning.Contains("replicates asynchronously"))));
    }

    private async Task ShouldSurviveAsync(RedisServer server, Func<Task> lose)
    {
        await using Leadership first = await CampaignAsync(Candidate(At(server.Address), Short));
        LeaderElection newcomer = Candidate(new() { ConnectionString = server.Address }, Short);

        await lose();

        await using Leadership next = await CampaignAsync(newcomer);
        first.Remaining.ShouldBe(TimeSpan.Zero);
        next.Token.ShouldBeGreaterThan(first.Token);
    }
}
