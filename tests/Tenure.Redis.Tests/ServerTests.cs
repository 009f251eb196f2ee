namespace Tenure.Redis.Tests;

/// <summary>The settings, users and topologies of servers.</summary>
public sealed class ServerTests : RedisTestBase
{
    [SkippableFact]
    public async Task Valkey_holds_an_election_with_notifications_a_record_and_a_fence()
    {
        await using RedisServer server = await RedisServer.StartAsync(program: RedisServer.Valkey);
        await using ConnectionMultiplexer valkey = await server.ConnectAsync();
        RedisElectionOptions options = new() { Connection = valkey, WaitIfMissing = false, PollInterval = Endless };

        await ShouldHandOverAsync(options);

        IVersionedObject record = Candidate(options).OpenRecord("a");
        string first = (await record.TryWriteAsync("first"u8.ToArray(), null, default)).ShouldNotBeNull();
        (await record.TryWriteAsync("second"u8.ToArray(), first, default)).ShouldNotBeNull();
        (await record.TryWriteAsync("late"u8.ToArray(), first, default)).ShouldBeNull();

        RedisFence fence = new(valkey.GetDatabase(), "fence");
        await fence.ProvisionAsync(Election);
        await fence.StringSetAsync("total", 2, FencingToken.Create(Election, 2, "b"));
        await Should.ThrowAsync<FenceRefusedException>(
            fence.StringSetAsync("total", 1, FencingToken.Create(Election, 1, "a")));
        (await valkey.GetDatabase().StringGetAsync("total")).ShouldBe(2);
    }

    [SkippableTheory]
    [InlineData(RedisServer.Redis)]
    [InlineData(RedisServer.Valkey)]
    public async Task A_server_that_evicts_any_key_is_refused_without_WaitIfMissing_even_without_CONFIG(string program)
    {
        await using RedisServer server = await RedisServer.StartAsync(
            "maxmemory-policy allkeys-lfu\nmaxmemory 1gb\nrename-command CONFIG \"\"", program);

        (await RefusedAsync(Candidate(At(server.Address)))).ShouldContain("maxmemory-policy allkeys-lfu");

        (await server.CliAsync("DBSIZE")).ShouldBe("0");
    }

    [SkippableFact]
    public async Task A_server_that_evicts_any_key_gets_a_warning_with_the_default_options()
    {
        await using RedisServer server =
            await RedisServer.StartAsync($"{RedisServer.Durable}\nmaxmemory-policy allkeys-lru\nmaxmemory 1gb");

        await using Leadership leadership =
            await CampaignAsync(Candidate(new() { ConnectionString = server.Address }, TimeSpan.FromSeconds(2)));

        await UntilAsync("it is logged", () => Task.FromResult(StoreWarnings is [var one] && one.Contains("allkeys-lru")));
    }

    /// <summary>The stand-in for KeyDB is a Redis whose INFO returns the key that has the section's name.</summary>
    [SkippableFact]
    public async Task An_active_replica_is_refused()
    {
        await using RedisServer server = await RedisServer.StartAsync("rename-command INFO \"\"\nrename-command GET INFO");
        await server.CliAsync("SET", "replication", "# Replication\r\nrole:active-replica\r\n");
        await using ConnectionMultiplexer redis = await server.ConnectAsync();

        await ShouldRefuseSeveralPrimariesAsync(redis);
    }

    [SkippableFact]
    public async Task Active_Active_is_refused_although_scripts_may_not_call_INFO()
    {
        await using StandInEnterprise server = await StandInEnterprise.StartAsync("crdt", "crdt_config_version:1");
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync($"{server.Address},connectTimeout=30000");

        await ShouldRefuseSeveralPrimariesAsync(redis);

        int connections = server.Connections;
        await ShouldRefuseSeveralPrimariesAsync(redis);
        server.Connections.ShouldBe(connections, "a group has a fence for each partition, and each of them checks");
    }

    [SkippableFact]
    public async Task Eviction_is_noticed_although_scripts_may_not_call_INFO()
    {
        await using StandInEnterprise server = await StandInEnterprise.StartAsync("memory", "maxmemory_policy:allkeys-lru");

        (await RefusedAsync(Candidate(At(server.Address)))).ShouldContain("maxmemory-policy allkeys-lru");
    }

