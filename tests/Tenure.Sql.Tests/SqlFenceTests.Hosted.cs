using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Sql.Tests;

// Jobs of AddTenure that pass their connections to the fence. On SQL Server, that is the only way to one effect without EF Core.
public abstract partial class SqlFenceTests<TDatabase>
{
    [SkippableFact]
    public async Task A_job_that_claims_its_tick_has_one_effect_and_none_after_its_cancellation()
    {
        using CancellationTokenSource cancellation = new();
        await using ServiceProvider host = await BuildAsync(shop => shop.AddJob<IServiceProvider>(Job, Schedule.Never, RunAsync));
        WorkTester tester = host.GetRequiredService<WorkTester>();
        Tick first = new(Job, TickAt(1).Time);

        await Should.ThrowAsync<OperationCanceledException>(tester.RunJobAsync(first, cancellation.Token));
        await using DbConnection observer = await database.OpenAsync();
        (await CountAsync(observer)).ShouldBe(0);
        await tester.RunJobAsync(first);
        await tester.RunJobAsync(first);

        (await CountAsync(observer)).ShouldBe(1);
        (await ReadAsync(new SqlFence(Job), observer, after: 0)).ShouldBe(["1 done"]);

        async Task RunAsync(IServiceProvider services, Tick tick, CancellationToken lost)
        {
            (SqlFence fence, FencingToken token) = (services.GetRequiredService<SqlFence>(), Leadership.Current!.Token);
            await using DbConnection connection = await services.GetRequiredService<DbDataSource>().OpenConnectionAsync(lost);
            await using DbTransaction transaction = await connection.BeginTransactionAsync(lost);
            if (!await fence.ClaimOnceAsync(transaction, token, tick, lost)) return;
            await CountOnceAsync(connection, transaction, lost);
            await fence.AppendLogAsync(transaction, token, "done"u8.ToArray(), lost);
            await cancellation.CancelAsync();
            await transaction.CommitAsync(CancellationToken.None);
        }
    }

    [SkippableFact]
    public async Task An_atomic_job_cannot_have_a_second_transaction_of_the_fence()
    {
        Skip.If(database.Dialect == SqlDialect.SqlServer, "It has no atomic jobs.");
        await using ServiceProvider host = await BuildAsync(shop => shop.AddAtomicJob<IServiceProvider>(Job, Schedule.Never, RunAsync));

        (await Should.ThrowAsync<InvalidOperationException>(host.GetRequiredService<WorkTester>().RunJobAsync(Job)))
            .Message.ShouldContain("cannot call SqlFence");

        Task RunAsync(IServiceProvider services, CancellationToken lost) => services.GetRequiredService<SqlFence>()
            .ExecuteAsync(services.GetRequiredService<DbDataSource>(), Leadership.Current!.Token, CountOnceAsync, lost);
    }

    [SkippableFact]
    public async Task A_claim_inside_ExecuteAsync_has_one_effect_and_no_warning()
    {
        using LineLog log = new(LogLevel.Warning);
        await using ServiceProvider host = await BuildAsync(shop => shop.AddJob<IServiceProvider>(Job, Schedule.Never, RunAsync));
        host.GetRequiredService<ILoggerFactory>().AddProvider(log);

        for (int run = 0; run < 2; run++) await host.GetRequiredService<WorkTester>().RunJobAsync(new Tick(Job, TickAt(1).Time));

        await using DbConnection observer = await database.OpenAsync();
        (await CountAsync(observer)).ShouldBe(1);
        log.Texts.ShouldNotContain(line => line.Contains("outside its tick's transaction"));

        Task RunAsync(IServiceProvider services, Tick tick, CancellationToken lost)
        {
            (SqlFence fence, FencingToken token) = (services.GetRequiredService<SqlFence>(), Leadership.Current!.Token);
            return fence.ExecuteAsync(services.GetRequiredService<DbDataSource>(), token, async (connection, transaction, _) =>
            {
                if (await fence.ClaimOnceAsync(transaction, token, tick, lost)) await CountOnceAsync(connection, transaction, lost);
            }, lost);
        }
    }

    [SkippableFact]
    public async Task A_claim_inside_ExecuteAsync_does_not_commit_after_its_run_was_cancelled()
    {
        using CancellationTokenSource cancellation = new();
        await using ServiceProvider host = await BuildAsync(shop => shop.AddJob<IServiceProvider>(Job, Schedule.Never, RunAsync));

        Exception? failure = await Record.ExceptionAsync(
            () => host.GetRequiredService<WorkTester>().RunJobAsync(Job, tenant: null, cancellation.Token));

        failure.ShouldBeAssignableTo<OperationCanceledException>(failure?.ToString());
        await using DbConnection observer = await database.OpenAsync();
        (await CountAsync(observer)).ShouldBe(0);

        Task RunAsync(IServiceProvider services, Tick tick, CancellationToken lost)
        {
            (SqlFence fence, FencingToken token) = (services.GetRequiredService<SqlFence>(), Leadership.Current!.Token);
            return fence.ExecuteAsync(services.GetRequiredService<DbDataSource>(), token, async (connection, transaction, none) =>
            {
                if (await fence.ClaimOnceAsync(transaction, token, tick, none)) await CountOnceAsync(connection, transaction, none);
                await cancellation.CancelAsync();
            }, CancellationToken.None);
        }
    }

    private string Job => $"{Scope}-job";

    private async Task<ServiceProvider> BuildAsync(Action<TenureBuilder> addJob)
    {
        await ProvisionAsync();
        IServiceCollection services = new ServiceCollection().AddLogging().AddSingleton(await database.PoolAsync()).AddWorkTester();
        addJob(services.AddTenure(Scope).Configure(options => options.Fence.Dialect = database.Dialect));
        return services.BuildServiceProvider();
    }
}
