using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>Jobs that call handlers with scopes of their own, and so with other contexts and connections.</summary>
[Collection(nameof(BillingDatabase))]
public sealed class HandlerTests(BillingDatabase database)
{
    private const string Insert = """INSERT INTO "Invoices" ("CustomerId", "Cents", "Version") VALUES (1, 5, '')""";

    [SkippableTheory]
    [InlineData("ExecuteOnceAsync", "LINQ")]
    [InlineData("ExecuteOnceAsync", "SQL")]
    [InlineData("ExecuteOnceAsync", "another module")]
    [InlineData("ExecuteOnceAsync", "new")]
    [InlineData("ExecuteOnceAsync", "a callback")]
    [InlineData("ExecuteFencedAsync", "LINQ")]
    [InlineData("ClaimOnceAsync", "LINQ")]
    [InlineData("SqlFence", "LINQ")]
    public async Task A_read_that_misses_the_writes_of_the_run_causes_one_warning(string transaction, string read)
    {
        (await database.RunAsync(BillAsync, Strict)).ShouldBe("Succeeded");

        string context = read == "another module" ? "Accounting" : "Billing";
        database.Warnings.ShouldHaveSingleItem().ShouldMatch($"'job-.*' reads with an instance of {context} .*AddAtomicJob");

        async Task BillAsync(JobCall job)
        {
            await using Billing own = database.Open();
            await (transaction switch
            {
                "ExecuteOnceAsync" => job.OnceAsync(() => ThenReadAsync(job.Db.AddInvoiceAsync())),
                "ExecuteFencedAsync" => job.Db.Database.ExecuteFencedAsync(
                    token => ThenReadAsync(job.Db.Database.ExecuteSqlRawAsync(Insert, token))),
                "ClaimOnceAsync" => job.Db.Database.CreateExecutionStrategy().ExecuteAsync(ClaimAsync),
                _ => new SqlFence(job.Tick.Job).ExecuteOnceAsync(
                    own.Database.GetDbConnection(),
                    job.Leadership.Token,
                    job.Tick,
                    (connection, _, _) => ThenReadAsync(connection.ExecuteAsync(Insert))),
            });

            async Task ClaimAsync()
            {
                await using IDbContextTransaction begun = await job.Db.Database.BeginTransactionAsync();
                await job.Db.Database.ClaimOnceAsync(job.Tick);
                await ThenReadAsync(job.Db.AddInvoiceAsync());
                await begun.CommitAsync();
            }

            async Task ThenReadAsync(Task write)
            {
                await write;
                for (int time = 0; time < 2; time++) (await CountAsync(job.Services, read)).ShouldBe(1);
            }
        }
    }

    [SkippableFact]
    public async Task A_read_that_misses_the_writes_of_a_data_step_causes_a_warning()
    {
        LineLog log = Leader.NewDependencyLog();
        using IHost host = Leader.Build(
            await database.ResetAsync(),
            election => election.FenceDbContext<Billing>()
                .ExecuteOnceAtStartup<Billing>("seed", "1", async (services, db, _) =>
                {
                    await db.AddInvoiceAsync();
                    await CountAsync(services, "LINQ");
                })
                .Services.AddDbContext<Billing>(database.Configure),
            builder => builder.Logging.AddProvider(log));

        await host.RunStartupStepsAsync();

        log.Texts.ShouldHaveSingleItem().ShouldMatch("startup.seed' reads with an instance of Billing .*SeedAtStartup");
    }

    [SkippableFact]
    public async Task A_read_that_misses_nothing_or_is_meant_to_causes_no_warning()
    {
        (await database.RunAsync(async job =>
        {
            await job.OnceAsync(async () =>
            {
                await job.Db.Invoices.FromSqlRaw("""SELECT * FROM "Invoices" FOR UPDATE""").ToListAsync();
                await CountAsync(job.Services, "LINQ");
                await job.Db.AddInvoiceAsync();
                await job.Db.Invoices.CountAsync();
                await job.Accounting.Database.ExecuteUnfencedAsync(_ => CountAsync(job.Services, "LINQ"));
                job.Accounting.Database.SetConnectionString($"{database.ConnectionString};Database=template1;Pooling=false");
                await job.Accounting.Database.SqlQueryRaw<int>("SELECT 1").ToListAsync();
            });
            (await CountAsync(job.Services, "LINQ")).ShouldBe(2);
        })).ShouldBe("Succeeded");

        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("SaveChanges")]
    [InlineData("SQL")]
    [InlineData("a callback")]
    public async Task A_handler_may_write_during_ExecuteFencedAsync_in_strict_mode(string way)
    {
        (await database.RunAsync(job => job.Db.Database.ExecuteFencedAsync(_ => WriteAsync(job, way)), Strict)).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5");
        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("afterwards", "0: 1")]
    [InlineData("another module", "0: 1")]
    [InlineData("before a tick", "0: 1 5")]
    public async Task Strict_mode_still_refuses_what_ExecuteFencedAsync_does_not_cover(string way, string rows)
    {
        (await database.RunAsync(
            async job =>
            {
                await job.Db.Database.ExecuteFencedAsync(_ => way == "afterwards" ? Task.CompletedTask : WriteAsync(job, way));
                await (way == "afterwards" ? WriteAsync(job, way) : job.OnceAsync(job.Db.AddInvoiceAsync));
            },
            Strict)).ShouldBe("Failed");

        (await database.ReadAsync()).ShouldBe(rows);
    }

