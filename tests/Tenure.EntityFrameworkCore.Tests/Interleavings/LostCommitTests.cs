using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Xunit.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>Runs programs with and without Tenure, and loses the request or the response of each commit.</summary>
public sealed class LostCommitTests(ITestOutputHelper output)
{
    private static readonly string EachBatchOnce = string.Join(' ', Enumerable.Range(1, Billing.Batches));

    [SkippableFact]
    public Task A_lost_commit_changes_no_result() => CompareAsync(
        Product.Postgres, program => program is { Commit: 2, Way: Way.ExecuteFenced or Way.ClaimOnce, Progress: Progress.Tracked });

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_transaction_whose_response_was_lost_is_not_retried_and_keeps_its_values()
    {
        await using Stage stage = await Stage.StartAsync(Product.Postgres);
        await using Works works = new(stage, stage.Lane.Relayed[Place.Main]) { Retries = true };
        await works.StartAsync();
        int key = await stage.AddAccountAsync(balance: 100);
        int calls = 0;

        await works.RunAsync(Work.Leader, async running =>
        {
            Bank bank = running.Services.GetRequiredService<Bank>();
            Account account = await bank.Accounts.SingleAsync(each => each.Id == key);
            InvalidOperationException error = await Should.ThrowAsync<InvalidOperationException>(bank.Database.ExecuteFencedAsync(token =>
            {
                calls++;
                stage.Lane.Relay!.Plan(
                    text => text.Contains("COMMIT\0", StringComparison.Ordinal), _ => Task.FromResult(Delivery.LoseResponse));
                account.Balance += 10;
                return bank.SaveChangesAsync(token);
            }));

            calls.ShouldBe(1);
            error.Message.ShouldContain("may have reached the database");
            error.InnerException.ShouldBeAssignableTo<DbException>();
            account.Balance.ShouldBe(110);
        });
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Leader_work_that_keeps_its_context_after_a_lost_commit_is_refused_and_restarted()
    {
        await using Stage stage = await Stage.StartAsync(Product.Postgres);
        await using Works works = new(stage, stage.Lane.Relayed[Place.Main]);
        await works.StartAsync();
        int key = await stage.AddAccountAsync(balance: 0);

        await works.RunAsync(Work.Leader, async running =>
        {
            Bank bank = running.Services.GetRequiredService<Bank>();
            Account account = await bank.Accounts.SingleAsync(each => each.Id == key);
            stage.Lane.Relay!.Plan(
                text => text.Contains("COMMIT\0", StringComparison.Ordinal), _ => Task.FromResult(Delivery.LoseRequest));
            await Should.ThrowAsync<Exception>(bank.Database.ExecuteFencedAsync(_ => PayAsync()));

            (await Should.ThrowAsync<InvalidOperationException>(PayAsync())).Message.ShouldContain("ChangeTracker.Clear()");
            await Eventually.IsTrueAsync("the leadership has ended", _ => Task.FromResult(Leadership.Current!.Remaining == TimeSpan.Zero));

            Task PayAsync()
            {
                account.Balance++;
                return bank.SaveChangesAsync();
            }
        });
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_commit_that_the_database_has_rolled_back_is_retried()
    {
        await using Stage stage = await Stage.StartAsync(Product.Postgres);
        await using Works works = new(stage, stage.Direct) { Retries = true };
        await works.StartAsync();
        await stage.Observer.ExecuteAsync($"""
            CREATE SEQUENCE commits;
            CREATE FUNCTION conflict() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN IF nextval('commits') = 1 THEN RAISE serialization_failure; END IF; RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER conflict AFTER INSERT ON {Stage.PlainNotes} INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION conflict()
            """);
        int calls = 0;

        await works.RunAsync(Work.Leader, running =>
        {
            DatabaseFacade database = running.Services.GetRequiredService<Bank>().Database;
            return database.ExecuteFencedAsync(token => database.ExecuteSqlAsync($"INSERT INTO notes VALUES ({++calls})", token));
        });

        (await stage.Observer.QueryAsync<int>($"SELECT amount FROM {Stage.PlainNotes}")).ShouldBe([2]);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public Task Further_programs_have_the_same_results() =>
        CompareAsync(Product.MariaDb, program => program is { Commit: 2, Progress: not Progress.TrackedAndCleared });

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData(Product.Postgres)]
    [InlineData(Product.MySql)]
    [InlineData(Product.MariaDb)]
    [InlineData(Product.MariaDbSnapshots)]
    public Task All_programs_have_the_same_results(Product product) => CompareAsync(product, _ => true);

    private async Task CompareAsync(Product product, Func<LostCommit, bool> isChosen)
    {
        await using Stage stage = await Stage.StartAsync(product);
        await using Works works = new(stage, stage.Lane.Relayed[Place.Main]);
        await works.StartAsync();
        List<string> differences = [];
        LostCommit[] programs = [.. LostCommit.All.Where(isChosen)];
        foreach (LostCommit program in programs)
        {
            Billing plain = new(stage, program, fenced: null), fenced = null!;
            string plainRows = await plain.RunAsync(), fencedRows = "";
            works.Retries = program.Retries;
            bool isTenures = program.Way is Way.ExecuteFenced or Way.ClaimOnce;
            Work work = isTenures ? Work.Job : Work.Leader;
            await works.RunAsync(work, async running => fencedRows = await (fenced = new(stage, program, running)).RunAsync());

            // EF Core alone skips a batch whose request was lost, if it still tracks the progress. Tenure's transactions must not.
            bool hasRightRows = fencedRows == EachBatchOnce || (fencedRows == plainRows && !isTenures);
            // The manual lists these differences: ExecuteFencedAsync does not retry a commit whose outcome is unknown, and a context
            // cannot claim a tick again after its commit has failed.
            bool mayFail = program.Way == Way.ExecuteFenced || program is { Way: Way.ClaimOnce, Delivery: Delivery.LoseRequest };
            bool hasRightErrors = fenced.Errors == plain.Errors || (mayFail && fenced.Errors == 1);
            if (!hasRightRows || !hasRightErrors)
                differences.Add($"{program}\n  plain  {plainRows}, {plain.Errors} errors\n  fenced {fencedRows}, {fenced.Errors} errors");
        }

        string summary = $"{product}: {programs.Length} lost commits, {differences.Count} differ";
        output.WriteLine(summary);
        if (differences.Count > 0) Assert.Fail($"{summary}\n{string.Join('\n', differences)}");
    }
}
