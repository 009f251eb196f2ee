using System.Data.Common;
using Dapper;
using Npgsql;
using Tenure.EntityFrameworkCore.Tests.Application;

namespace Tenure.EntityFrameworkCore.Tests.Finishing;

/// <summary>A leader pays, and the database is down for longer than the lease before the payment is recorded.</summary>
[Trait("Category", "All")]
public sealed class RestartedDatabaseTests
{
    [SkippableTheory]
    [InlineData(RunKind.LeaderWork, 1)]
    [InlineData(RunKind.LeaderWork, 3)]
    [InlineData(RunKind.Job, 1)]
    [InlineData(RunKind.Job, 3)]
    [InlineData(RunKind.TenantWork, 1)]
    [InlineData(RunKind.TenantWork, 3)]
    public async Task The_payment_is_made_once(RunKind kind, int count)
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        NewDatabase database = await HeldRun.CreateAsync(
            new($"{server.ConnectionString};Database=shop", (options, text) => options.UseNpgsql(text), election => election));
        TaskCompletionSource<CancellationToken> paid = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayPay = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayRecord = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int payments = 0, idleRuns = 0;
        List<Replica> replicas = [];
        try
        {
            while (replicas.Count < count) replicas.Add(await database.StartAsync(Register));
            if (kind == RunKind.Job) await HeldRun.RunNowAsync(replicas[0]);
            mayPay.SetResult();
            CancellationToken lost = await paid.Task.WaitAsync(Eventually.Deadline);

            await server.KillAsync();
            await Eventually.IsTrueAsync("the lease is lost", () => lost.IsCancellationRequested);
            await server.ServeAsync();

            // Without its wait, a standby would raise the fence and pay now.
            if (count > 1) await Eventually.IsTrueAsync("a standby has won", () => payments > 1 || replicas.Any(LeavesTime));
            mayRecord.SetResult();
            await Eventually.IsTrueAsync("the next run has found the record", () => idleRuns > 0 || payments > 1);
            payments.ShouldBe(1, string.Join("\n\n", replicas.Select(replica => string.Join('\n', replica.Log.Texts))));
        }
        finally
        {
            mayRecord.TrySetResult();
            foreach (Replica replica in replicas) await replica.DisposeAsync();
        }

        static bool LeavesTime(Replica replica) => replica.Log.TextsOf("FormerLeaderAwaited") is not [];

        void Register(IServiceCollection services)
        {
            HeldRun.Add(services, kind, PayAsync);
            services.ConfigureAll<LeaderElectionOptions>(options =>
                (options.LeaseDuration, options.RetryDelay) = (TimeSpan.FromSeconds(6), TimeSpan.FromSeconds(1)));
        }

        async Task PayAsync(IServiceProvider services, CancellationToken token)
        {
            await mayPay.Task.WaitAsync(token);
            if (await services.GetRequiredService<Shop>().Orders.AnyAsync(token))
            {
                Interlocked.Increment(ref idleRuns);
                return;
            }

            Interlocked.Increment(ref payments);
            paid.TrySetResult(token);
            await mayRecord.Task;
            await Eventually.IsTrueAsync("the payment is recorded", _ => TryRecordAsync(database));
        }
    }

    private static async Task<bool> TryRecordAsync(NewDatabase database)
    {
        try
        {
            await using NpgsqlConnection own = new(database.ConnectionString);
            return await own.ExecuteAsync("INSERT INTO orders (text) VALUES ('paid')") == 1;
        }
        catch (DbException)
        {
            return false;
        }
    }
}
