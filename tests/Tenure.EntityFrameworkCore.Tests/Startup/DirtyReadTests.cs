using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Hosting;
using MySqlConnector;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Startup steps on a server whose default isolation level is READ UNCOMMITTED.</summary>
public abstract class DirtyReadTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    [SkippableFact]
    public async Task A_step_whose_commit_never_comes_does_not_count_as_done()
    {
        await database.ResetAsync();
        await using MySqlConnection other = new($"{database.MySql.AdminConnectionString};Pooling=false");
        await other.OpenAsync();
        await other.ExecuteAsync("SET GLOBAL TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
        await StartAsync();
        await other.ExecuteAsync("UPDATE tenure_fence_position SET number = 0");
        await using DbTransaction unfinished = await other.BeginTransactionAsync();
        await other.ExecuteAsync("UPDATE tenure_fence_position SET number = 1", transaction: unfinished);
        string before = await CountWaitsAsync();

        Task start = StartAsync();
        await Eventually.IsTrueAsync("the host waits or starts", async _ => start.IsCompleted || await CountWaitsAsync() != before);
        await unfinished.RollbackAsync();
        await start;

        (await database.ReadAsync()).ShouldBe(["seed", "step", "step"]);

        async Task<string> CountWaitsAsync() =>
            (await other.QuerySingleAsync<(string, string)>("SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_waits'", null, unfinished)).Item2;
    }

    /// <summary>A pooled session could still have the level of its last transaction.</summary>
    private async Task StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<Shop>(options => TestContext.AllowMany(options)
            .UseMySql($"{database.MySql.ConnectionString};Pooling=false", ServerVersion.AutoDetect(database.MySql.ConnectionString)));
        builder.Services.AddTenure<Shop>("steps")
            .ConfigureElections(election => election.UseInMemory().Configure(options => options.LeaseDuration = TimeSpan.FromMinutes(5)))
            .SeedAtStartup<Shop>("seed", "1", (shop, _) => shop.AddOrderAsync("step"));
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }
}

[Trait("Category", "All")]
public sealed class MariaDbDirtyReadTests(MariaDatabase database) : DirtyReadTests<MariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlDirtyReadTests(MySqlDatabase database) : DirtyReadTests<MySqlDatabase>(database);
