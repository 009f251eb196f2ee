using System.Globalization;
using Npgsql;

namespace Tenure.Postgres.Tests;

/// <summary>The commands of docs/backends/moving.md, unchanged, from PostgreSQL to a cluster that speaks etcd's API.</summary>
[Trait("Category", "All")]
public sealed class MovingTests(SharedPostgres shared) : IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task The_fence_accepts_the_first_leader_after_the_move_and_refuses_the_last_one_before()
    {
        PostgresServer server = await shared.Server;
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 1));
        await using NpgsqlConnection connection = new(server.ConnectionString);
        await connection.OpenAsync();
        SqlFence fence = new("report");
        await fence.ProvisionAsync(connection);
        using LeaderElection old = PostgresElection.Create(
            "report", new PostgresOptions { ConnectionString = server.ConnectionString }, new LeaderElectionOptions { TokensAbove = 4710 });
        Leadership last = await old.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        await fence.RaiseAsync(connection, last.Token);
        await last.ResignAsync();

        CommandOutput moved = await RunPageAsync(server, cluster);

        moved.ExitCode.ShouldBe(0, moved.ErrorText);
        await fence.RaiseAsync(
            connection, FencingToken.Create("report", long.Parse(moved.Lines[^1], CultureInfo.InvariantCulture), "first"));
        await Should.ThrowAsync<FenceRefusedException>(fence.RaiseAsync(connection, last.Token));
    }

    private static async Task<CommandOutput> RunPageAsync(PostgresServer server, TenureCluster cluster)
    {
        string page = await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "docs/backends/moving.md"));
        string steps = string.Concat(page.Split("```sh\n").Skip(1).Select(block => block.Split("```")[0]));
        NpgsqlConnectionStringBuilder database = new(server.ConnectionString);
        return await Command.RunAsync(
            "sh",
            ["-ec", $"tenure() {{ '{TenureCommand.Program}' '{TenureCommand.File}' \"$@\"; }}\n{steps}"],
            environment: new Dictionary<string, string>
            {
                ["PGHOST"] = database.Host!,
                ["PGPORT"] = $"{database.Port}",
                ["PGUSER"] = database.Username!,
                ["PGDATABASE"] = database.Database!,
                ["ETCDCTL_ENDPOINTS"] = cluster.Endpoints,
            },
            within: 2 * Eventually.Deadline);
    }
}
