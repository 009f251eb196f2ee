using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MySqlConnector;

namespace Tenure.Sql.Tests;

/// <summary>Products that only speak MySQL's protocol. Their stand-in is a MariaDB that reports their version.</summary>
[Trait("Category", "All")]
public sealed class MySqlLookalikeTests
{
    [SkippableTheory]
    [InlineData("8.0.11-TiDB-v8.5.0")]
    [InlineData("8.0.30-Vitess")]
    [InlineData("8.0.23-PlanetScale")]
    public async Task A_fence_is_refused_and_the_host_does_not_start(string version)
    {
        await using MySqlServer standIn = await MySqlServer.StartMariaDbAsync();
        await standIn.KillAsync();
        await standIn.ServeAsync([$"--version={version}"]);
        await using MySqlDataSource source = new(standIn.ConnectionString);
        await using DbConnection connection = await source.OpenConnectionAsync();
        await using DbDataSource oracles = MySql.Data.MySqlClient.MySqlClientFactory.Instance.CreateDataSource(
            $"Server=127.0.0.1;Port={standIn.Port};Database=app;User ID=app;Password=app");
        SqlFence fence = new("report");
        FencingToken token = FencingToken.Create("report", 1, "a");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<DbDataSource>(source).AddTenure("shop").AddJob<object>("job", "@daily", (_, _) => Task.CompletedTask);
        using IHost host = builder.Build();
        Func<Task>[] uses =
        [
            () => fence.ProvisionAsync(connection),
            () => fence.RaiseAsync(connection, token),
            () => fence.ExecuteAsync(source, token, (_, _, _) => Task.CompletedTask),
            () => fence.ExecuteAsync(oracles, token, (_, _, _) => Task.CompletedTask),
            () => SqlFence.ForGroup("billing").ProvisionAsync(connection),
            () => host.StartAsync(),
        ];

        foreach (Func<Task> use in uses)
            (await Should.ThrowAsync<NotSupportedException>(use)).Message.ShouldContain($"{version} cannot hold a fence");
    }
}
