namespace Tenure.Redis.Tests;

/// <summary>The election's key and channel on a server that others use too.</summary>
public sealed class KeyTests(SharedDeployment shared) : RedisTestBase, IClassFixture<SharedDeployment>
{
    [SkippableTheory]
    [InlineData("SET", "text")]
    [InlineData("RPUSH", "entry")]
    [InlineData("HSET", "name", "Ada")]
    [InlineData("HSET", "version", "1")]
    [InlineData("HSET", "version", "1", "content", "text")]
    public async Task A_key_with_another_value_is_never_overwritten(string command, params string[] values)
    {
        RedisServer server = await shared.RedisAsync();
        await server.CliAsync([command, Key, .. values]);
        string before = await server.CliAsync("--no-raw", "DUMP", Key);

        (await RefusedAsync(Candidate(At(server.Address)))).ShouldMatch($"'{Key}'.* unchanged");

        (await server.CliAsync("--no-raw", "DUMP", Key)).ShouldBe(before);
    }

    [SkippableFact]
    public async Task A_write_does_not_replace_a_key_that_another_program_created_after_the_read()
    {
        RedisServer server = await shared.RedisAsync();
        using RedisRecord record = new(new RedisConnection(server.Address), -1, Key, waitsIfMissing: true, ownsConnection: true);
        await server.CliAsync("HSET", Key, "name", "Ada");

        await Should.ThrowAsync<InvalidDataException>(
            record.TryWriteAsync("a"u8.ToArray(), null, CancellationToken.None));

        (await server.CliAsync("HGETALL", Key)).ShouldBe("name\nAda");
    }

    [SkippableFact]
    public async Task The_key_prefix_and_the_database_separate_elections()
    {
        RedisServer server = await shared.RedisAsync();
        RedisElectionOptions prefixed = At(server.Address), numbered = At($"{server.Address},defaultDatabase=1");
        (prefixed.KeyPrefix, numbered.Database) = ("shop:", 2);

        foreach (RedisElectionOptions redis in new[] { prefixed, numbered, At($"redis://{server.Address}/3") })
            await CampaignAsync(Candidate(redis));

        (await server.CliAsync("EXISTS", $"shop:{Election}", Key)).ShouldBe("1");
        (await server.CliAsync("-n", "2", "EXISTS", Key)).ShouldBe("1");
        (await server.CliAsync("-n", "3", "EXISTS", Key)).ShouldBe("1");
    }

    [SkippableFact]
    public async Task A_leader_renews_after_the_script_cache_was_emptied()
    {
        RedisServer server = await shared.RedisAsync();
        await using Leadership leadership = await CampaignAsync(Candidate(At(server.Address), TimeSpan.FromSeconds(6)));

        await server.CliAsync("SCRIPT", "FLUSH");

        await RenewedAsync(leadership);
        (await server.CliAsync("INFO", "errorstats")).ShouldNotContain("NOSCRIPT");
    }

    [SkippableTheory]
    [InlineData("")]
    [InlineData("channelPrefix=app:,protocol=resp3")]
    [Trait("Category", "Liveness")]
    public async Task Waiters_on_one_multiplexer_do_not_unsubscribe_each_other_and_the_last_one_unsubscribes(
        string keywords)
    {
        RedisServer server = await shared.RedisAsync();
        await using ConnectionMultiplexer redis = await server.ConnectAsync(keywords);
        RedisConnection connection = new(redis);
        using RedisRecord record = new(connection, -1, Key, waitsIfMissing: true, ownsConnection: false);
        RedisSubscription leaving = new(connection, RedisChannel.Literal(Key));
        using CancellationTokenSource left = new();
        Task changed = record.WaitForChangeAsync(null, CancellationToken.None);
        Task abandoned = leaving.WaitAsync(null, record.ReadAsync, left.Token);
        await UntilAsync("both wait", () => Task.FromResult(leaving.Next is not null));

        await left.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(abandoned);
        await UntilAsync("one has left", () => Task.FromResult(leaving.Next is null));
        await record.TryWriteAsync("a"u8.ToArray(), null, CancellationToken.None);

        await changed.WaitAsync(Deadline);
        await UntilAsync("nobody subscribes", async () => await server.CliAsync("PUBSUB", "CHANNELS", $"*{Key}") == "");
    }
}
