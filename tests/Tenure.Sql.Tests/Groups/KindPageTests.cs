using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>The change from a leader to a group, as in docs/reference/groups.md.</summary>
[Trait("Category", "All")]
public sealed class KindPageTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    [SkippableFact]
    public async Task A_leader_becomes_a_group_and_a_leader_again_and_each_former_token_is_refused()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(await database.ConnectionStringAsync());
        await using DbConnection connection = await source.OpenConnectionAsync();
        await new SqlFence("outbox").ProvisionAsync(connection);
        using IHost leader = await StartAsync(source, AddLeader);
        await WriteAsync(leader, connection);

        await SqlFence.ForGroup("outbox").ProvisionAsync(connection);
        using IHost member = await StartAsync(source, AddGroup);
        await ReplaceAsync(leader, member, connection);
        using IHost again = await StartAsync(source, AddLeader);
        await ReplaceAsync(member, again, connection);
        using IHost last = await StartAsync(source, AddGroup);
        await ReplaceAsync(again, last, connection);
        await last.StopAsync();
    }

    private static void AddLeader(HostApplicationBuilder builder)
    {
        builder.Services.AddLeaderElection("outbox")
            .UsePostgres()
            .WithSqlFence()
            .RunWhileLeader<Relay>();
    }

    private static void AddGroup(HostApplicationBuilder builder)
    {
        builder.Services.AddLeaderElection("outbox")
            .UsePostgres()
            .WithSqlFence()
            .RunForEachName<TenantRelay, Tenants>();
    }

    private static async Task ReplaceAsync(IHost old, IHost next, DbConnection connection)
    {
        await Eventually.IsTrueAsync("the new replica reports that it waits", async cancellationToken =>
            (await next.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(cancellationToken)).Entries.Single().Value
                is { Status: HealthStatus.Degraded } entry && entry.Data["problems"] is "other_kind");
        await WriteAsync(old, connection);
        next.Services.GetRequiredService<Started>().Token.ShouldBeNull();

        await old.StopAsync();

        await WriteAsync(next, connection);
        await Should.ThrowAsync<FenceRefusedException>(WriteAsync(old, connection));
    }

    /// <summary>Writes with a copy of the work's token, of which only the database knows whether it is stale.</summary>
    private static async Task WriteAsync(IHost host, DbConnection connection)
    {
        Started started = host.Services.GetRequiredService<Started>();
        await Eventually.IsTrueAsync("the work starts", () => started.Token is not null);
        SqlFence fence = started.Token!.Scope == "outbox" ? new("outbox") : SqlFence.ForGroup("outbox");
        await fence.ExecuteAsync(connection, FencingToken.Parse($"{started.Token}"), (_, _, _) => Task.CompletedTask);
    }

    private static async Task<IHost> StartAsync(NpgsqlDataSource source, Action<HostApplicationBuilder> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(source).AddSingleton<DbDataSource>(source).AddSingleton<Started>();
        builder.Services.AddHealthChecks().AddLeaderElection("outbox");
        add(builder);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Started
    {
        public FencingToken? Token { get; private set; }

        public Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            Token = leadership.Token;
            return Task.Delay(Timeout.Infinite, lost);
        }
    }

    private sealed class Relay(Started started) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => started.RunAsync(leadership, lost);
    }

    private sealed class TenantRelay(Started started) : IPartitionWork
    {
        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => started.RunAsync(leadership, lost);
    }

    private sealed class Tenants : INameSource
    {
        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IEnumerable<string>>(["acme"]);
    }
}
