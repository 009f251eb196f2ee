using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Effects;

/// <summary>Each job loses its connection once. Its strategy retries in place, or its next attempt has a new scope.</summary>
[Collection(nameof(BillingDatabase))]
public sealed class RetryTests(BillingDatabase database)
{
    private const string InPlace = "Succeeded";
    private const string InNewScope = "Failed Succeeded";

    private int _calls;

    [SkippableTheory]
    [InlineData("loads inside", "0: 1 5")]
    [InlineData("changes a scalar", "0: 3")]
    [InlineData("changes a shadow property", "0: 7")]
    [InlineData("deletes", "0: ")]
    [InlineData("loads the principal", "1: 3")]
    [InlineData("only changes a scalar of a graph", "1: 1")]
    public async Task A_delegate_is_retried_in_place_on_clean_state(string program, string effect)
    {
        (await database.RunAsync(async job =>
        {
            Billing db = job.Db;
            Invoice? invoice = program == "loads inside" ? null : await db.Invoices.SingleAsync();
            Customer? loaded = program.EndsWith("graph", StringComparison.Ordinal) ? await db.Customers.SingleAsync() : null;
            await db.Database.ExecuteFencedAsync(async token =>
            {
                switch (program)
                {
                    case "loads inside":
                        (await db.Customers.Include(each => each.Invoices).SingleAsync(token)).Invoices.Add(new() { Cents = 5 });
                        break;
                    case "changes a scalar":
                        invoice!.Cents += 2;
                        break;
                    case "changes a shadow property":
                        var edits = db.Entry(invoice!).Property<int?>("Edits");
                        edits.CurrentValue = invoice!.Cents = (edits.CurrentValue ?? 0) + 7;
                        break;
                    case "deletes":
                        db.Remove(invoice!);
                        break;
                    case "loads the principal":
                        (await db.Customers.SingleAsync(token)).Balance++;
                        invoice!.Cents += 2;
                        break;
                    default:
                        loaded!.Balance++;
                        break;
                }

                await db.SaveChangesAsync(token);
                await FailOnceAsync(db);
            });
        })).ShouldBe(InPlace, string.Concat(database.Warnings));

        (await database.ReadAsync()).ShouldBe(effect);
        database.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData("collection", "0: 1 5")]
    [InlineData("mutable value", "0x: 1")]
    [InlineData("unmapped list", "1: 1")]
    [InlineData("shared complex value", "9: 1")]
    [InlineData("explicit load", "0: 3")]
    [InlineData("untracked entity", "0: 3")]
    public async Task A_delegate_does_not_run_again_on_dirty_state(string changed, string effect)
    {
        Plan shared = new(9);

        (await database.RunAsync(async job =>
        {
            Billing db = job.Db;
            Customer customer = await db.Customers.SingleAsync();
            Invoice untracked = await db.Invoices.AsNoTracking().SingleAsync();
            if (changed == "untracked entity") db.ChangeTracker.Clear();
            await db.Database.ExecuteFencedAsync(async token =>
            {
                if (changed == "collection") customer.Invoices.Add(new() { Cents = 5 });
                if (changed == "mutable value") customer.Tags.Add("x");
                if (changed == "shared complex value") customer.Plan = shared;
                if (changed == "unmapped list") customer.Events.Add(1);
                if (changed == "explicit load") await db.Entry(customer).Collection(each => each.Invoices).LoadAsync(token);
                if (changed == "explicit load") customer.Invoices.ForEach(invoice => invoice.Cents += 2);
                if (changed == "untracked entity") db.Update(untracked).Entity.Cents += 2;
                await FailOnceAsync(db);
                customer.Balance = customer.Events.Sum() + customer.Plan.Price;
                await db.SaveChangesAsync(token);
            });
        })).ShouldBe(InNewScope);

        (await database.ReadAsync()).ShouldBe(effect);
        _calls.ShouldBe(2);
        database.Warnings.ShouldHaveSingleItem().ShouldContain("ExecuteFencedAsync has not retried its delegate");
    }

    [SkippableTheory]
    [InlineData(true, "0: 1 2")]
    [InlineData(false, "0: 3")]
    public async Task A_retry_that_uses_an_entity_of_the_failed_attempt_is_rolled_back(bool isAdded, string effect)
    {
        (await database.RunAsync(job =>
        {
            Invoice? kept = null;
            return job.Db.Database.ExecuteFencedAsync(async token =>
            {
                kept ??= isAdded ? new Invoice { CustomerId = 1 } : await job.Db.Invoices.SingleAsync(token);
                kept.Cents += 2;
                if (isAdded) job.Db.Add(kept);
                await FailOnceAsync(job.Db);
                await job.Db.SaveChangesAsync(token);
            });
        })).ShouldBe(InNewScope);

        (await database.ReadAsync()).ShouldBe(effect);
    }

