using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Runs the uses of <see cref="SqlFence"/> that docs/reference/fences.md describes, and a host with a fence.</summary>
public sealed partial class ManualTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    [SkippableFact]
    public async Task A_host_registers_the_fence_with_one_line()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        HostApplicationBuilder builder = Builder(source);

        builder.Services.AddLeaderElection("report")
            .UsePostgres()
            .WithSqlFence()
            .RunWhileLeader<Report>();

        await ShouldReportAsync(builder, source);
    }

    [SkippableFact]
    public async Task A_host_takes_a_fence_that_the_program_created()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        HostApplicationBuilder builder = Builder(source);
        SqlFence fence = new("report");
        builder.Services.AddSingleton(fence);

        builder.Services.AddLeaderElection("report")
            .UsePostgres(postgres => postgres.FenceTable = "tenure_fence")
            .WithFence(services => fence.Over(services.GetRequiredService<DbDataSource>()))
            .RunWhileLeader<Report>();

        await ShouldReportAsync(builder, source);
    }

    [SkippableFact]
    public async Task A_leader_without_a_host_writes_to_a_guarded_table()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using DbConnection connection = await source.OpenConnectionAsync();
        await using Entries context = new(new DbContextOptionsBuilder<Entries>().UseNpgsql(connection).Options);
        using LeaderElection election = PostgresElection.Create("report", new() { ConnectionString = source.ConnectionString });
        await using Leadership leadership = await election.CampaignAsync();
        (int id, int day) = (1, 1);
        MigrationBuilder migrationBuilder = new(activeProvider: null);

        migrationBuilder.Sql(new SqlFence("report").GuardScript(SqlDialect.PostgreSql, "report"));
        await connection.ExecuteAsync(migrationBuilder.Operations.Cast<SqlOperation>().Single().Sql);

        var fence = new SqlFence("report");
        await fence.RaiseAsync(connection, leadership.Token);

        int changed;
        do
        {
            changed = await connection.ExecuteAsync(
                $"UPDATE job SET done = true WHERE id = @id AND {fence.Condition(connection, leadership.Token)}", new { id });
        }
        while (changed == 0 && await fence.EnsureRaisedAsync(connection, leadership.Token));

        await BeginAsync();
        await CheckAsync();

        changed.ShouldBe(1);
        (await connection.ExecuteScalarAsync<int>("SELECT count(*) FROM report")).ShouldBe(2);

        async Task BeginAsync()
        {
            await using var transaction = await fence.BeginTransactionAsync(connection, leadership.Token);
            await connection.ExecuteAsync("INSERT INTO report (day) VALUES (@day)", new { day }, transaction);
            await transaction.CommitAsync();
        }

        async Task CheckAsync()
        {
            await using var transaction = await context.Database.BeginTransactionAsync();
            await fence.CheckAsync(transaction.GetDbTransaction(), leadership.Token);
            await context.Database.ExecuteSqlAsync($"INSERT INTO report (day) VALUES ({day})");
            await transaction.CommitAsync();
        }
    }

    [SkippableFact]
    public async Task The_work_of_each_election_gets_its_own_fence_already_raised()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using (DbConnection connection = await source.OpenConnectionAsync()) await new SqlFence("other").ProvisionAsync(connection);
        HostApplicationBuilder builder = Builder(source);
        List<Task> checks = [];
        foreach (string name in new[] { "report", "other" })
        {
            TaskCompletionSource done = new();
            checks.Add(done.Task);
            builder.Services.AddLeaderElection(name).UsePostgres().WithSqlFence().RunWhileLeader(async (services, leadership, lost) =>
            {
                await using DbConnection connection = source.CreateConnection();
                services.GetRequiredService<SqlFence>().Condition(connection, leadership.Token);
                done.TrySetResult();
                await Task.Delay(Timeout.Infinite, lost);
            });
        }

        using IHost host = builder.Build();
        await host.StartAsync();

        await Task.WhenAll(checks).WaitAsync(Eventually.Deadline);
        Should.Throw<InvalidOperationException>(() => host.Services.GetService<SqlFence>()).Message.ShouldContain("FromKeyedServices");
        await host.StopAsync();
    }

    [SkippableTheory]
    [InlineData("no data source", "found no DbDataSource")]
    [InlineData("no fence", "has no fence for the election 'other'")]
    [InlineData("another election", "'report'")]
    public async Task A_host_with_a_wrong_fence_does_not_start(string mistake, string message)
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("other").UsePostgres(source.ConnectionString)
            .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        _ = mistake switch
        {
            "no data source" => election.WithSqlFence(),
            "no fence" => election.WithSqlFence(_ => source),
            _ => election.WithFence(_ => new SqlFence("report").Over(source)),
        };
        using IHost host = builder.Build();

        (await Should.ThrowAsync<Exception>(() => host.StartAsync())).Message.ShouldContain(message);
    }

    private static HostApplicationBuilder Builder(NpgsqlDataSource source)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(source).AddSingleton<DbDataSource>(source);
        return builder;
    }

    private static async Task ShouldReportAsync(HostApplicationBuilder builder, DbDataSource source)
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await using DbConnection connection = source.CreateConnection();
        await Eventually.IsTrueAsync("the leader writes", _ => connection.ExecuteScalarAsync<bool>("SELECT count(*) > 0 FROM report"));
        await host.StopAsync();
    }

    private async Task<NpgsqlDataSource> CreateDatabaseAsync()
    {
        string name = $"manual_{Guid.NewGuid():n}";
        await using DbConnection admin = await database.OpenAsync();
        await admin.ExecuteAsync($"CREATE DATABASE {name}");
        NpgsqlDataSource source = NpgsqlDataSource.Create($"{await database.ConnectionStringAsync()};Database={name}");
        await using DbConnection connection = await source.OpenConnectionAsync();
        await connection.ExecuteAsync("CREATE TABLE report (day int); CREATE TABLE job AS SELECT 1 AS id, false AS done");
        await new SqlFence("report").ProvisionAsync(connection);
        return source;
    }

    internal sealed class Report(SqlFence fence, DbDataSource database) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            await fence.ExecuteAsync(database, leadership.Token, async (connection, transaction, cancellationToken) =>
            {
                await connection.ExecuteAsync("INSERT INTO report (day) VALUES (@day)", new { day = 1 }, transaction);
            }, lost);
        }
    }
}
