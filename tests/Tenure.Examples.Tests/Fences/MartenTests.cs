using System.Data.Common;
using Marten;
using Npgsql;
using SessionOptions = Marten.Services.SessionOptions;

namespace Tenure.Examples.Tests;

[Trait("Category", "All")]
public sealed class MartenTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [SkippableFact]
    public async Task A_job_stores_a_document()
    {
        string connectionString = await CreateShopAsync();
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(connectionString));
        builder.Services.AddSingleton<IDocumentStore>(_ => DocumentStore.For(connectionString));
        builder.Services.AddTenure("shop").AddJob<Import>("import", "@never", (job, token) => job.RunAsync(token));
        await StartAsync();

        await RunAsync("import");
    }

    public sealed class Order
    {
        public Guid Id { get; set; }

        public string? Text { get; set; }
    }

    private sealed class Import(SqlFence fence, IDocumentStore store)
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            await using NpgsqlConnection connection = store.Storage.Database.CreateConnection();
            await fence.ExecuteAsync(connection, Leadership.Current!.Token, async (_, transaction, token) =>
            {
                await using var session = store.LightweightSession(SessionOptions.ForTransaction((NpgsqlTransaction)transaction));
                session.Store(new Order { Text = "imported" });
                await session.SaveChangesAsync(token);
            }, cancellationToken);
        }
    }
}
