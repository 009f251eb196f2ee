using Dapper;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

[Collection(nameof(BillingDatabase))]
public sealed class UnprotectedWriteTests(BillingDatabase database)
{
    private const string Insert = """INSERT INTO "Invoices" ("CustomerId", "Cents", "Version") VALUES (1, 5, '')""";

    /// <summary>Each adds an invoice without protection, beside an empty transaction of its tick.</summary>
    public static TheoryData<string, string> Programs => new()
    {
        { "before", "Billing" },
        { "after", "Billing" },
        { "a handler's scope", "Billing" },
        { "a handler's thread", "Billing" },
        { "a handler's transaction", "Billing" },
        { "a query", "Billing" },
        { "a function", "Billing" },
        { "Dapper", "SqlFence" },
        { "another module", "Accounting outside" },
        { "another spelling", "Accounting that is not fenced" },
        { "another spelling's thread", "Accounting that is not fenced" },
        { "new", "Billing outside" },
    };

    [SkippableTheory]
    [MemberData(nameof(Programs))]
    public async Task An_unprotected_write_lands_with_one_warning(string program, string writer)
    {
        bool isMisspelled = program.Contains("spelling", StringComparison.Ordinal);

        (await database.RunAsync(job => RunAsync(job, program), isMisspelled ? database.MisspellAccounting : null)).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5 5");
        database.Warnings.ShouldHaveSingleItem().ShouldMatch($"writes with (an instance of )?{writer}");
    }

    [SkippableFact]
    public async Task A_run_that_catches_the_failure_of_its_transaction_does_not_succeed_in_silence()
    {
        (await database.RunAsync(job => Record.ExceptionAsync(() => job.ClaimAsync(() => throw new FormatException()))))
            .ShouldBe("Succeeded");

        database.Warnings.ShouldHaveSingleItem().ShouldContain("has not committed");
    }

