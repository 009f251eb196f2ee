using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.Sql.Tests;

/// <summary>Runs the commands of docs/reference/groups.md, and hosts with the fence of a group.</summary>
public sealed class GroupPageTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>, IDisposable
{
    private static readonly ManualPage Page = new("docs/reference/groups.md");
    private static readonly string[] Names = ["acme", "O'Brien/é "];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Each_tenant_writes_to_a_guarded_table()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using DbConnection connection = await source.OpenConnectionAsync();
        await connection.ExecuteAsync("CREATE TABLE invoice (tenant text)");
        await RunShellAsync(0, source);
        await connection.ExecuteAsync(
            SqlFence.ForGroup("billing").GuardScript(SqlDialect.PostgreSql, "invoice", new() { PartitionColumn = "tenant" }));
        HostApplicationBuilder builder = Builder(source);

        builder.Services.AddLeaderElection("billing")
            .UsePostgres()
            .WithSqlFence()
            .RunForEachName<Invoicing, Tenants>();

        await RunUntilAsync(builder, () => connection.ExecuteScalarAsync<bool>("SELECT count(DISTINCT tenant) = 2 FROM invoice"));
        FenceStatus status = await SqlFence.ForGroup("billing").GetStatusAsync(connection);
        (await RunShellAsync(2, source)).Text.ShouldContain($"#{status.Highest!.Number}@");
    }

    [SkippableFact]
    public async Task Each_partition_writes_to_its_subdirectory()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        string path = _folder["exports"];
        await FencedDirectory.ForGroup("exports", path, new() { OnlyThisMachine = true }).ProvisionAsync();
        HostApplicationBuilder builder = Builder(source);

        builder.Services.AddSingleton(FencedDirectory.ForGroup("exports", path));
        builder.Services.AddLeaderElection("exports")
            .UsePostgres()
            .WithFence<GroupFence<FencedDirectory>>()
            .RunForEachPartition<Export>(count: 4);

        await RunUntilAsync(
            builder, () => Task.FromResult(Enumerable.Range(0, 4).All(number => File.Exists($"{path}/{number}/result.csv"))));
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task The_commands_write_to_a_subdirectory()
    {
        CommandOutput run = await Page.RunShellAsync(1, _folder.FullName);

        run.Text.ShouldContain("highest token 42 of 'exports/7'", customMessage: run.ErrorText);
    }

    [SkippableTheory]
    [InlineData("no fence", "has no fence for the group 'billing'")]
    [InlineData("fence table", "FenceTable: do not set it for a group")]
    [InlineData("no group", "its fence is for the partitions of a group")]
    public async Task A_host_with_a_wrong_fence_does_not_start(string mistake, string message)
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using (DbConnection connection = await source.OpenConnectionAsync()) await new SqlFence("billing").ProvisionAsync(connection);
        HostApplicationBuilder builder = Builder(source);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("billing");
        _ = mistake switch
        {
            "no fence" => election.RunForEachName<Invoicing, Tenants>().WithSqlFence().UsePostgres(),
            "fence table" => election.UsePostgres(postgres => postgres.FenceTable = "tenure_fence").JoinGroup(),
            _ => election.UsePostgres().WithFence(_ => MemoryFence.ForGroup("billing")).RunWhileLeader((_, _) => Task.CompletedTask),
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

    private static async Task RunUntilAsync(HostApplicationBuilder builder, Func<Task<bool>> isDone)
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("each partition has written", _ => isDone());
        await host.StopAsync();
    }

    private async Task<CommandOutput> RunShellAsync(int block, NpgsqlDataSource source)
    {
        NpgsqlConnectionStringBuilder server = new(source.ConnectionString);
        CommandOutput run = await Page.RunShellAsync(block, _folder.FullName, new Dictionary<string, string>
        {
            ["PGHOST"] = server.Host!,
            ["PGPORT"] = $"{server.Port}",
            ["PGUSER"] = server.Username!,
            ["PGDATABASE"] = server.Database!,
        });
        run.ExitCode.ShouldBe(0, run.ErrorText);
        return run;
    }

    private async Task<NpgsqlDataSource> CreateDatabaseAsync()
    {
        string name = $"groups_{Guid.NewGuid():n}";
        await using DbConnection admin = await database.OpenAsync();
        await admin.ExecuteAsync($"CREATE DATABASE {name}");
        return NpgsqlDataSource.Create($"{await database.ConnectionStringAsync()};Database={name}");
    }

    sealed class Tenants : INameSource
    {
        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) => Task.FromResult<IEnumerable<string>>(Names);
    }

    sealed class Invoicing(SqlFence fence, DbDataSource database) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            await fence.ExecuteAsync(database, leadership.Token, (connection, transaction, _) => connection.ExecuteAsync(
                "INSERT INTO invoice (tenant) VALUES (@tenant)", new { tenant = partition.Name }, transaction), lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }

    sealed class Export(GroupFence<FencedDirectory> fences) : IPartitionWork
    {
        public async Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost)
        {
            FencedDirectory directory = fences.For(leadership.Token);
            await directory.WriteAsync("result.csv", "day,total\n"u8.ToArray(), leadership.Token, lost);
            await Task.Delay(Timeout.Infinite, lost);
        }
    }
}
