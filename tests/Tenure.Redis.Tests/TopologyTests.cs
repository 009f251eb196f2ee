namespace Tenure.Redis.Tests;

/// <summary>The manual's user, while the servers change their roles.</summary>
public sealed class TopologyTests : RedisTestBase
{
    /// <summary>The former primary stays connected, so only its redirection tells the client of the new roles.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_first_command_after_a_planned_failover_of_a_cluster_reaches_the_new_primary()
    {
        await using Deployment cluster = await Deployment.ClusterAsync(hasReplica: true);
        RedisElectionOptions redis = At(cluster.ConnectionString);
        redis.KeyPrefix = Deployment.TaggedPrefix;
        IVersionedObject record = Candidate(redis).OpenRecord("a");
        string? version = await record.TryWriteAsync(new byte[1], expected: null, default);

        (await cluster.Other.CliAsync("CLUSTER", "FAILOVER")).ShouldBe("OK");
        await UntilAsync("the roles have changed", async () => (await cluster.Primary.CliAsync("ROLE")).Contains("slave"));

        (await record.TryWriteAsync(new byte[1], version, default)).ShouldNotBeNull();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_wrong_password_behind_Sentinel_is_named()
    {
        await using Deployment redis = await Deployment.BehindSentinelAsync();
        await redis.Sentinel.CliAsync("ACL", "SETUSER", "default", "off");

        string refusal = await RefusedAsync(Candidate(At(redis.ConnectionString.Replace("secret", "hunter2"))));

        refusal.ShouldContain("password");
        refusal.ShouldNotContain("hunter2");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_leader_renews_while_its_slot_moves_and_hands_over_afterwards()
    {
        await using Deployment cluster = await Deployment.ClusterAsync();
        RedisElectionOptions redis = At(cluster.ConnectionString);
        redis.KeyPrefix = Deployment.TaggedPrefix;
        using LeaderElection candidate =
            RedisElection.Create(Election, redis, new() { LeaseDuration = Endless, RenewInterval = TimeSpan.FromSeconds(0.2) });
        await using Leadership leadership = await CampaignAsync(candidate);

        await cluster.BeginMoveAsync();
        (await cluster.Primary.CliAsync("MIGRATE", "127.0.0.1", $"{cluster.Other.Port}", redis.KeyPrefix + Election, "0", "60000"))
            .ShouldBe("OK");

        for (int renewal = 0; renewal < 2; renewal++) await RenewedAsync(leadership);
        string owner = await cluster.Other.CliAsync("CLUSTER", "MYID");
        foreach (RedisServer shard in cluster.Servers) await shard.CliAsync("CLUSTER", "SETSLOT", Deployment.TaggedSlot, "NODE", owner);
        for (int renewal = 0; renewal < 2; renewal++) await RenewedAsync(leadership);
        await leadership.ResignAsync();
        await using Leadership next = await CampaignAsync(Candidate(redis));
        next.Token.ShouldBeGreaterThan(leadership.Token);
    }

    /// <summary>The former primary stays up, so only Sentinel's message can make the client leave it.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_planned_failover_loses_a_write_and_the_client_follows_it()
    {
        Contract.Relay? link = null;
        await using Deployment redis = await Deployment.BehindSentinelAsync(link: port => (link = new(port)).Port);
        using Contract.Relay replication = link!;
        IVersionedObject record = Candidate(At(redis.ConnectionString)).OpenRecord("a");
        await UntilAsync("Sentinel knows the replica", async () =>
            (await redis.Sentinel.CliAsync("SENTINEL", "REPLICAS", "main")).Contains("master-link-status\nok"));
        replication.HoldAll();
        (await record.TryWriteAsync(new byte[1], expected: null, default)).ShouldNotBeNull();

        (await redis.Sentinel.CliAsync("SENTINEL", "FAILOVER", "main")).ShouldBe("OK");

        await UntilAsync("the client reads from the new primary", async () =>
        {
            Task<VersionedContent?> read = record.ReadAsync(default);
            return await Record.ExceptionAsync(() => read) is null && await read is null;
        });
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_command_leads_behind_Sentinel_and_in_a_slot_that_moves(bool isCluster)
    {
        await using Deployment redis = await (isCluster ? Deployment.ClusterAsync() : Deployment.BehindSentinelAsync());
        if (isCluster) await redis.BeginMoveAsync();

        CommandOutput run = await TenureCommand.RunAsync(
            "run", Election, "--backend", "redis", "--connection", redis.ConnectionString, "--key-prefix", Deployment.TaggedPrefix,
            "--wait-if-missing", "false", "--", "echo", "led");

        run.Text.ShouldBe("led", run.ErrorText);
    }
}
