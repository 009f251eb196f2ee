namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>One statement of a program. It returns a number, from which later statements write.</summary>
/// <param name="Name">What a failed test prints.</param>
/// <param name="Sql">Its text, for ADO.NET, and for a context unless it has another form.</param>
/// <param name="InContext">The same through LINQ or the change tracker.</param>
internal sealed record Statement(string Name, Func<Session, string> Sql, Func<Session, Task<int>>? InContext = null)
{
    public static readonly Statement Sum = new(
        "sum the payments",
        run => $"SELECT sum(amount) FROM payments WHERE {run.IsPayment}",
        run => run.Payments.SumAsync(payment => payment.Amount));

    /// <summary>Without a fenced transaction, it writes a row of its own instead.</summary>
    public static readonly Statement Append = new("append to the log", _ => $"INSERT INTO {Stage.PlainNotes} VALUES (0)");

    /// <summary>In a job, the uncommon function makes Tenure read the catalog.</summary>
    public static readonly Statement Lock = new(
        "lock the account",
        run => $"SELECT balance FROM accounts WHERE id = {run.Key} {run.ForUpdate}",
        async run =>
        {
            string query = $"SELECT * FROM accounts WHERE id = {{0}} AND substr('a', 1) = 'a' {run.ForUpdate}";
            return (await run.Bank.Accounts.FromSqlRaw(query, run.Key).AsNoTracking().ToListAsync())[0].Balance;
        });

    public static readonly Statement[] All =
    [
        Sum,
        Append,
        new(
            "read the account",
            run => $"SELECT balance FROM accounts WHERE id = {run.Key}",
            run => run.Account.Select(account => account.Balance).SingleAsync()),
        Lock,
        new(
            "lock the payments",
            run => run.CanLockTable ? "LOCK TABLE payments IN SHARE MODE" : $"UPDATE payments SET amount = amount WHERE {run.IsPayment}"),
        new(
            "store the balance",
            run => $"UPDATE accounts SET balance = {run.Last} WHERE id = {run.Key}",
            run => run.Account.ExecuteUpdateAsync(set => set.SetProperty(account => account.Balance, run.Last))),
        new(
            "double the payments",
            run => $"UPDATE payments SET amount = amount * 2 WHERE {run.IsPayment}",
            run => run.Payments.ExecuteUpdateAsync(set => set.SetProperty(payment => payment.Amount, payment => payment.Amount * 2))),
        new(
            "save a new payment",
            run => $"INSERT INTO payments VALUES ({run.NewKey}, {run.Last})",
            run => run.SaveAsync(new Payment { Id = run.NewKey, Amount = run.Last }, EntityState.Added)),
        new(
            "save the account",
            run => $"UPDATE accounts SET balance = {run.Last + 1} WHERE id = {run.Key}",
            run => run.SaveAsync(new Account { Id = run.Key, Balance = run.Last + 1 }, EntityState.Modified)),
        new(
            "save a deletion",
            run => $"DELETE FROM payments WHERE id = {run.Key + 1}",
            run => run.SaveAsync(new Payment { Id = run.Key + 1 }, EntityState.Deleted)),
        new("add a fee", run => $"UPDATE accounts SET balance = balance - 1 WHERE id = {run.Key}"),
        new(
            "store the sum",
            run => $"UPDATE accounts SET balance = (SELECT sum(amount) FROM payments WHERE {run.IsPayment}) WHERE id = {run.Key}"),
        new("write to a guarded table", run => $"INSERT INTO {run.Notes} VALUES ({run.Last})"),
    ];
}