    [SkippableFact]
    public async Task A_second_context_that_joins_has_one_effect()
    {
        (await database.RunAsync(job => job.Db.Database.ExecuteFencedAsync(async token =>
        {
            job.Accounting.Add(new Invoice { CustomerId = 1, Cents = 5 });
            await FailOnceAsync(job.Db);
            job.Accounting.Database.SetDbConnection(job.Db.Database.GetDbConnection());
            await job.Accounting.Database.UseTransactionAsync(job.Db.Database.CurrentTransaction!.GetDbTransaction(), token);
            await job.Accounting.SaveChangesAsync(token);
        }))).ShouldBe(InNewScope);

        (await database.ReadAsync()).ShouldBe("0: 1 5");
        _calls.ShouldBe(2);
    }

    [SkippableFact]
    public async Task The_caller_gets_the_error_and_can_retry_after_clearing_the_tracker()
    {
        (await database.RunAsync(async job =>
        {
            Customer customer = await job.Db.Customers.SingleAsync();
            await Should.ThrowAsync<Npgsql.PostgresException>(() => job.Db.Database.ExecuteFencedAsync(TagAsync));
            job.Db.ChangeTracker.Clear();
            customer = await job.Db.Customers.AsNoTracking().SingleAsync();
            await job.Db.Database.ExecuteFencedAsync(TagAsync);

            async Task TagAsync(CancellationToken token)
            {
                job.Db.Update(customer).Entity.Tags.Add("x");
                await job.Db.SaveChangesAsync(token);
                await FailOnceAsync(job.Db);
            }
        })).ShouldBe(InPlace);

        (await database.ReadAsync()).ShouldBe("0x: 1");
    }

    [SkippableFact]
    public async Task A_claim_that_has_failed_is_repeated_with_a_new_context()
    {
        (await database.RunAsync(async job =>
        {
            await Should.ThrowAsync<FormatException>(TryAsync(job));
            await TryAsync(job);
        })).ShouldBe(InPlace);

        (await database.ReadAsync()).ShouldBe("0: 1 5");
        database.Warnings.ShouldBeEmpty();

        async Task TryAsync(JobCall job)
        {
            await using Billing db = new(job.Services.GetRequiredService<DbContextOptions<Billing>>());
            // An open connection no longer shows its password.
            db.Database.SetConnectionString($"Password=unused;{database.ConnectionString}");
            if (_calls == 0) await db.Database.OpenConnectionAsync();
            await db.ClaimAndCommitAsync(job.Tick, () => ++_calls == 1 ? throw new FormatException() : db.AddInvoiceAsync());
        }
    }

    [SkippableFact]
    public async Task Recording_a_failure_does_not_save_the_changes_of_the_failed_attempt()
    {
        (await database.RunAsync(async job =>
        {
            Customer customer = await job.Db.Customers.SingleAsync();
            Task tick = job.ClaimAsync(() =>
            {
                customer.Invoices.Add(new() { Cents = 5 });
                return ++_calls == 1 ? throw new FormatException() : job.Db.SaveChangesAsync();
            });
            if (await Record.ExceptionAsync(() => tick) is not null) await job.Db.Database.ExecuteUnfencedAsync(job.Db.SaveChangesAsync);
        })).ShouldBe(InNewScope);

        (await database.ReadAsync()).ShouldBe("0: 1 5");
    }

    [SkippableFact]
    public async Task A_loop_that_skips_a_failed_item_continues_with_a_warning()
    {
        (await database.RunAsync(async job =>
        {
            await job.Db.Customers.LoadAsync();
            await Should.ThrowAsync<FormatException>(() => job.Db.Database.ExecuteFencedAsync(async token =>
            {
                await job.Db.Invoices.LoadAsync(token);
                throw new FormatException();
            }));
            await job.Db.Database.ExecuteFencedAsync(_ => job.Db.AddInvoiceAsync());
        })).ShouldBe(InPlace);

        (await database.ReadAsync()).ShouldBe("0: 1 5");
        database.Warnings.ShouldHaveSingleItem().ShouldContain("ChangeTracker.Clear()");
    }

    [SkippableTheory]
    [InlineData(false, InPlace)]
    [InlineData(true, InNewScope)]
    public async Task A_change_from_before_ExecuteFenced_is_not_lost(bool failsAfterSaving, string attempts)
    {
        (await database.RunAsync(job =>
        {
            job.Db.Add(new Invoice { CustomerId = 1, Cents = 5 });
            return job.Db.Database.ExecuteFencedAsync(async token =>
            {
                if (failsAfterSaving) await job.Db.SaveChangesAsync(token);
                await FailOnceAsync(job.Db);
                await job.Db.SaveChangesAsync(token);
            });
        })).ShouldBe(attempts);

        (await database.ReadAsync()).ShouldBe("0: 1 5");
    }

    private Task FailOnceAsync(Billing db) => ++_calls == 1 ? db.LoseConnectionAsync() : Task.CompletedTask;
}
