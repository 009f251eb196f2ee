using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Data.SqlClient;

namespace Tenure.Sql.Tests;

/// <summary>The real SqlClient and Dapper, against a stand-in for the server.</summary>
/// <remarks>
/// SqlClient opens in two ways. If it has to connect, OpenAsync completes on another thread. A refused session then goes to the
/// pool, where the next attempt finds it without waiting.
/// </remarks>
[Trait("Category", "Liveness")]
public sealed class SqlClientTests
{
    private const string Insert = "INSERT INTO report VALUES (1)";

    private static readonly SqlFenceOptions Options = new() { Dialect = SqlDialect.SqlServer };
    private static readonly FencingToken First = FencingToken.Create("report", 1, "a"), Second = FencingToken.Create("report", 2, "b");

    private readonly SqlFence _fence = new("report", Options);

    public enum Client { Synchronous, Asynchronous, OpenedByDapper, Unpooled, Mars, Wrapped, Opaque }

    public static TheoryData<Client> Clients => [.. Enum.GetValues<Client>().Except([Client.Opaque])];

    [Theory]
    [MemberData(nameof(Clients))]
    [InlineData(Client.Opaque)]
    public Task Work_that_retries_a_statement_at_once_writes_nothing(Client client) => RunAsync(client, async (server, connection) =>
    {
        FenceException error = await Should.ThrowAsync<FenceException>(_fence.ExecuteAsync(connection, First, async (_, transaction, _) =>
        {
            await WriteAsync(client, connection, transaction);
            server.LoseConnectionAt(Insert);
            await ShouldLoseAsync(client, connection, transaction);
            await Should.ThrowAsync<FenceException>(() => WriteAsync(client, connection, transaction));
            for (int retry = 0; retry < 3; retry++) await Should.ThrowAsync<Exception>(() => WriteAsync(client, connection));
        }));

        error.Problem.ShouldBe(FenceProblem.TransactionAborted);
        server.CommittedWrites.ShouldBe(0);
    });

    [Theory]
    [MemberData(nameof(Clients))]
    public Task A_call_can_be_repeated_after_a_loss_at_any_step(Client client) => RunAsync(client, async (server, connection) =>
    {
        string[] steps = ["SET number", "BEGIN TRANSACTION", SqlServerStandIn.FenceCheck, Insert, "COMMIT"];
        foreach ((int before, string step) in steps.Index())
        {
            server.LoseConnectionAt(step);
            await Should.ThrowAsync<SqlException>(CallAsync, step);
            await SqlClientClose.WaitAsync(connection);
            await CallAsync();
            server.CommittedWrites.ShouldBe(before + 1, step);
        }

        Task CallAsync() => _fence.ExecuteAsync(connection, First, (_, transaction, _) => WriteAsync(client, connection, transaction));
    });

    [Theory]
    [InlineData(SqlServerStandIn.FenceCheck)]
    [InlineData(Insert)]
    public Task A_rollback_that_fails_does_not_hide_the_error(string step) => RunAsync(Client.Asynchronous, async (server, connection) =>
    {
        await CallAsync();
        server.FailAt(step);

        await SqlClientClose.DuringRollbackAsync(connection, () => Should.ThrowAsync<SqlException>(CallAsync));

        await CallAsync();
        server.CommittedWrites.ShouldBe(2);

        Task CallAsync() =>
            _fence.ExecuteAsync(connection, First, (_, transaction, _) => WriteAsync(Client.Asynchronous, connection, transaction));
    });

    [Theory]
    [MemberData(nameof(Clients))]
    public Task A_former_leader_cannot_reopen_its_connection(Client client) => RunAsync(client, async (server, connection) =>
    {
        await connection.OpenAsync();
        await using DbTransaction transaction = await _fence.BeginTransactionAsync(connection, First);
        server.LoseConnectionAt(Insert, successor: Second);
        await ShouldLoseAsync(client, connection, transaction);

        for (int retry = 0; retry < 3; retry++) await Should.ThrowAsync<FenceRefusedException>(() => WriteAsync(client, connection));

        server.CommittedWrites.ShouldBe(0);
    });