    [SkippableTheory]
    [InlineData(RedisServer.Durable, null)]
    [InlineData(RedisServer.Durable + "\nmaxmemory-policy allkeys-lru\nmaxmemory 0", null)]
    [InlineData("appendonly no", "no append-only file")]
    [InlineData("user default on nopass ~* &* +@all -info", "denies INFO")]
    [InlineData("rename-command INFO \"\"", "denies INFO")]
    public async Task A_setting_that_can_lose_the_record_is_logged_once(string settings, string? warning)
    {
        await using RedisServer server = await RedisServer.StartAsync(settings);
        LeaderElection candidate = Candidate(At(server.Address));

        await (await CampaignAsync(candidate)).DisposeAsync();
        await (await CampaignAsync(candidate)).DisposeAsync();

        await VictoriesLoggedAsync(2);
        if (warning is null) StoreWarnings.ShouldBeEmpty();
        else await UntilAsync(warning, () => Task.FromResult(StoreWarnings is [var one] && one.Contains(warning)));
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_command_with_a_wrong_clock_is_stopped_with_either_permission()
    {
        using ProcessClock clock = new(TimeSpan.FromDays(365));
        await using RedisServer server =
            await RedisServer.StartAsync("user a on >secret ~* &* +@all -time\nuser b on >secret ~* &* +@all -info");
        foreach (string user in (string[])["a", "b"])
        {
            string[] place = ["--backend", "redis", "--connection", $"{server.Address},user={user},password=secret"];
            await using ChildProcess run = ChildProcess.Start(
                TenureCommand.Program, [TenureCommand.File, "run", "job", .. place, "--schedule", "@daily", "--", "true"], clock.Variables);

            await run.Errors.WaitForAsync(line => line.Contains("365 days ahead of the clock of the backend"), "the report");
        }
    }

    [SkippableFact]
    public async Task The_permissions_in_the_manual_are_enough_for_notifications()
    {
        await using Deployment server = await Deployment.SingleAsync(RedisServer.Redis);
        RedisElectionOptions redis = At(server.ConnectionString);
        redis.PollInterval = Endless;

        await ShouldHandOverAsync(redis);

        await VictoriesLoggedAsync(2);
        StoreWarnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("user default on nopass ~* &* +@all -@pubsub", "")]
    [InlineData("user default on nopass ~* resetchannels +@all", "")]
    [InlineData("", ",$SUBSCRIBE=")]
    public async Task Candidates_poll_where_pub_sub_is_denied(string settings, string keywords)
    {
        await using RedisServer server = await RedisServer.StartAsync(settings);

        await ShouldHandOverAsync(At(server.Address + keywords));

        await UntilAsync("it is logged", () =>
            Task.FromResult(Log.Lines.Any(line => line.Event.Name == "NotificationsFailed")));
    }

    [SkippableFact]
    public async Task The_applications_multiplexer_reports_a_wrong_password_and_works_when_it_is_accepted()
    {
        await using RedisServer server = await RedisServer.StartAsync("requirepass right");
        await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(
            $"{server.Address},password=hunter2,abortConnect=false,connectTimeout=1000,asyncTimeout=2000");
        // As with the defaults, the multiplexer queues a command for longer than the election waits.
        LeaderElection candidate = Candidate(
            new() { Connection = redis, WaitIfMissing = false, AttemptTimeout = TimeSpan.FromSeconds(1.5) });

        (await RefusedAsync(candidate)).ShouldNotContain("hunter2");

        await server.CliAsync("--no-auth-warning", "-a", "right", "CONFIG", "SET", "requirepass", "hunter2");
        await UntilAsync("the multiplexer connects", () => Task.FromResult(redis.IsConnected));
        await using Leadership leadership = await CampaignAsync(candidate);
    }

    [SkippableFact]
    public async Task The_first_candidate_logs_why_it_waits()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        LeaderElection candidate = Candidate(new() { ConnectionString = server.Address }, TimeSpan.FromSeconds(2));

        await using Leadership leadership = await CampaignAsync(candidate);

        await VictoriesLoggedAsync(1);
        Log.TextsOf("RecordMissing").ShouldHaveSingleItem()
            .ShouldContain($"'{Key}' does not exist");
    }

