using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>Jobs that call handlers with scopes of their own, and so with other contexts and connections.</summary>
[Collection(nameof(BillingDatabase))]
public sealed class HandlerTests(BillingDatabase database)
{
    private const string Insert = """INSERT INTO "Invoices" ("CustomerId", "Cents", "Version") VALUES (1, 5, '')""";

    [SkippableTheory]
    [InlineData("ClaimOnceAsync", "LINQ")]
    [InlineData("ClaimOnceAsync", "SQL")]
    [InlineData("ClaimOnceAsync", "another module")]
    [InlineData("ClaimOnceAsync", "new")]
    [InlineData("ClaimOnceAsync", "a callback")]
    [InlineData("ExecuteFencedAsync", "LINQ")]
    [InlineData("SqlFence", "LINQ")]
    public async Task A_read_that_misses_the_writes_of_the_run_causes_one_warning(string transaction, string read)
    {
        (await database.RunAsync(BillAsync)).ShouldBe("Succeeded");

        string context = read == "another module" ? "Accounting" : "Billing";
        database.Warnings.ShouldHaveSingleItem().ShouldMatch($"'job-.*' reads with an instance of {context} .*AddAtomicJob");

        async Task BillAsync(JobCall job)
        {
            await using Billing own = database.Open();
            await (transaction switch
            {
                "ClaimOnceAsync" => job.ClaimAsync(() => ThenReadAsync(job.Db.AddInvoiceAsync())),
                "ExecuteFencedAsync" => job.Db.Database.ExecuteFencedAsync(
                    token => ThenReadAsync(job.Db.Database.ExecuteSqlRawAsync(Insert, token))),
                _ => job.Fence.ExecuteAsync(
                    own.Database.GetDbConnection(),
                    job.Leadership.Token,
                    (connection, _, _) => ThenReadAsync(connection.ExecuteAsync(Insert))),
            });

            async Task ThenReadAsync(Task write)
            {
                await write;
                for (int time = 0; time < 2; time++) (await CountAsync(job.Services, read)).ShouldBe(1);
            }
        }
    }

    [SkippableFact]
    public async Task A_read_that_misses_nothing_or_is_meant_to_causes_no_warning()
    {
        (await database.RunAsync(async job =>
        {
            await job.ClaimAsync(async () =>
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
    public async Task A_handler_may_write_during_ExecuteFencedAsync_without_a_warning(string way)
    {
        (await database.RunAsync(job => job.Db.Database.ExecuteFencedAsync(_ => WriteAsync(job, way)))).ShouldBe("Succeeded");

        (await database.ReadAsync()).ShouldBe("0: 1 5");
        database.Warnings.ShouldBeEmpty();
    }

    private static async Task WriteAsync(JobCall job, string way)
    {
        await using AsyncServiceScope scope = job.Services.CreateAsyncScope();
        JobCall handler = job with { Services = scope.ServiceProvider };
        await (way switch
        {
            "SQL" => handler.Db.Database.ExecuteSqlRawAsync(Insert),
            "a callback" => InCallbackAsync(() => handler.Db.AddInvoiceAsync()),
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
