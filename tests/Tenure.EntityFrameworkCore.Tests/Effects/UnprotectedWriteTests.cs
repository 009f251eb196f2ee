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
        { "another module", "Accounting that is not fenced" },
        { "another module's thread", "Accounting that is not fenced" },
        { "new", "Billing that is not fenced" },
    };

    [SkippableTheory]
    [MemberData(nameof(Programs))]
    public async Task An_unprotected_write_lands_with_one_warning_and_is_refused_in_strict_mode(string program, string writer)
    {
        (await database.RunAsync(job => RunAsync(job, program, times: 2))).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5 5");
        database.Warnings.ShouldHaveSingleItem().ShouldMatch($"writes with (an instance of )?{writer}.*ExecuteOnceAsync");

        (await database.RunAsync(job => RunAsync(job, program, times: 1), Strict)).ShouldBe("Failed");

        (await database.ReadAsync()).ShouldBe("0: 1");
    }

    [SkippableFact]
    public async Task A_run_that_catches_the_refusal_commits_no_tick()
    {
        (await database.RunAsync(
            job => Record.ExceptionAsync(() => job.OnceAsync(async () =>
            {
                await job.Db.AddInvoiceAsync();
                await Record.ExceptionAsync(job.Accounting.AddInvoiceAsync);
            })),
            Strict)).ShouldBe("Failed");

        (await database.ReadAsync()).ShouldBe("0: 1");
    }

    [SkippableFact]
    public async Task A_run_that_catches_the_failure_of_its_transaction_does_not_succeed_in_silence()
    {
        (await database.RunAsync(SwallowAsync)).ShouldBe("Succeeded");
        database.Warnings.ShouldHaveSingleItem().ShouldContain("has not committed");

        (await database.RunAsync(SwallowAsync, Strict)).ShouldBe("Failed Succeeded");
        (await database.ReadAsync()).ShouldBe("0: 1 5");

        static Task SwallowAsync(JobCall job) => Record.ExceptionAsync(
            () => job.OnceAsync(() => job.Tick.Attempt == 1 ? throw new FormatException() : job.Db.AddInvoiceAsync()));
    }

    [SkippableFact]
    public async Task Strict_mode_allows_reads_and_writes_that_are_meant_to_be_unprotected()
    {
        (await database.RunAsync(
            async job =>
            {
                await job.Db.Database.ExecuteUnfencedAsync(async token =>
                {
                    await job.Db.Database.ExecuteSqlRawAsync("CREATE FUNCTION one() RETURNS int STABLE RETURN 1", token);
                    await job.Accounting.AddInvoiceAsync();
                    await job.Db.Database.ExecuteFencedAsync(_ => job.Db.AddInvoiceAsync(), token);
                });
                await job.Db.Database.SqlQueryRaw<int>("SELECT one() + length(md5('delete'))").ToListAsync();
                await job.Accounting.Invoices.FromSqlRaw("""SELECT * FROM "Invoices" FOR UPDATE""").ToListAsync();
                await job.OnceAsync(job.Db.AddInvoiceAsync);
                await job.Db.SaveChangesAsync();
            },
            Strict)).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5 5 5");
    }

    [SkippableFact]
    public async Task A_job_without_a_transaction_of_its_tick_says_so_only_in_strict_mode()
    {
        (await database.RunAsync(job => job.Db.AddInvoiceAsync())).ShouldBe("Succeeded");
        database.Warnings.ShouldBeEmpty();

        (await database.RunAsync(job => job.Db.AddInvoiceAsync(), Strict)).ShouldBe("Failed");
        (await database.RunAsync(job => job.Db.Database.ExecuteFencedAsync(_ => job.Db.AddInvoiceAsync()), Strict))
            .ShouldBe("Succeeded");
    }

    [SkippableTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_tick_does_not_commit_with_unsaved_changes(bool claims, bool saves)
    {
        (await database.RunAsync(
            job => claims ? job.Db.Database.CreateExecutionStrategy().ExecuteAsync(job, ClaimAsync) : job.OnceAsync(() => JoinAsync(job)),
            election => Strict(election.FenceDbContext<Accounting>()))).ShouldBe(saves ? "Succeeded" : "Failed");

        (await database.ReadAsync()).ShouldBe(saves ? "0: 1 5" : "0: 1");

        async Task ClaimAsync(JobCall job)
        {
            await using IDbContextTransaction transaction = await job.Db.Database.BeginTransactionAsync();
            await job.Db.Database.ClaimOnceAsync(job.Tick);
            await AddAsync(job.Db);
            await transaction.CommitAsync();
        }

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

        (await database.RunAsync(
            async job =>
            {
                await AddBesideAsync(job);
                await job.Db.Database.ExecuteUnfencedAsync(job.Accounting.SaveChangesAsync);
            },
            Strict)).ShouldBe("Succeeded");
        database.Warnings.ShouldBeEmpty();

        static Task AddBesideAsync(JobCall job) =>
            job.OnceAsync(async () => await job.Accounting.AddAsync(new Invoice { CustomerId = 1, Cents = 5 }));
    }

    [SkippableTheory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_run_may_change_the_entities_of_its_source_to_copy_them(bool isFenced, int id)
    {
        (await database.RunAsync(
            job => job.OnceAsync(async () =>
            {
                Customer source = await job.Accounting.Customers.SingleAsync();
                (source.Id, source.Balance) = (id, 7);
                await job.Db.AddInvoiceAsync();
            }),
            election => Strict(isFenced ? election.FenceDbContext<Accounting>() : election))).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_second_transaction_inside_the_tick_is_refused_with_the_way_to_join()
    {
        List<string?> errors = [];

        await database.RunAsync(
            async job =>
            {
                await NestAsync(job, () => job.Db.Database.BeginTransactionAsync());
                await NestAsync(job, () => job.Accounting.Database.ExecuteOnceAsync(job.Tick, _ => Task.CompletedTask));
            },
            election => election.FenceDbContext<Accounting>());

        string.Join('\n', errors).ShouldMatch("ClaimOnceAsync first in the handler.*\n.*SetDbConnection");

        async Task NestAsync(JobCall job, Func<Task> inner) =>
            errors.Add((await Record.ExceptionAsync(() => job.OnceAsync(inner)))?.Message);
    }

    private static void Strict(LeaderElectionBuilder election) => election.WithStrictFencing();

    private static Task InCallbackAsync(Func<Task> code)
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(code);
    }

    private async Task RunAsync(JobCall job, string program, int times)
    {
        if (program == "before") await RepeatAsync();
        bool hasRun = await job.OnceAsync(() => program is "before" or "after" ? Task.CompletedTask : RepeatAsync());
        if (program == "after" && hasRun) await RepeatAsync();

        async Task RepeatAsync()
        {
            for (int time = 0; time < times; time++)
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
            "Dapper" => new SqlFence(job.Tick.Job).ExecuteAsync(
                unregistered.Database.GetDbConnection(), job.Leadership.Token, (connection, _, _) => connection.ExecuteAsync(Insert)),
            "another module" or "another module's thread" => handler.Accounting.AddInvoiceAsync(),
            "new" => unregistered.AddInvoiceAsync(),
            _ => (Task)handler.Db.AddInvoiceAsync(),
        });
    }
}
