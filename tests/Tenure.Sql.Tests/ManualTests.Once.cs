using System.Data.Common;
using System.Text;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Sql.Tests;

// Ticks and logs with Dapper, as docs/reference/fences.md describes them.
public sealed partial class ManualTests
{
    private static readonly ManualPage Reference = new("docs/reference/fences.md");

    [SkippableFact]
    public async Task A_scheduled_job_writes_once_with_Dapper()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using (DbConnection setup = source.CreateConnection()) await setup.ExecuteAsync("ALTER TABLE report ADD time timestamptz");
        HostApplicationBuilder builder = Builder(source);

        builder.Services.AddTenure("shop")
            .AddJob<NightlyReport>("report", "30 2 * * *", (job, tick, token) => job.RunAsync(tick, token));

        using IHost host = builder.Build();
        await host.StartAsync();
        ScheduledJob job = host.Services.GetRequiredService<ScheduledJob>();
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
        await job.RunNowAsync();
        await using DbConnection connection = source.CreateConnection();
        await Eventually.IsTrueAsync("the job writes", _ => connection.ExecuteScalarAsync<bool>("SELECT count(time) > 0 FROM report"));
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_job_commits_its_own_transaction_once_until_its_position_is_deleted()
    {
        await using NpgsqlDataSource source = await CreateDatabaseAsync();
        await using DbConnection connection = await source.OpenConnectionAsync();
        await connection.ExecuteAsync("ALTER TABLE report ADD time timestamptz");
        using LeaderElection election = PostgresElection.Create("report", new() { ConnectionString = source.ConnectionString });
        await using Leadership leadership = await election.CampaignAsync();
        (SqlFence fence, Tick tick) = (new("report"), new("report", DateTimeOffset.UnixEpoch));

        await RunAsync(leadership.Lost);
        await RunAsync(leadership.Lost);
        (await connection.ExecuteScalarAsync<int>("SELECT count(*) FROM report")).ShouldBe(1);
        await connection.ExecuteAsync(Reference.Blocks("sql").Single());
        await RunAsync(leadership.Lost);
        (await connection.ExecuteScalarAsync<int>("SELECT count(*) FROM report")).ShouldBe(2);

        async Task RunAsync(CancellationToken lost)
        {
            await using var transaction = await fence.BeginTransactionAsync(connection, leadership.Token, lost);
            if (!await fence.ClaimOnceAsync(transaction, leadership.Token, tick, lost)) return;
            await connection.ExecuteAsync("INSERT INTO report (time) VALUES (@Time)", new { tick.Time }, transaction);
            await transaction.CommitAsync(lost);
        }
    }

    [SkippableFact]
    public async Task A_leader_appends_and_trims_what_a_reader_has_processed()
    {
        await using NpgsqlDataSource database = await CreateDatabaseAsync();
        await using (DbConnection setup = database.CreateConnection())
            await setup.ExecuteAsync("CREATE TABLE invoice (id int, is_sent bool)");
        using LeaderElection election = PostgresElection.Create("report", new() { ConnectionString = database.ConnectionString });
        await using Leadership leadership = await election.CampaignAsync();
        (SqlFence fence, CancellationToken lost, long position, List<string> processed) = (new("report"), leadership.Lost, 0, []);

        for (int round = 0; round < 2; round++)
        {
            await fence.ExecuteAsync(database, leadership.Token, async (connection, transaction, token) =>
            {
                await connection.ExecuteAsync("UPDATE invoice SET is_sent = true WHERE id = 7", transaction: transaction);
                long number = await fence.AppendLogAsync(transaction, leadership.Token, "invoice 7 was sent"u8.ToArray(), token);
            }, lost);

            foreach (SqlLogEntry entry in await fence.ReadLogAsync(database, after: position, maxCount: 100))
            {
                Process(entry.Content);
                position = entry.Number;
            }

            await fence.ExecuteAsync(database, leadership.Token, (_, transaction, token) =>
                fence.TrimLogAsync(transaction, leadership.Token, through: position, token), lost);
        }

        processed.ShouldBe(["invoice 7 was sent", "invoice 7 was sent"]);
        (await fence.ReadLogAsync(database, after: null, maxCount: 100)).Single().Number.ShouldBe(2);

        void Process(ReadOnlyMemory<byte> content) => processed.Add(Encoding.UTF8.GetString(content.Span));
    }

    internal sealed class NightlyReport(SqlFence fence, DbDataSource database)
    {
        public async Task RunAsync(Tick tick, CancellationToken token)
        {
            await using var connection = await database.OpenConnectionAsync(token);
            await using var transaction = await connection.BeginTransactionAsync(token);
            if (!await fence.ClaimOnceAsync(transaction, Leadership.Current!.Token, tick, token)) return;
            await connection.ExecuteAsync("INSERT INTO report (time) VALUES (@Time)", new { tick.Time }, transaction);
            await transaction.CommitAsync(token);
        }
    }
}
