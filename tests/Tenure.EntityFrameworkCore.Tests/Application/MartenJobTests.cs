using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using SessionOptions = Marten.Services.SessionOptions;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Runs the example for Marten in docs/fences/sql.md.</summary>
public sealed class MartenJobTests
{
    [SkippableFact]
    public async Task A_job_stores_a_document_unless_it_is_a_former_leader()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        LineLog log = new(LogLevel.Warning);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log);
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(server.ConnectionString));
        builder.Services.AddSingleton<Marten.IDocumentStore>(_ => Marten.DocumentStore.For(server.ConnectionString));
        builder.Services.AddWorkTester().AddTenure("shop").AddJob<Import>("import", Schedule.Never, (job, token) => job.RunAsync(token));
        using IHost host = builder.Build();
        WorkTester tester = host.Services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("import");
        log.Ids.ShouldBeEmpty();
        tester.IsFormerLeader = true;
        await Should.ThrowAsync<FenceRefusedException>(tester.RunJobAsync("import"));

        (await server.AskAsync("SELECT count(*) FROM mt_doc_order")).ShouldBe(1L);
    }

    private sealed class Import(SqlFence fence, Marten.IDocumentStore store)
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
