using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

[Collection(nameof(BillingDatabase))]
public sealed class CancelledRunTests(BillingDatabase database)
{
    [SkippableTheory]
    [InlineData("an atomic job")]
    [InlineData("a claim")]
    [InlineData("a copy of the tick")]
    [InlineData("a claim in a delegate")]
    public async Task A_cancelled_run_commits_no_tick_although_it_passes_no_token(string way)
    {
        Exception? thrown = null;
        bool isAtomic = way == "an atomic job";

        await database.RunAsync(async job => thrown = await Record.ExceptionAsync(() => RunAsync(job)), isAtomic: isAtomic);

        // An atomic job's commit follows its code.
        (thrown?.GetType()).ShouldBe(isAtomic ? null : typeof(OperationCanceledException));
        (await database.ReadAsync()).ShouldBe("0: 1");

        Task RunAsync(JobCall job) => way switch
        {
            "a claim" => job.ClaimAsync(() => WriteHalfAsync(job)),
            "a copy of the tick" => job.Db.ClaimAndCommitAsync(job.Tick with { }, () => WriteHalfAsync(job)),
            "a claim in a delegate" => job.Db.Database.ExecuteFencedAsync(async token =>
            {
                if (await job.Db.Database.ClaimOnceAsync(job.Tick, token)) await WriteHalfAsync(job);
            }),
            _ => WriteHalfAsync(job),
        };
    }

    private static async Task WriteHalfAsync(JobCall job)
    {
        await job.Db.Database.GetDbConnection().ExecuteAsync("""UPDATE "Invoices" SET "Cents" = 2""");
        await job.Services.GetRequiredService<JobSet>().GetJob(job.Tick.Job).CancelRunAsync();
        await Task.WhenAny(Task.Delay(Timeout.Infinite, job.Lost));
    }
}