    [SkippableTheory]
    [InlineData("requirepass right", ",password=hunter2")]
    [InlineData("requirepass right", "")]
    [InlineData("user default on nopass ~other:* &* +@all", "")]
    [InlineData("user default on nopass ~* &* +@all -hset", "")]
    [InlineData("user default on nopass ~* &* +@all -hmget", "")]
    [InlineData("rename-command EVAL \"\"", "")]
    [InlineData("", ",defaultDatabase=99")]
    public async Task A_missing_permission_ends_the_campaign(string settings, string keywords)
    {
        await using RedisServer server = await RedisServer.StartAsync(settings);

        (await RefusedAsync(Candidate(At(server.Address + keywords)))).ShouldNotContain("hunter2");
    }

    [SkippableTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task A_candidate_follows_an_address_that_moves_from_a_replica_to_the_primary(bool startsOnReplica, bool namesReader)
    {
        using PortLease aside = PortLease.Take(), nobody = PortLease.Take();
        await using RedisServer former = await RedisServer.StartAsync();
        await using RedisServer next = await RedisServer.StartAsync();
        await using RedisServer reader = await RedisServer.StartAsync($"replicaof 127.0.0.1 {nobody.Number}");
        LeaderElection candidate = Candidate(At(namesReader ? $"{former.Address},{reader.Address}" : former.Address));
        if (!startsOnReplica) await candidate.GetLeaderAsync();
        await former.CliAsync("REPLICAOF", "127.0.0.1", $"{nobody.Number}");
        if (startsOnReplica) await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());

        // Open connections stay with the former primary, as they do when a host name moves.
        (await former.CliAsync("CONFIG", "SET", "port", $"{aside.Number}")).ShouldBe("OK");
        (await next.CliAsync("CONFIG", "SET", "port", $"{former.Port}")).ShouldBe("OK");

        await using Leadership leadership = await CampaignAsync(candidate);
    }

    [Fact]
    public void A_disposed_socket_is_transient_and_a_disposed_multiplexer_is_not()
    {
        ObjectDisposedException disposed = new("any");
        IOException lost = new("Unable to write data to the transport connection.", disposed);

        RedisErrors.IsPermanent(new RedisConnectionException(ConnectionFailureType.SocketFailure, CommandFlags.None, "lost", lost))
            .ShouldBeFalse();
        RedisErrors.IsPermanent(disposed).ShouldBeTrue();
    }

    [SkippableFact]
    public async Task In_a_cluster_each_election_and_fence_is_on_the_node_of_its_slot()
    {
        await using Deployment deployment = await Deployment.ClusterAsync();
        (RedisServer first, RedisServer second) = (deployment.Primary, deployment.Other);
        await using ConnectionMultiplexer cluster = await first.ConnectAsync();

        foreach (string name in (string[])["{a}", "{b}"])
        {
            await ShouldHandOverAsync(
                new() { Connection = cluster, WaitIfMissing = false, PollInterval = Endless }, name);
            RedisFence fence = new(cluster.GetDatabase(), $"{name}:fence");
            await fence.ProvisionAsync(name);
            await fence.StringSetAsync($"{name}:total", 1, FencingToken.Create(name, 1, "a"));
        }

        (await first.CliAsync("DBSIZE"), await second.CliAsync("DBSIZE")).ShouldBe(("3", "3"));
    }

    private async Task ShouldRefuseSeveralPrimariesAsync(ConnectionMultiplexer redis)
    {
        RedisFence fence = new(redis.GetDatabase(), "fence");
        (await RefusedAsync(Candidate(new() { Connection = redis, WaitIfMissing = false }))).ShouldContain("active geo-replication");
        await Should.ThrowAsync<NotSupportedException>(fence.ProvisionAsync(Election));
        await Should.ThrowAsync<NotSupportedException>(fence.GetStatusAsync());
    }

    /// <summary>The observer's first result proves that it waits when the leader resigns.</summary>
    private async Task ShouldHandOverAsync(RedisElectionOptions redis, string? election = null)
    {
        using CancellationTokenSource deadline = new(Deadline);
        Leadership first = await CampaignAsync(Candidate(redis, election: election));
        LeaderElection standby = Candidate(redis, election: election);
        await using IAsyncEnumerator<LeaderInfo?> leaders = standby.ObserveAsync(deadline.Token).GetAsyncEnumerator();
        await leaders.MoveNextAsync();
        ValueTask<bool> changed = leaders.MoveNextAsync();
        Task<Leadership> campaign = CampaignAsync(standby);

        await first.DisposeAsync();

        await changed;
        await using Leadership next = await campaign;
        next.Token.ShouldBeGreaterThan(first.Token);
    }
}
