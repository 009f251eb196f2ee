using System.Data.Common;
using System.Text.RegularExpressions;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>How a program reads and stores its progress.</summary>
internal enum Progress { Tracked, TrackedAndCleared, Untracked }

/// <summary>A program that bills in batches, and the commit that its network loses.</summary>
/// <param name="Way">How each batch is fenced.</param>
/// <param name="Progress">How it uses the change tracker.</param>
/// <param name="Retries">Whether its context has <c>EnableRetryOnFailure</c>.</param>
/// <param name="KeepsContext">Whether it continues with the same context after an error.</param>
/// <param name="Commit">Which commit is lost, from 1.</param>
/// <param name="Delivery">Whether its request or its response is lost.</param>
internal sealed record LostCommit(Way Way, Progress Progress, bool Retries, bool KeepsContext, int Commit, Delivery Delivery)
{
    public static IEnumerable<LostCommit> All =>
        from way in new[] { Way.NoTransaction, Way.BeginTransaction, Way.ExecuteFenced, Way.ClaimOnce, Way.SqlExecute }
        from progress in Enum.GetValues<Progress>()
        from retries in new[] { false, true }
        from keepsContext in new[] { false, true }
        where way != Way.NoTransaction || progress != Progress.Untracked
        where way != Way.SqlExecute || (progress == Progress.Untracked && !retries && !keepsContext)
        where way != Way.ClaimOnce || !keepsContext
        from commit in Enumerable.Range(1, Billing.Batches)
        from delivery in new[] { Delivery.LoseRequest, Delivery.LoseResponse }
        select new LostCommit(way, progress, retries, keepsContext, commit, delivery);
}

/// <summary>One run of that program. The account's balance is its progress, and each batch inserts a payment with its number.</summary>
/// <param name="stage">The database.</param>
/// <param name="program">The program and its fault.</param>
/// <param name="fenced">Null for the run without Tenure.</param>
internal sealed partial class Billing(Stage stage, LostCommit program, Running? fenced)
{
    public const int Batches = 3;

    private const int MaxCalls = 3 * Batches;

    private int _key;
    private int _inserts;
    private bool _isDone;

    public int Errors { get; private set; }

    private Endpoint Endpoint => stage.Lane.Relayed[Place.Main];

    /// <summary>Returns the numbers of the batches that were billed.</summary>
    public async Task<string> RunAsync()
    {
        _key = await stage.AddAccountAsync(balance: 0);
        int commits = 0;
        stage.Lane.BeginTrial();
        stage.Lane.Relay!.Plan(text => Commit().IsMatch(text) && ++commits == program.Commit, _ => Task.FromResult(program.Delivery));
        for (int calls = 0; !_isDone;)
        {
            await using AsyncServiceScope? scope = fenced?.Services.CreateAsyncScope();
            await using Bank bank = scope?.ServiceProvider.GetRequiredService<Bank>() ?? stage.OpenPlain(Endpoint, program.Retries);
            bool keepsContext;
            do
            {
                (++calls).ShouldBeLessThan(MaxCalls, $"{program} does not end");
                // Each run of a job has its own scope.
                keepsContext = await TryBillAsync(bank) ? program.Way != Way.ClaimOnce : program.KeepsContext;
            }
            while (keepsContext && !_isDone);
        }

        commits.ShouldBe(program.Commit, $"{program} has lost no commit");
        return string.Join(' ', await stage.Observer.QueryAsync<int>(
            $"SELECT amount FROM payments WHERE id BETWEEN {_key + 10} AND {_key + Stage.KeysPerRun - 2} ORDER BY amount"));
    }

    [GeneratedRegex(@"\bcommit\b", RegexOptions.IgnoreCase)]
    private static partial Regex Commit();

    private async Task<bool> TryBillAsync(Bank bank)
    {
        try
        {
            await (program.Way switch
            {
                Way.SqlExecute => BillWithDriverAsync(),
                Way.NoTransaction => BillAsync(bank),
                Way.ExecuteFenced when fenced is not null => bank.Database.ExecuteFencedAsync(_ => BillAsync(bank)),
                Way.ClaimOnce when fenced is not null => BillInTransactionAsync(bank, stage.NextTick(fenced.Token)),
                _ => BillInTransactionAsync(bank, tick: null),
            });
            return true;
        }
        catch (Exception error) when (error is DbException or DbUpdateException or InvalidOperationException or IOException)
        {
            // The program follows the advice of a refusal.
            if (error.Message.Contains("it tracks entities", StringComparison.Ordinal)) bank.ChangeTracker.Clear();
            else Errors++;
            return false;
        }
        finally
        {
            if (program.Progress == Progress.TrackedAndCleared) bank.ChangeTracker.Clear();
        }
    }

    private Task BillInTransactionAsync(Bank bank, Tick? tick) => bank.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using IDbContextTransaction transaction = await bank.Database.BeginTransactionAsync();
        if (tick is not null && !await bank.Database.ClaimOnceAsync(tick)) return;
        await BillAsync(bank);
        await transaction.CommitAsync();
    });

    private async Task BillAsync(Bank bank)
    {
        IQueryable<Account> query = bank.Accounts.Where(account => account.Id == _key);
        Account progress = await (program.Progress == Progress.Untracked ? query.AsNoTracking() : query).SingleAsync();
        _isDone = progress.Balance >= Batches;
        if (_isDone) return;
        int batch = ++progress.Balance;
        bank.Add(new Payment { Id = _key + 10 + _inserts++, Amount = batch });
        if (program.Progress == Progress.Untracked)
            await query.ExecuteUpdateAsync(set => set.SetProperty(account => account.Balance, batch));
        await bank.SaveChangesAsync();
    }

    private async Task BillWithDriverAsync()
    {
        await using DbConnection connection = await Endpoint.Source.OpenConnectionAsync();
        if (fenced is not null)
        {
            await fenced.Fence.ExecuteAsync(connection, fenced.Token, (_, owned, _) => BillInAsync(owned));
            return;
        }

        await using DbTransaction plain = await connection.BeginTransactionAsync();
        await BillInAsync(plain);
        await plain.CommitAsync();

        async Task BillInAsync(DbTransaction transaction)
        {
            int batch = 1 + await connection.ExecuteScalarAsync<int>($"SELECT balance FROM accounts WHERE id = {_key}", null, transaction);
            _isDone = batch > Batches;
            if (_isDone) return;
            string insert = $"INSERT INTO payments VALUES ({_key + 10 + _inserts++}, {batch})";
            await connection.ExecuteAsync($"{insert}; UPDATE accounts SET balance = {batch} WHERE id = {_key}", null, transaction);
        }
    }
}