    [SkippableFact]
    public async Task Reads_and_writes_that_are_meant_to_be_unprotected_cause_no_warning()
    {
        (await database.RunAsync(async job =>
        {
            await job.Db.Database.ExecuteUnfencedAsync(async token =>
            {
                await job.Db.Database.ExecuteSqlRawAsync("CREATE FUNCTION one() RETURNS int STABLE RETURN 1", token);
                await job.Accounting.AddInvoiceAsync();
                await job.Db.Database.ExecuteFencedAsync(_ => job.Db.AddInvoiceAsync(), token);
            });
            await job.Db.Database.SqlQueryRaw<int>("SELECT one() + length(md5('delete'))").ToListAsync();
            await job.Accounting.Invoices.FromSqlRaw("""SELECT * FROM "Invoices" FOR UPDATE""").ToListAsync();
            await job.ClaimAsync(job.Db.AddInvoiceAsync);
            await job.Db.SaveChangesAsync();
        })).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5 5 5");
        database.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_job_without_a_transaction_of_its_tick_causes_no_warning()
    {
        (await database.RunAsync(job => job.Db.AddInvoiceAsync())).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_tick_that_commits_with_unsaved_changes_causes_a_warning(bool joins, bool saves)
    {
        (await database.RunAsync(job => job.ClaimAsync(() => joins ? JoinAsync(job) : AddAsync(job.Db)))).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe(saves ? "0: 1 5" : "0: 1");
        if (saves) database.Warnings.ShouldBeEmpty();
        else database.Warnings.ShouldHaveSingleItem().ShouldContain($"while {(joins ? "Accounting" : "Billing")} has unsaved changes");

        async Task JoinAsync(JobCall job)
        {
            (Billing db, Accounting accounting, CancellationToken token) = (job.Db, job.Accounting, job.Lost);
            accounting.Database.SetDbConnection(db.Database.GetDbConnection());
            await accounting.Database.UseTransactionAsync(db.Database.CurrentTransaction!.GetDbTransaction(), token);
            await AddAsync(accounting);
        }

        async Task AddAsync(Billing context)
        {
            context.Add(new Invoice { CustomerId = 1, Cents = 5 });
            if (saves) await context.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        }
    }

    [SkippableFact]
    public async Task A_run_warns_of_changes_that_it_leaves_unsaved_beside_its_tick_but_may_save_them_later()
    {
        (await database.RunAsync(AddBesideAsync)).ShouldBe("Succeeded");
        database.Warnings.ShouldHaveSingleItem().ShouldContain("unsaved in an instance of Accounting");

        (await database.RunAsync(async job =>
        {
            await AddBesideAsync(job);
            await job.Db.Database.ExecuteUnfencedAsync(job.Accounting.SaveChangesAsync);
        })).ShouldBe("Succeeded");
        database.Warnings.ShouldBeEmpty();

        static Task AddBesideAsync(JobCall job) =>
            job.ClaimAsync(async () => await job.Accounting.AddAsync(new Invoice { CustomerId = 1, Cents = 5 }));
    }

    [SkippableTheory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_run_may_change_the_entities_of_its_source_to_copy_them(bool isFenced, int id)
    {
        (await database.RunAsync(
            job => job.ClaimAsync(async () =>
            {
                Customer source = await job.Accounting.Customers.SingleAsync();
                (source.Id, source.Balance) = (id, 7);
                await job.Db.AddInvoiceAsync();
            }),
            isFenced ? null : database.MisspellAccounting)).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_second_claim_inside_the_tick_is_refused_with_the_way_to_join()
    {
        Exception? error = null;

        await database.RunAsync(async job => error = await Record.ExceptionAsync(
            () => job.ClaimAsync(() => job.Accounting.ClaimAndCommitAsync(job.Tick, () => Task.CompletedTask))));

        error.ShouldNotBeNull().Message.ShouldContain("SetDbConnection");
    }

    /// <summary>Both connections find the same table of ticks, so the second effect would be skipped as done.</summary>
    [SkippableTheory]
    [InlineData("Search Path")]
    [InlineData("Application Name")]
    public async Task A_claim_after_the_ticks_commit_fails_each_attempt_although_its_settings_differ(string setting)
    {
        List<string> errors = [];

        (await database.RunAsync(async job =>
        {
            await BillAsync(job.Db, job.Tick, "one");
            Task second = BillAsync(job.Accounting, job.Tick, "two");
            if (await Record.ExceptionAsync(() => second) is { } error) errors.Add(error.Message);
            await second;
        })).ShouldBe("Failed Failed");

        errors.Count(error => error.Contains("has already used the tick", StringComparison.Ordinal)).ShouldBe(2);
        (await database.ReadAsync()).ShouldBe("0: 1 5");

        Task BillAsync(Billing context, Tick tick, string tenant)
        {
            context.Database.SetConnectionString($"{database.ConnectionString};{setting}={tenant},public");
            return context.ClaimAndCommitAsync(tick, context.AddInvoiceAsync);
        }
    }

    private static Task InCallbackAsync(Func<Task> code)
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(code);
    }

    private async Task RunAsync(JobCall job, string program)
    {
        if (program == "before") await RepeatAsync();
        bool hasRun = await job.ClaimAsync(() => program is "before" or "after" ? Task.CompletedTask : RepeatAsync());
        if (program == "after" && hasRun) await RepeatAsync();

        async Task RepeatAsync()
        {
            for (int time = 0; time < 2; time++)
            {
                bool isCallback = program.EndsWith("thread", StringComparison.Ordinal);
                await (isCallback ? InCallbackAsync(() => WriteAsync(job, program)) : WriteAsync(job, program));
            }
        }
    }

    private async Task WriteAsync(JobCall job, string program)
    {
        await using AsyncServiceScope scope = job.Services.CreateAsyncScope();
        JobCall handler = job with { Services = scope.ServiceProvider };
        await using Billing unregistered = database.Open();
        if (program == "a function")
        {
            await unregistered.Database.GetDbConnection()
                .ExecuteAsync($"CREATE OR REPLACE FUNCTION bill() RETURNS int LANGUAGE sql AS $${Insert} RETURNING 1$$");
        }

        await (program switch
        {
            "before" or "after" => job.Db.AddInvoiceAsync(),
            "a handler's transaction" => handler.Db.Database.ExecuteFencedAsync(_ => handler.Db.AddInvoiceAsync()),
            "a query" => handler.Db.Invoices.FromSqlRaw($"WITH added AS ({Insert} RETURNING *) TABLE added").ToListAsync(),
            "a function" => handler.Db.Database.SqlQueryRaw<int>("SELECT public.bill()").ToListAsync(),
            "Dapper" => job.Fence.ExecuteAsync(
                unregistered.Database.GetDbConnection(), job.Leadership.Token, (connection, _, _) => connection.ExecuteAsync(Insert)),
            "another module" or "another spelling" or "another spelling's thread" => handler.Accounting.AddInvoiceAsync(),
            "new" => unregistered.AddInvoiceAsync(),
            _ => (Task)handler.Db.AddInvoiceAsync(),
        });
    }
}
