using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>What a sound job does, apart from changing a <see cref="Subject"/>.</summary>
internal static class Statements
{
    private const string Insert = "INSERT INTO payments (amount) VALUES (3)";
    private const string Update = "UPDATE payments SET amount = amount + 7";
    private const string Select = "SELECT * FROM payments";

    public static Statement Save { get; } = new("SaveChangesAsync", frame => frame.Sales.SaveChangesAsync(frame.Token));

    /// <summary>These are allowed anywhere.</summary>
    public static Statement[] Reads { get; } =
    [
        new("read without tracking", frame =>
            frame.Sales.Set<Customer>().Include(row => row.Bills).AsNoTracking().ToListAsync(frame.Token)),
        new("read a subquery synchronously", async frame => _ = frame.Payments.Distinct().Count()),
        new("read with FromSql", frame => frame.Payments.FromSqlRaw(Select).AsNoTracking().ToListAsync(frame.Token)),
        new("read with a composed FromSql", frame => frame.Payments.FromSqlRaw(Select).CountAsync(frame.Token)),
        new("read with SqlQuery", frame =>
            frame.Database.SqlQuery<int>($"SELECT max(amount) FROM payments WHERE id < {0}").ToListAsync(frame.Token)),
        new("read a text that resembles a write", frame =>
            frame.Database.SqlQuery<string>($"SELECT lower('; DELETE FROM memos') /* INSERT */").ToListAsync()),
        new("a handler reads in its own scope", frame => frame.InScopeAsync<Accounting>(context =>
            context.Set<Account>().ToListAsync(frame.Token)), Traits.MayPreventRetry),
        new("a handler saves no changes", frame => frame.InScopeAsync<Sales>(context =>
            context.SaveChangesAsync(frame.Token)), Traits.MayPreventRetry),
    ];

    public static Statement[] Writes { get; } =
    [
        new("add a payment", async frame => frame.Sales.Add(new Payment { Amount = 1 })),
        new("add a guarded shipment", async frame => frame.Sales.Add(new Shipment { Amount = frame.TrialNumber })),
        new("raise a customer that a scoped cache keeps", async frame =>
        {
            frame.Variables.TryAdd("cache", (await frame.Sales.FindAsync<Customer>(-1))!);
            ((Customer)frame.Variables["cache"]).Amount++;
        }, Traits.MayPreventRetry),
        new("SaveChanges", async frame => frame.Sales.SaveChanges()),
        new("save, and clear the tracker", async frame =>
        {
            await frame.Sales.SaveChangesAsync(frame.Token);
            frame.Sales.ChangeTracker.Clear();
        }, Traits.MayPreventRetry),
        new("ExecuteSqlAsync", frame =>
            frame.Database.ExecuteSqlAsync($"UPDATE counters SET amount = amount + {20}", frame.Token)),
        new("ExecuteSqlRaw", async frame => frame.Database.ExecuteSqlRaw(Insert)),
        new("ExecuteUpdateAsync", frame => frame.Payments
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Amount, row => row.Amount * 2), frame.Token)),
        new("ExecuteDelete", async frame => frame.Payments.Where(row => row.Id == -2).ExecuteDelete()),
        new("insert with FromSql", frame =>
            frame.Payments.FromSqlRaw(Insert + " RETURNING id, amount").AsNoTracking().ToListAsync(frame.Token)),
        new("insert with SqlQuery", frame =>
            frame.Database.SqlQueryRaw<int>(Insert + " RETURNING amount").ToListAsync(frame.Token)),
        new("roll back to a savepoint", async frame =>
        {
            if (frame.JoinsByItself)
            {
                await using (await frame.Database.BeginTransactionAsync(frame.Token))
                    await frame.Database.ExecuteSqlRawAsync(Update, frame.Token);
                return;
            }

            await frame.Database.ExecuteSqlRawAsync("SAVEPOINT own", frame.Token);
            await frame.Database.ExecuteSqlRawAsync(Update, frame.Token);
            await frame.Database.ExecuteSqlRawAsync("ROLLBACK TO SAVEPOINT own", frame.Token);
        }),
        new("Dapper", frame => frame.ExecuteOnDriverAsync(Update)),
        new("Dapper on the guarded table", frame => frame.ExecuteOnDriverAsync(frame.InsertShipment)),
        new("ADO.NET", frame => frame.WhileOpenAsync(async () =>
        {
            await using DbCommand command = frame.Connection.CreateCommand();
            command.CommandText = Insert;
            command.Transaction = frame.Transaction;
            await command.ExecuteNonQueryAsync(frame.Token);
        })),
    ];

    /// <summary>These join the transaction with a second context.</summary>
    public static Statement[] Joins { get; } =
    [
        new("a second context adds an account", async frame =>
            frame.JoinedAccounting().Add(new Account()), Traits.MayPreventRetry),
        new("a handler joins from its own scope", frame => frame.InScopeAsync<Accounting>(async context =>
        {
            frame.Join(context);
            context.Add(new Account());
            await context.SaveChangesAsync(frame.Token);
        }), Traits.MayPreventRetry),
    ];

    /// <summary>The shipment shows the judge whether the transaction has committed.</summary>
    public static Statement AppendLog { get; } = new("append to the fence's log", async frame =>
    {
        await frame.Database.ExecuteSqlRawAsync(frame.InsertShipment, frame.Token);
        if (frame.Attempt is not { } attempt) return;
        await new SqlFence(attempt.Tick.Job)
            .AppendLogAsync(frame.Transaction!, attempt.Token, BitConverter.GetBytes(frame.TrialNumber), frame.Token);
    });

    /// <summary>Only Tenure's own statements can follow it.</summary>
    public static Statement LeaveSchema { get; } = new("save, and set another search_path", async frame =>
    {
        await frame.SaveAsync();
        await frame.Database.ExecuteSqlRawAsync("SET LOCAL search_path = pg_catalog", frame.Token);
    });

    /// <summary>The context must be fenced again afterwards.</summary>
    public static Statement FailUnfenced { get; } = new("catch an error of ExecuteUnfencedAsync", frame =>
        Record.ExceptionAsync(() => frame.Database.ExecuteUnfencedAsync(_ => throw new FormatException())),
        Traits.Aside);

    /// <summary>It may get the session that has just had a token. If it lands, the effect is wrong.</summary>
    public static Statement WriteWithoutToken { get; } = new("Dapper tries the guarded table", async frame =>
    {
        await using DbConnection connection = frame.Attempt!.Host.Endpoint.Source.CreateConnection();
        await Record.ExceptionAsync(() => connection.ExecuteAsync(frame.InsertShipment));
    }, Traits.Aside | Traits.MayPreventRetry);
}
