using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Behind PgBouncer in transaction mode, each transaction of a connection may use another session.</summary>
[Trait("Category", "All")]
public sealed class PgBouncerTests
{
    private static readonly FencingToken Former = FencingToken.Create("report", 1, "a"), Next = FencingToken.Create("report", 2, "b");

    [SkippableTheory]
    [InlineData("execute")]
    [InlineData("reopen after")]
    [InlineData("reopen before")]
    [InlineData("check")]
    public async Task No_write_of_a_former_leader_lands(string way)
    {
        Installed.Program("pgbouncer", "pgbouncer");
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using Pooler pooler = await Pooler.StartAsync(server, sessions: 5);
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(pooler.ConnectionString + ";No Reset On Close=true");
        await using DbConnection former = await source.OpenConnectionAsync(), next = await source.OpenConnectionAsync();
        SqlFence fence = new("report");
        await fence.ProvisionAsync(next);
        await next.ExecuteAsync("CREATE TABLE report (day int)");

        if (way == "execute")
        {
            await Should.ThrowAsync<FenceException>(() => fence.ExecuteAsync(former, Former, (_, _, _) => TakeOverAndWriteAsync()));
        }
        else if (way == "check")
        {
            await fence.RaiseAsync(former, Former);
            await using DbTransaction transaction = await former.BeginTransactionAsync();
            await fence.CheckAsync(transaction, Former);
            await LoseSessionAsync();
            (await Should.ThrowAsync<FenceException>(former.OpenAsync)).Message.ShouldContain("Retry on a new one");
            await TakeOverAndWriteAsync();
        }
        else
        {
            await using DbTransaction transaction = await fence.BeginTransactionAsync(former, Former);
            if (way == "reopen before")
            {
                await LoseSessionAsync();
                await former.OpenAsync();
                // The present leader can begin again.
                await fence.BeginTransactionAsync(former, Former);
                await former.ExecuteAsync("INSERT INTO report VALUES (1)");
                await LoseSessionAsync();
                await former.OpenAsync();
            }

            await TakeOverAndWriteAsync();
        }

        (await next.ExecuteScalarAsync<int>("SELECT count(*) FROM report")).ShouldBe(0);

        Task LoseSessionAsync() => Record.ExceptionAsync(() => former.ExecuteAsync("SELECT pg_terminate_backend(pg_backend_pid())"));

        async Task TakeOverAndWriteAsync()
        {
            await new SqlFence("report").RaiseAsync(next, Next);
            for (int attempt = 0; attempt < 3; attempt++)
            {
                await Record.ExceptionAsync(() => former.ExecuteAsync("INSERT INTO report VALUES (1)"));
                if (attempt == 1) await Record.ExceptionAsync(() => fence.BeginTransactionAsync(former, Former));
            }
        }
    }
}
