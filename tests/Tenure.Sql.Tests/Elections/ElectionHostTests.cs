using System.Data.Common;
using Dapper;
using Microsoft.Data.SqlClient;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using MySqlConnector;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Runs hosts with <c>UseSql</c>, also the example of docs/reference/backends.md and those that are set up wrongly.</summary>
[Collection(nameof(MariaDatabase))]
public sealed class ElectionHostTests(MariaDatabase maria, SqlServerDatabase sqlServer)
    : IClassFixture<SqlServerDatabase>, IDisposable
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly TempFolder _folder = new();

    private string Sqlite => $"Data Source={_folder["elections.db"]}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_example_of_the_page_is_in_this_file() => new ManualPage("docs/reference/backends.md").ShouldHaveItsCodeInThisFile();

    [SkippableFact]
    public async Task A_host_elects_and_fences_in_the_data_source_of_its_container()
    {
        (HostApplicationBuilder builder, string connectionString) = (_builder, await maria.ConnectionStringAsync());
        await using (DbConnection connection = await maria.OpenAsync())
            await new SqlFence("report").ProvisionAsync(connection);

        builder.Services.AddSingleton<DbDataSource>(_ => new MySqlDataSource(connectionString));
        builder.Services.AddLeaderElection("report")
            .UseSql()
            .WithSqlFence()
            .RunWhileLeader<Report>();

        await ShouldLeadAsync();
    }

    [Fact]
    public async Task A_host_elects_through_a_connection_factory()
    {
        (HostApplicationBuilder builder, string connectionString) = (_builder, Sqlite);

        builder.Services.AddLeaderElection("report")
            .UseSql(() => new SqliteConnection(connectionString))
            .RunWhileLeader<Report>();

        await ShouldLeadAsync();
    }

    [SkippableFact]
    public async Task A_host_elects_and_fences_on_SQL_Server()
    {
        (HostApplicationBuilder builder, string connectionString) = (_builder, await sqlServer.ConnectionStringAsync());
        await using (DbConnection connection = await sqlServer.OpenAsync())
            await new SqlFence("report", new() { Dialect = SqlDialect.SqlServer }).ProvisionAsync(connection);

#pragma warning disable TEN9001 // Not tested against a real server.
        builder.Services.AddSingleton(SqlClientFactory.Instance.CreateDataSource(connectionString));
        builder.Services.AddLeaderElection("report")
            .UseSql(sql => sql.Dialect = SqlDialect.SqlServer)
            .WithSqlFence(new SqlFenceOptions { Dialect = SqlDialect.SqlServer })
            .RunWhileLeader<Report>();

        await ShouldLeadAsync();
    }

    [SkippableFact]
    public async Task A_program_elects_without_a_host()
    {
        await using MySqlDataSource dataSource = new(await maria.ConnectionStringAsync());

        using LeaderElection election = SqlElection.Create("cleanup", dataSource);
        await using Leadership leadership = await election.CampaignAsync();

        leadership.Token.Scope.ShouldBe("cleanup");
    }

    [Fact]
    public async Task A_function_that_returns_the_data_source_is_called_once_also_with_a_preference()
    {
        int calls = 0;
        _builder.Services.AddLeaderElection("report", options => options.Preference = Preference.Preferred)
            .UseSql(_ => Source())
            .RunWhileLeader<Report>();

        await ShouldLeadAsync();

        calls.ShouldBe(1);

        DbDataSource Source()
        {
            calls++;
            return SqliteFactory.Instance.CreateDataSource(Sqlite);
        }
    }

    [Fact]
    public async Task A_configuration_sets_the_options()
    {
        _builder.Configuration["Sql:Table"] = "leaders";
        _builder.Configuration["Sql:PollInterval"] = "00:00:00.1";
        _builder.Services.AddSingleton(SqliteFactory.Instance.CreateDataSource(Sqlite))
            .AddLeaderElection("report").UseSql(_builder.Configuration.GetSection("Sql")).RunWhileLeader<Report>();

        await ShouldLeadAsync();

        await using SqliteConnection connection = new(Sqlite);
        (await connection.ExecuteScalarAsync<string>("SELECT min(name) FROM leaders")).ShouldBe("report");
    }

    [Fact]
    public Task A_container_without_a_data_source_stops_the_host() =>
        ShouldNotStartAsync<InvalidOperationException>(election => election.UseSql(), "found no DbDataSource");

    [Fact]
    public Task PostgreSQL_is_sent_to_its_own_backend() => ShouldNotStartAsync<ArgumentException>(
        election => election.UseSql(NpgsqlDataSource.Create("Host=127.0.0.1")), "call UsePostgres");

    [Fact]
    public Task SQL_Server_is_used_only_on_request() => ShouldNotStartAsync<ArgumentException>(
        election => election.UseSql(() => new SqlConnection()),
        "set SqlElectionOptions.Dialect to SqlDialect.SqlServer");

    [Fact]
    public Task A_table_needs_a_plain_name() => ShouldNotStartAsync<OptionsValidationException>(
        election => election.UseSql(() => new SqliteConnection(Sqlite), sql => sql.Table = "a; DROP TABLE b"),
        "must be table or schema.table");

    private async Task ShouldNotStartAsync<TException>(Action<LeaderElectionBuilder> use, string text)
        where TException : Exception
    {
        use(_builder.Services.AddLeaderElection("report").RunWhileLeader((_, _) => Task.CompletedTask));
        using IHost host = _builder.Build();

        (await Should.ThrowAsync<TException>(() => host.StartAsync())).Message.ShouldContain(text);
    }

    private async Task ShouldLeadAsync()
    {
        TaskCompletionSource led = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _builder.Services.AddSingleton(led);
        using IHost host = _builder.Build();
        await host.StartAsync();
        await led.Task.WaitAsync(Eventually.Deadline);
        await host.StopAsync();
    }

    private sealed class Report(TaskCompletionSource led) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            led.TrySetResult();
            return Task.Delay(Timeout.Infinite, lost);
        }
    }
}
