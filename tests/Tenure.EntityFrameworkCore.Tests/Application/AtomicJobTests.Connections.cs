using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using static Tenure.EntityFrameworkCore.Tests.AtomicHost;

namespace Tenure.EntityFrameworkCore.Tests;

// The container's connection in a job that is not atomic.
public abstract partial class AtomicJobTests
{
    [SkippableTheory]
    [InlineData("command")]
    [InlineData("synchronous")]
    [InlineData("reader")]
    [InlineData("transaction")]
    [InlineData("data source")]
    [InlineData("data source's command")]
    [InlineData("context's transaction")]
    public async Task Dapper_commits_by_itself_in_a_plain_job_until_a_later_leader_has_raised_the_fence(string way)
    {
        DbConnection own = database.Open().Database.GetDbConnection();
        await using DbDataSource source = DbProviderFactories.GetFactory(own)!.CreateDataSource(own.ConnectionString);
        await using AtomicHost host = new(database)
        {
            IsAtomic = false,
            Register = services => Register(services, way == "context's transaction" ? "shared connection" : "scoped").AddSingleton(source),
        };

        await host.RunAsync(async job =>
        {
            await WriteAsync(job, way, "rightful");
            (await ReadBesideAsync()).ShouldBe(["seed", "rightful"]);
            await own.OpenAsync();
            await new SqlFence(host.Name).RaiseAsync(own, FencingToken.Create(host.Name, Leadership.Current!.Token.Number + 1, "next"));
            await own.CloseAsync();
            await Should.ThrowAsync<FenceRefusedException>(() => job.PublishAsync(handler => WriteAsync(handler, way, "stale")));
        });

        (await database.ReadAsync()).ShouldBe(["seed", "rightful"]);

        Task<string[]> ReadBesideAsync()
        {
            using (ExecutionContext.SuppressFlow()) return Task.Run(database.ReadAsync);
        }
    }

    [SkippableFact]
    public async Task The_write_of_a_reader_that_is_left_open_commits_as_without_Tenure()
    {
        await using AtomicHost host = new(database) { IsAtomic = false };

        await host.RunAsync(async job =>
        {
            using DataTable table = new();
            table.Load(await job.Connection.ExecuteReaderAsync("SELECT text FROM orders"));
            await job.Connection.ExecuteReaderAsync($"{Insert}; SELECT 1", new { text = $"after {table.Rows[0][0]}" });
        });

        (await database.ReadAsync()).ShouldBe(["seed", "after seed"]);
    }

    private static async Task WriteAsync(Code job, string way, string text)
    {
        switch (way)
        {
            case "command":
                await job.Connection.ExecuteAsync(Insert, new { text });
                break;
            case "synchronous":
                job.Connection.Execute(Insert, new[] { new { text } });
                break;
            case "reader":
                (await job.Connection.QuerySingleAsync<long>($"{Insert}; SELECT count(*) FROM orders", new { text })).ShouldBe(2);
                break;
            case "transaction":
                await job.Connection.OpenAsync();
                await using (DbTransaction undone = await job.Connection.BeginTransactionAsync())
                    await job.Connection.ExecuteAsync(Insert, new { text = "rolled back" }, undone);
                await using (DbTransaction transaction = await job.Connection.BeginTransactionAsync())
                {
                    await job.Connection.ExecuteAsync(Insert, new { text }, transaction);
                    await transaction.CommitAsync();
                }

                await job.Connection.CloseAsync();
                break;
            case "data source":
                await using (DbConnection connection = await job.Services.GetRequiredService<DbDataSource>().OpenConnectionAsync())
                    await connection.ExecuteAsync(Insert, new { text });
                break;
            case "data source's command":
                await using (DbCommand command = job.Services.GetRequiredService<DbDataSource>().CreateCommand())
                {
                    command.CommandText = Insert.Replace("@text", $"'{text}'", StringComparison.Ordinal);
                    await command.ExecuteNonQueryAsync();
                }

                break;
            default:
                await using (IDbContextTransaction transaction = await job.Shop.Database.BeginTransactionAsync())
                {
                    await job.Connection.ExecuteAsync(Insert, new { text }, transaction.GetDbTransaction());
                    await transaction.CommitAsync();
                }

                break;
        }
    }
}
