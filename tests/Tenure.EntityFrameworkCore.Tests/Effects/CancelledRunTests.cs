using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

[Collection(nameof(BillingDatabase))]
public sealed class CancelledRunTests(BillingDatabase database)
{
    [SkippableTheory]
    [InlineData("EF Core")]
    [InlineData("a copy of the tick")]
    [InlineData("Dapper")]
    [InlineData("a claim")]
    public async Task A_cancelled_run_commits_no_tick_although_it_passes_no_token(string way)
    {
        Exception? thrown = null;

        await database.RunAsync(async job =>
        {
            Billing db = job.Db;
            thrown = await Record.ExceptionAsync(() => way switch
            {
                "EF Core" => job.OnceAsync(WriteHalfAsync),
                "a copy of the tick" => db.Database.ExecuteOnceAsync(job.Tick with { }, _ => WriteHalfAsync()),
                "Dapper" => new SqlFence(job.Tick.Job).ExecuteOnceAsync(
                    db.Database.GetDbConnection(), job.Leadership.Token, job.Tick, (_, _, _) => WriteHalfAsync()),
                _ => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
                {
                    await using var transaction = await db.Database.BeginTransactionAsync();
                    if (await db.Database.ClaimOnceAsync(job.Tick)) await WriteHalfAsync();
                    await transaction.CommitAsync();
                }),
            });

            async Task WriteHalfAsync()
            {
                await db.Database.GetDbConnection().ExecuteAsync("""UPDATE "Invoices" SET "Cents" = 2""");
                await job.Services.GetRequiredService<ScheduledJob>().CancelRunAsync();
                await Task.WhenAny(Task.Delay(Timeout.Infinite, job.Lost));
            }
        });

        thrown.ShouldBeOfType<OperationCanceledException>();
        (await database.ReadAsync()).ShouldBe("0: 1");
    }
}
