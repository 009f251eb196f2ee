using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

public sealed class SqliteAtomicJobTests(SqliteDatabase database) : AtomicJobTests(database), IClassFixture<SqliteDatabase>
{
    /// <summary>The second handler gets the context of the first, which has a connection by then.</summary>
    [SkippableFact]
    public async Task A_pooled_context_with_an_interceptor_begins_a_transaction()
    {
        await using AtomicHost host = new(Database)
        {
            Register = services => services.AddDbContextPool<Shop>(options => Database.Configure(options.AddInterceptors(new Pragmas()))),
        };

        await host.RunAsync(async job =>
        {
            await job.PublishAsync(handler => handler.Shop.AddOrderAsync("first"));
            await job.PublishAsync(async handler =>
            {
                await using IDbContextTransaction transaction = await handler.Shop.Database.BeginTransactionAsync();
                await handler.Shop.AddOrderAsync("second");
                await transaction.CommitAsync();
            });
            await job.Shop.AddOrderAsync("job");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "first", "second", "job"]);
    }

    private sealed class Pragmas : DbConnectionInterceptor
    {
        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            connection.ExecuteAsync("PRAGMA synchronous = NORMAL");
    }
}