    [SkippableTheory]
    [InlineData("SaveChanges", true)]
    [InlineData("SaveChanges", false)]
    [InlineData("another module", false)]
    public async Task A_refusal_ends_a_loop_that_catches_it_and_the_attempts(string way, bool watchesToken)
    {
        int mails = 0;

        (await database.RunAsync(
            job => job.OnceAsync(async () =>
            {
                for (int customer = 0; customer < 3; customer++) await Record.ExceptionAsync(() => NotifyAsync(job));
            }),
            Strict)).ShouldBe("Failed");

        mails.ShouldBe(1);

        async Task NotifyAsync(JobCall job)
        {
            if (watchesToken) job.Lost.ThrowIfCancellationRequested();
            else await job.Db.Customers.CountAsync();
            mails++;
            await WriteAsync(job, way);
        }
    }

    [SkippableFact]
    public async Task A_refusal_that_follows_a_failure_of_the_tick_leaves_its_attempts()
    {
        (await database.RunAsync(
            async job =>
            {
                Task tick = job.OnceAsync(() => job.Tick.Attempt == 1 ? throw new FormatException() : job.Db.AddInvoiceAsync());
                if (await Record.ExceptionAsync(() => tick) is not null) await WriteAsync(job, "SaveChanges");
            },
            Strict)).ShouldBe("Failed Succeeded");
    }

    [SkippableFact]
    public async Task A_tester_gets_the_refusal_and_not_the_cancellation_that_follows_it()
    {
        await using ServiceProvider services = new ServiceCollection().AddWorkTester().AddDbContext<Billing>(database.Configure)
            .AddJobs(await database.ResetAsync()).FenceDbContext<Billing>().WithStrictFencing()
            .Add("bill", "@daily", RunAsync, job => job.Attempts = 3)
            .Services.BuildServiceProvider();
        WorkTester tester = services.GetRequiredService<WorkTester>();

        (await Should.ThrowAsync<InvalidOperationException>(tester.RunJobAsync("bill"))).Message.ShouldContain("has strict fencing");

        tester.WouldRetry.ShouldBeFalse();

        static async Task RunAsync(IServiceProvider scope, Tick tick, Leadership leadership, CancellationToken lost)
        {
            await Record.ExceptionAsync(scope.GetRequiredService<Billing>().AddInvoiceAsync);
            lost.ThrowIfCancellationRequested();
        }
    }

    private static void Strict(LeaderElectionBuilder election) => election.WithStrictFencing();

    private static async Task WriteAsync(JobCall job, string way)
    {
        await using AsyncServiceScope scope = job.Services.CreateAsyncScope();
        JobCall handler = job with { Services = scope.ServiceProvider };
        await (way switch
        {
            "SQL" => handler.Db.Database.ExecuteSqlRawAsync(Insert),
            "a callback" => InCallbackAsync(() => handler.Db.AddInvoiceAsync()),
            "another module" => handler.Accounting.AddInvoiceAsync(),
            _ => handler.Db.AddInvoiceAsync(),
        });
    }

    private static Task<int> InCallbackAsync(Func<Task<int>> code)
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(code);
    }

    private async Task<int> CountAsync(IServiceProvider services, string way)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        await using Billing unregistered = database.Open();
        return way switch
        {
            "SQL" => (await Get<Billing>().Invoices.FromSqlRaw("""SELECT * FROM "Invoices" """).ToListAsync()).Count,
            "another module" => await Get<Accounting>().Invoices.CountAsync(),
            "new" => await unregistered.Invoices.CountAsync(),
            "a callback" => await InCallbackAsync(() => Get<Billing>().Invoices.CountAsync()),
            _ => await Get<Billing>().Invoices.CountAsync(),
        };

        T Get<T>()
            where T : Billing => scope.ServiceProvider.GetRequiredService<T>();
    }
}