    /// <summary>If the check loses its connection too, the driver itself calls Close inside the event.</summary>
    [Theory]
    [MemberData(nameof(Clients))]
    public Task A_connection_stays_closed_until_its_check_succeeds(Client client) => RunAsync(client, async (server, connection) =>
    {
        await connection.OpenAsync();
        await using DbTransaction transaction = await _fence.BeginTransactionAsync(connection, First);
        server.LoseConnectionAt(Insert);
        server.LoseConnectionAt(SqlServerStandIn.FenceCheck);
        server.FailAt(SqlServerStandIn.FenceCheck);

        while (server.HasPendingFaults) await ShouldLoseAsync(client, connection, transaction);

        server.CommittedWrites.ShouldBe(0);
        await WriteAsync(client, connection);
        server.CommittedWrites.ShouldBe(1);
    });

    [Fact]
    public Task A_batch_of_partitions_arrives_as_XML_with_any_names() => RunAsync(Client.Asynchronous, async (server, connection) =>
    {
        FencingToken odd = FencingToken.Create("tenants/<\"&'世", 1, "<a>"), stale = FencingToken.Create("tenants/b", 1, "a");
        server.Raise(FencingToken.Create(stale.Scope, 2, "b"));
        await connection.OpenAsync();

        (await SqlFence.ForGroup("tenants", Options).RaiseAsync(connection, [odd, stale])).Single().Message.ShouldContain($"{stale}");
    });

    [Fact]
    public async Task Each_setting_that_causes_waits_gets_one_warning()
    {
        await using SqlServerStandIn server = new() { Delays = ["a missing permission", "a setting"] };
        await using SqlConnection connection = new($"{server.ConnectionString};Pooling=false");
        await connection.OpenAsync();
        using LineLog log = new();
        using LeaderElection candidate = LeaderElection.CreateInMemory("report", new(), loggerFactory: log);
        await using Leadership leadership = await candidate.CampaignAsync();

        await _fence.RaiseAsync(connection, leadership.Token);
        await _fence.ExecuteAsync(connection, leadership.Token, (_, transaction, _) => WriteAsync(default, connection, transaction));

        // The lines of a fence are written in their order.
        await log.WaitForAsync("WriteAccepted");
        log.TextsOf("DatabaseCausesWaits").Select(text => text.Split("', ")[^1]).ShouldBe(server.Delays);
    }

    /// <summary>The connection is disposed of within the deadline, because that would hang too.</summary>
    private static Task RunAsync(Client client, Func<SqlServerStandIn, DbConnection, Task> test) => Task.Run(async () =>
    {
        await using SqlServerStandIn server = new(hasMars: client == Client.Mars);
        await using SqlConnection driver = new($"{server.ConnectionString};Pooling={client != Client.Unpooled}");
        await SqlClientClose.TrackAsync(() =>
            test(server, client is Client.Wrapped or Client.Opaque ? new WrappedConnection(driver, client == Client.Opaque) : driver));
        SqlConnection.ClearPool(driver);
    }).WaitAsync(Eventually.Deadline);

    private static async Task ShouldLoseAsync(Client client, DbConnection connection, DbTransaction transaction)
    {
        await Should.ThrowAsync<SqlException>(() => WriteAsync(client, connection, transaction));
        await SqlClientClose.WaitAsync(connection);
    }

    /// <summary>Dapper closes a connection that it has failed to open, which hides whether the fence did. Other code does not.</summary>
    private static async Task WriteAsync(Client client, DbConnection connection, DbTransaction? transaction = null)
    {
        bool opens = connection.State == ConnectionState.Closed && client != Client.OpenedByDapper;
        if (client == Client.Synchronous)
        {
            if (opens) connection.Open();
            connection.Execute(Insert, transaction: transaction);
            return;
        }

        if (opens) await connection.OpenAsync();
        await connection.ExecuteAsync(Insert, transaction: transaction);
    }
}
