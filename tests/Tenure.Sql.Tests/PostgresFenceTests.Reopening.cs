using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Sql.Tests;

// Lost sessions with Npgsql and EF Core.
public sealed partial class PostgresFenceTests
{
    [SkippableFact]
    public Task No_write_lands_after_a_keepalive_has_found_the_session_ended() =>
        PauseLeaderAsync("Tenure.Sql.PreviousDrivers", total: 1, writesPerCaller: 4, ";Keepalive=1");

    [SkippableFact]
    public async Task A_session_that_the_server_ended_for_being_idle_is_not_reopened_by_a_former_leader()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection former = await Database.OpenAsync(), next = await Database.OpenAsync();
        await using DbTransaction lost = await fence.BeginTransactionAsync(former, Token(1));
        int session = await former.ExecuteScalarAsync<int>("SET idle_in_transaction_session_timeout = 1; SELECT pg_backend_pid()");
        await Eventually.IsTrueAsync("the server ends the session", _ =>
            next.ExecuteScalarAsync<bool>("SELECT count(*) = 0 FROM pg_stat_activity WHERE pid = @session", new { session }));
        await fence.RaiseAsync(next, Token(2));

        await Should.ThrowAsync<DbException>(() => IncrementAsync(former, transaction: null));
        await Should.ThrowAsync<FenceRefusedException>(() => IncrementAsync(former, transaction: null));
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_retrying_execution_strategy_repeats_the_transaction_once(bool isOwned)
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection other = await Database.OpenAsync();
        await fence.RaiseAsync(other, Token(1));
        await using Entries context = new(new DbContextOptionsBuilder<Entries>()
            .UseNpgsql(await Database.ConnectionStringAsync(), npgsql => npgsql.EnableRetryOnFailure(3, TimeSpan.Zero, null)).Options);
        int attempts = 0;

        await context.Database.CreateExecutionStrategy().ExecuteAsync(isOwned ? ExecuteAsync : CheckAsync);

        (attempts, await CountAsync(other)).ShouldBe((2, 1));

        Task ExecuteAsync() => fence.ExecuteAsync(context.Database.GetDbConnection(), Token(1), async (_, transaction, cancellationToken) =>
        {
            await using IDbContextTransaction? used = await context.Database.UseTransactionAsync(transaction, cancellationToken);
            await WriteAsync();
        });

        async Task CheckAsync()
        {
            await using IDbContextTransaction transaction = await context.Database.BeginTransactionAsync();
            await fence.CheckAsync(transaction.GetDbTransaction(), Token(1));
            await WriteAsync();
            await transaction.CommitAsync();
        }

        async Task WriteAsync()
        {
            await context.Database.ExecuteSqlAsync($"UPDATE counter SET value = value + 1 WHERE scope = {Scope}");
            if (attempts++ == 0) await context.Database.ExecuteSqlRawAsync("SELECT pg_terminate_backend(pg_backend_pid())");
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_former_leader_that_retries_on_a_multiplexed_connection_writes_nothing(bool isOwned)
    {
        SqlFence fence = await ProvisionAsync();
        await using var source = NpgsqlDataSource.Create(PostgresServer.Multiplexed(await Database.ConnectionStringAsync()));
        await using DbConnection former = await source.OpenConnectionAsync(), next = await Database.OpenAsync();
        Exception? last = null;

        if (isOwned) await ShouldAbortAsync(fence.ExecuteAsync(former, Token(1), (_, transaction, _) => RetryAsync(transaction)));
        else await RetryAsync(await fence.BeginTransactionAsync(former, Token(1)));

        (await CountAsync(next)).ShouldBe(0);
        last.ShouldBeOfType<FenceException>().Problem.ShouldBe(FenceProblem.TransactionAborted);
        await fence.ExecuteAsync(former, Token(2), IncrementAsync);
        (await CountAsync(next)).ShouldBe(1);

        async Task RetryAsync(DbTransaction transaction)
        {
            await LoseSessionAsync(former, transaction);
            await fence.RaiseAsync(next, Token(2));
            await Record.ExceptionAsync(() => former.OpenAsync());
            last = await Record.ExceptionAsync(() => IncrementAsync(former, transaction: null));
        }
    }

    [SkippableFact]
    public async Task A_pooled_context_serves_a_request_after_a_former_leader_has_lost_its_session()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection next = await Database.OpenAsync();
        await next.ExecuteAsync(Entries.Table);
        await fence.RaiseAsync(next, Token(1));
        PooledDbContextFactory<Entries> pool =
            new(new DbContextOptionsBuilder<Entries>().UseNpgsql(await Database.ConnectionStringAsync()).Options);

        DbConnection lost = await LeadAsync();

        await using Entries request = await pool.CreateDbContextAsync();
        request.Database.GetDbConnection().ShouldBeSameAs(lost);
        request.Add(new Entry { Writer = Scope });
        (await request.SaveChangesAsync()).ShouldBe(1);

        async Task<DbConnection> LeadAsync()
        {
            await using Entries context = await pool.CreateDbContextAsync();
            await using IDbContextTransaction transaction = await context.Database.BeginTransactionAsync();
            await fence.CheckAsync(transaction.GetDbTransaction(), Token(1));
            await fence.RaiseAsync(next, Token(2));
            context.Add(new Entry { Writer = Scope });
            await Should.ThrowAsync<Exception>(() => context.SaveChangesAsync());
            $"{await Should.ThrowAsync<Exception>(() => context.SaveChangesAsync())}".ShouldContain(nameof(FenceRefusedException));
            return context.Database.GetDbConnection();
        }
    }

    /// <summary>The work begins its transaction in a helper method, so only the host's leadership tells it from a request.</summary>
    [SkippableFact]
    public async Task In_a_host_a_lost_connection_is_refused_to_the_work_only()
    {
        SqlFence fence = await ProvisionAsync();
        await using DbConnection pooled = await Database.OpenAsync(), next = await Database.OpenAsync();
        TaskCompletionSource<Exception?> reopened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection(Scope).UsePostgres(await Database.ConnectionStringAsync())
            .RunWhileLeader(async (leadership, lost) =>
            {
                await using DbTransaction transaction =
                    await Task.Run(() => fence.BeginTransactionAsync(pooled, leadership.Token, lost), lost);
                await LoseSessionAsync(pooled, transaction);
                await fence.RaiseAsync(next, Token(leadership.Token.Number + 1), lost);
                reopened.TrySetResult(await Record.ExceptionAsync(() => pooled.OpenAsync(lost)));
                await Task.Delay(Timeout.Infinite, lost);
            });
        using IHost host = builder.Build();
        await host.StartAsync();

        (await reopened.Task.WaitAsync(Eventually.Deadline)).ShouldBeOfType<FenceRefusedException>();

        await pooled.OpenAsync();
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task A_candidate_that_wins_again_reopens_the_connection_that_it_lost()
    {
        SqlFence fence = await ProvisionAsync();
        using LeaderElection election = PostgresElection.Create(Scope, new() { ConnectionString = await Database.ConnectionStringAsync() });
        await using DbConnection connection = await Database.OpenAsync(), other = await Database.OpenAsync();
        await using (Leadership first = await election.CampaignAsync())
        await using (DbTransaction lost = await fence.BeginTransactionAsync(connection, first.Token))
            await LoseSessionAsync(connection, lost);
        await using Leadership second = await election.CampaignAsync();
        await fence.RaiseAsync(other, second.Token);

        await connection.OpenAsync();
    }
}
