using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>When the second connection writes, and whether it then keeps its locks until the program waits for them.</summary>
internal readonly record struct Timing(int Point, bool Holds);

/// <summary>All that a program and its database show.</summary>
/// <param name="RivalPoint">The point at which the second connection got its locks.</param>
/// <param name="Results">What each statement has returned, and the error that has ended the program.</param>
/// <param name="Rows">The committed rows.</param>
internal sealed record Outcome(int RivalPoint, string Results, string Rows);

/// <summary>One run of a scenario, with or without Tenure.</summary>
internal sealed partial class Session(Stage stage, Rival rival, Scenario scenario, Timing timing)
{
    private readonly List<string> _results = [];
    private Running? _fenced;
    private int? _rivalPoint;

    /// <summary>The transaction of a program without a context.</summary>
    private DbTransaction? _transaction;

    /// <summary>Makes the unfenced program take its snapshot at its BEGIN.</summary>
    public bool ReadsAtBegin { get; init; }

    public Bank Bank { get; private set; } = null!;

    public int Key { get; private set; }

    /// <summary>What the last statement has returned.</summary>
    public int Last { get; private set; }

    public int NewKey => Key + 10 + _results.Count;

    public string IsPayment => $"id BETWEEN {Key} AND {LastKey}";

    public IQueryable<Account> Account => Bank.Accounts.Where(account => account.Id == Key);

    public IQueryable<Payment> Payments => Bank.Payments.Where(payment => payment.Id >= Key && payment.Id <= LastKey);

    public string ForUpdate => stage.Product == Product.Sqlite ? "" : "FOR UPDATE";

    public bool CanLockTable => stage.Product == Product.Postgres && scenario.Way != Way.NoTransaction;

    public string Notes { get; private set; } = Stage.PlainNotes;

    private int LastKey => Key + Stage.KeysPerRun - 2;

    public Task<Outcome> RunPlainAsync() => ObserveAsync(async () =>
    {
        await using Bank bank = stage.OpenPlain(stage.Direct, retries: false);
        if (stage.Product == Product.MariaDbSnapshots && scenario.Work is (Work.AtomicJob or Work.Step))
        {
            // As an atomic run does. The pool resets it.
            await bank.Database.OpenConnectionAsync();
            await bank.Database.ExecuteSqlRawAsync("SET innodb_snapshot_isolation = OFF");
        }

        await RunAsync(bank);
    });

    public Task<Outcome> RunFencedAsync(Works works) => ObserveAsync(() =>
    {
        if (scenario.Way != Way.SqlCondition) Notes = Stage.NotesOf(scenario.Work);
        if (scenario.Work == Work.Step)
        {
            return works.RunStepAsync(bank =>
            {
                Bank = bank;
                return RunStatementsAsync();
            });
        }

        return works.RunAsync(scenario.Work, async running =>
        {
            _fenced = running;
            await using AsyncServiceScope scope = running.Services.CreateAsyncScope();
            // The second connection must know the connection with the transaction, and an atomic job takes its own context's.
            IServiceProvider services = scenario.Work == Work.AtomicJob ? running.Services : scope.ServiceProvider;
            await RunAsync(services.GetRequiredService<Bank>());
        });
    });

    public async Task<int> SaveAsync(object entity, EntityState state)
    {
        Bank.Entry(entity).State = state;
        int saved = await Bank.SaveChangesAsync();
        Bank.ChangeTracker.Clear();
        return saved;
    }

    private async Task<Outcome> ObserveAsync(Func<Task> program)
    {
        Key = await stage.AddAccountAsync(balance: 30);
        try
        {
            await program().WaitAsync(Eventually.Deadline);
        }
        catch (Exception error) when (error is not (TimeoutException or ShouldAssertException))
        {
            _results.Add(Stage.Describe(error));
        }

        await ReachAsync(scenario.LastPoint + 1);
        await rival.CommitAsync();
        int rivalPoint = _rivalPoint.ShouldNotBeNull($"{scenario} has kept its locks");
        return new(rivalPoint, string.Join(", ", _results), await stage.ReadRowsAsync(Key));
    }

    private async Task RunAsync(Bank bank)
    {
        Bank = bank;
        rival.Watch(bank.Database.GetDbConnection());
        await ReachAsync(0);
        await (scenario.Way >= Way.SqlExecute ? RunWithDriverAsync() : RunWithContextAsync());
    }

    private async Task ReachAsync(int point)
    {
        if (_rivalPoint is not null || point < timing.Point || !await rival.TryWriteAsync(Key, scenario.IsRefund)) return;
        _rivalPoint = point;
        rival.Hold();
        if (!timing.Holds) await rival.CommitAsync();
    }

    private async Task RunStatementsAsync()
    {
        if (ReadsAtBegin) await ExecuteAsync(new("", _ => $"DELETE FROM {Stage.PlainNotes} WHERE amount < -1000000"));
        await ReachAsync(1);
        foreach (Statement statement in scenario.Statements)
        {
            Last = await ExecuteAsync(statement);
            _results.Add($"{Last}");
            await ReachAsync(_results.Count + 1);
        }
    }

    private async Task<int> ExecuteAsync(Statement statement)
    {
        DbTransaction? transaction = _transaction ?? Bank.Database.CurrentTransaction?.GetDbTransaction();
        bool isChecked = transaction is not null && scenario.Way is not (Way.UseTransaction or Way.SqlCondition);
        if (statement == Statement.Append && _fenced is not null && isChecked)
        {
            await _fenced.Fence.AppendLogAsync(transaction!, _fenced.Token, "entry"u8.ToArray());
            return 1;
        }

        string sql = statement.Sql(this);
        if (_transaction?.Connection is not { } connection)
            return await (statement.InContext?.Invoke(this) ?? Bank.Database.ExecuteSqlRawAsync(sql));
        if (sql.StartsWith("SELECT", StringComparison.Ordinal)) return await connection.ExecuteScalarAsync<int>(sql, null, transaction);
        if (scenario.Way == Way.SqlCondition && _fenced is not null && sql.StartsWith("UPDATE", StringComparison.Ordinal))
            sql += $" AND {_fenced.Fence.Condition(connection, _fenced.Token)}";
        return await connection.ExecuteAsync(sql, null, transaction);
    }
}
