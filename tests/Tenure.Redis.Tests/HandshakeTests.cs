namespace Tenure.Redis.Tests;

/// <summary>Connections that close during their handshake.</summary>
public sealed class HandshakeTests : RedisTestBase
{
    [Fact]
    public async Task A_wrong_password_is_permanent_although_the_client_reports_a_closed_connection()
    {
        using StandInRedis server = new(StandInRedis.WrongPassword);

        LeaderElectionException failure = await FailureAsync($"{server.Address},password=hunter2");

        failure.IsTransient.ShouldBeFalse(failure.Message);
        failure.Message.ShouldContain("WRONGPASS");
        failure.Message.ShouldNotContain("hunter2");
    }

    /// <summary>The command has a later major version of the client.</summary>
    [Fact]
    public async Task The_command_names_a_wrong_password_although_the_client_reports_a_closed_connection()
    {
        using StandInRedis server = new(StandInRedis.WrongPassword);

        CommandOutput run = await TenureCommand.RunAsync(
            ["leader", "job", "--connection", $"redis://:hunter2@{server.Address}"]);

        run.ErrorLines.ShouldHaveSingleItem().ShouldContain("WRONGPASS");
        run.ErrorText.ShouldNotContain("hunter2");
    }

    /// <summary>A load balancer does this while it has no server.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_closes_without_a_response_is_transient(bool hasTls)
    {
        using StandInRedis server = new("");

        LeaderElectionException failure = await FailureAsync($"{server.Address},password=right,ssl={hasTls}");

        failure.IsTransient.ShouldBeTrue(failure.Message);
        failure.InnerException.ShouldBeOfType<RedisConnectionException>();
    }

    private Task<LeaderElectionException> FailureAsync(string connectionString)
    {
        LeaderElection candidate =
            Candidate(new() { ConnectionString = connectionString, AttemptTimeout = TimeSpan.FromMinutes(1) });
        return Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());
    }
}
