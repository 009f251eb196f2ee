using System.Data.Common;
using System.Net;
using Dapper;
using MySqlConnector;
using Tenure.Contract;

namespace Tenure.Sql.Tests;

/// <summary>The application moves to another server of MySQL or MariaDB, and the former one stays up.</summary>
/// <remarks>Oracle's driver keeps one list of hosts for the whole process, so no other test may run meanwhile.</remarks>
[Collection(nameof(ServerSwitchTests))]
[CollectionDefinition(nameof(ServerSwitchTests), DisableParallelization = true)]
public sealed class ServerSwitchTests : ElectionTestBase
{
    public enum Driver { MySqlConnector, Oracle }

    [Theory]
    [InlineData("Server=db", null)]
    [InlineData("Server=db;Connection Lifetime=0;Pooling=true", null)]
    [InlineData("Data Source=db,1433", null)]
    [InlineData("ConnectionLifeTime=2;Server=a,b", 1)]
    [InlineData("Connection Lifetime=3600", 10)]
    [InlineData("Load Balance Timeout=30", 3)]
    [InlineData("DNS Check Interval=5", 1)]
    [InlineData("Pooling=False", 10)]
    [InlineData("Host=10.0.0.1, 10.0.0.2", 10)]
    public void The_connection_returns_to_a_pool_that_may_move(string settings, int? seconds) =>
        (PoolSettings.ReplacementInterval(settings)?.TotalSeconds).ShouldBe(seconds);

    [SkippableFact]
    public Task A_leader_follows_the_name() => ShouldFollowNameAsync(MySqlServer.StartMariaDbAsync, Driver.MySqlConnector);

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task A_leader_follows_the_name_with_Oracles_server_and_driver() =>
        ShouldFollowNameAsync(MySqlServer.StartMySqlAsync, Driver.Oracle);

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(Driver.MySqlConnector)]
    [InlineData(Driver.Oracle)]
    public async Task Of_two_hosts_candidates_and_observers_leave_a_read_only_former_primary(Driver driver)
    {
        await using MySqlServer former = await MySqlServer.StartMariaDbAsync(), next = await MySqlServer.StartMariaDbAsync();
        await ExecuteAsync(former, "SET GLOBAL read_only = 1");
        // The hosts of a connection string share one port.
        using HostName second = new(next.Port, new IPEndPoint(IPAddress.Parse("127.0.0.2"), former.Port));
        string hosts = $"Server=127.0.0.1,127.0.0.2;Port={former.Port}";
        await using DbDataSource source = Source(driver, hosts), observers = Source(driver, hosts);
        using LeaderElection candidate = Candidate(source), observer = Candidate(observers);

        await using Leadership leadership = await CampaignAsync(candidate);

        // Oracle's driver chooses hosts at random, so an observer's pool may have only the former primary.
        if (driver == Driver.Oracle) return;
        await UntilAsync("the observer finds the leader", async () => await observer.GetLeaderAsync() is not null);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_connection_while_new_ones_fail_or_are_read_only()
    {
        await using MySqlServer primary = await MySqlServer.StartMariaDbAsync(), replica = await MySqlServer.StartMariaDbAsync();
        await ExecuteAsync(replica, "SET GLOBAL read_only = 1");
        using PortLease absent = PortLease.Take();
        using HostName name = new(primary.Port);
        await using DbDataSource source = Source(Driver.MySqlConnector, $"Port={name.Port};Connection Lifetime=1");
        using LeaderElection candidate = Candidate(source);
        await using Leadership leadership = await CampaignAsync(candidate);

        foreach (int target in new[] { absent.Number, replica.Port })
        {
            name.Target = target;
            await name.ConnectedAsync(times: 2);
            await RenewedAsync(leadership);
        }
    }

    private static DbDataSource Source(Driver driver, string settings)
    {
        DbConnectionStringBuilder merged = new()
        {
            ConnectionString =
                $"Server=127.0.0.1;Database=app;User ID=app;Password=app;SSL Mode=Disabled;AllowPublicKeyRetrieval=true;{settings}",
        };
        return driver == Driver.Oracle
            ? MySql.Data.MySqlClient.MySqlClientFactory.Instance.CreateDataSource(merged.ConnectionString)
            : new MySqlDataSource(merged.ConnectionString);
    }

    private static async Task ExecuteAsync(MySqlServer server, string statement)
    {
        await using MySqlConnection admin = new($"{server.AdminConnectionString};Pooling=false");
        await admin.ExecuteAsync(statement);
    }

    private async Task ShouldFollowNameAsync(Func<Task<MySqlServer>> start, Driver driver)
    {
        await using MySqlServer former = await start(), next = await start();
        // A server without the table would look like a restore, for which the leader waits.
        await using (DbDataSource direct = Source(Driver.MySqlConnector, $"Port={next.Port}"))
        {
            using LeaderElection earlier = Candidate(direct);
            await (await CampaignAsync(earlier)).DisposeAsync();
        }

        using HostName name = new(former.Port);
        await using DbDataSource source = Source(driver, $"Port={name.Port};Connection Lifetime=1");
        using LeaderElection candidate = Candidate(source);
        await using Leadership leadership = await CampaignAsync(candidate);
        await name.ConnectedAsync(times: 2);
        await RenewedAsync(leadership);

        name.Target = next.Port;

        // The other server does not have its lease.
        await LostAsync(leadership);
    }

    private LeaderElection Candidate(DbDataSource source) => SqlElection.Create(
        Election,
        source,
        new SqlElectionOptions { AttemptTimeout = Deadline },
        new LeaderElectionOptions { LeaseDuration = Deadline * 2, RenewInterval = TimeSpan.FromMilliseconds(200) });
}
