using System.Net;
using System.Net.Sockets;
using StackExchange.Redis.Configuration;

namespace Tenure.Redis.Tests;

/// <summary>Connections whose handshake fails or is late.</summary>
public sealed class HandshakeTests : RedisTestBase
{
    /// <summary>The client may wait for its whole timeout in each attempt, although the connection has closed.</summary>
    private const string Keywords = "password=hunter2,connectRetry=1";

    [Fact]
    public async Task A_wrong_password_is_permanent_although_the_client_reports_a_closed_connection()
    {
        using StandInRedis server = new(StandInRedis.WrongPassword);

        LeaderElectionException failure = await FailureAsync($"{server.Address},{Keywords}");

        failure.IsTransient.ShouldBeFalse(failure.Message);
        failure.Message.ShouldContain("WRONGPASS");
        failure.Message.ShouldNotContain("hunter2");
    }

    [SkippableFact]
    public async Task A_wrong_password_is_permanent_although_the_applications_multiplexer_has_kept_another_failure()
    {
        await using RedisServer server = await RedisServer.StartAsync("requirepass right");
        await server.KillAsync();
        await using ConnectionMultiplexer redis =
            await ConnectionMultiplexer.ConnectAsync($"{server.Address},{Keywords},abortConnect=false,asyncTimeout=1000");
        await server.RestartAsync();

        (await RefusedAsync(Candidate(new() { Connection = redis }))).ShouldNotContain("hunter2");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_wrong_password_that_no_call_has_waited_for_fails_the_next_call_only()
    {
        using StandInRedis server = new(StandInRedis.WrongPassword);
        MultiplexerCounter multiplexers = new();
        ConfigurationOptions options = ConfigurationOptions.Parse($"{server.Address},{Keywords}");
        options.Defaults = multiplexers;
        using RedisConnection connection = new(options);

        await Eventually.IsTrueAsync("a call fails without waiting", async _ =>
        {
            using CancellationTokenSource timeout = new();
            Task opening = connection.OpenAsync(timeout.Token);
            await timeout.CancelAsync();
            return await Record.ExceptionAsync(() => opening) is RedisConnectionException;
        });

        multiplexers.Count.ShouldBe(1);
        await connection.OpenAsync(CancellationToken.None).ShouldThrowAsync<RedisConnectionException>();
        multiplexers.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_multiplexer_waits_for_a_server_that_is_down_although_another_rejects_the_password()
    {
        using StandInRedis primary = new(""), replica = new(StandInRedis.WrongPassword);
        using RedisConnection connection = new($"{primary.Address},{replica.Address},{Keywords}");

        IConnectionMultiplexer redis = await connection.OpenAsync(CancellationToken.None);

        redis.IsConnected.ShouldBeFalse();
    }

    /// <summary>A load balancer closes new connections while it has no server.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_closes_without_a_response_is_transient(bool hasTls)
    {
        using StandInRedis server = new("");

        LeaderElectionException failure = await FailureAsync($"{server.Address},{Keywords},ssl={hasTls}");

        failure.IsTransient.ShouldBeTrue(failure.Message);
        failure.InnerException.ShouldBeOfType<RedisConnectionException>();
    }

    [SkippableFact]
    public async Task A_wait_outlasts_the_handshake_of_the_connection_for_subscriptions()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        LateSubscriber tunnel = new();
        ConfigurationOptions options = ConfigurationOptions.Parse($"{server.Address},connectRetry=1,connectTimeout=1000,syncTimeout=60000");
        options.Tunnel = tunnel;
        using RedisConnection connection = new(options);
        using RedisRecord record = new RedisElectionOptions().Open(connection, Election, ownsConnection: false);
        IConnectionMultiplexer redis = await connection.OpenAsync(CancellationToken.None);
        await Eventually.IsTrueAsync("the connection for commands is open", () => redis.IsConnected);

        Task changed = record.WaitForChangeAsync("an earlier version", CancellationToken.None);
        changed.IsCompleted.ShouldBeFalse(changed.Exception?.Message);
        tunnel.MayConnect.SetResult();

        await changed.WaitAsync(Eventually.Deadline);
    }

    private Task<LeaderElectionException> FailureAsync(string connectionString)
    {
        LeaderElection candidate =
            Candidate(new() { ConnectionString = connectionString, AttemptTimeout = TimeSpan.FromMinutes(1) });
        return Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());
    }

    private sealed class LateSubscriber : Tunnel
    {
        public TaskCompletionSource MayConnect { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ValueTask BeforeSocketConnectAsync(
            EndPoint endPoint, ConnectionType connectionType, Socket? socket, CancellationToken cancellationToken) =>
            connectionType == ConnectionType.Subscription ? new(MayConnect.Task) : ValueTask.CompletedTask;
    }

    /// <summary>Counts the multiplexers that the client returns, connected or not.</summary>
    private sealed class MultiplexerCounter : DefaultOptionsProvider
    {
        public int Count { get; private set; }

        public override Task AfterConnectAsync(ConnectionMultiplexer multiplexer, Action<string> log)
        {
            Count++;
            return Task.CompletedTask;
        }
    }
}
