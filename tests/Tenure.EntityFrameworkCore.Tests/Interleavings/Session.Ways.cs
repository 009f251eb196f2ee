using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

// Each way of fencing, and the transaction that an application would have in its place without Tenure.
internal sealed partial class Session
{
    private async Task RunWithContextAsync()
    {
        DatabaseFacade database = Bank.Database;
        Tick? tick = _fenced is null ? null : stage.NextTick(_fenced.Token) with { IsRerun = scenario.Way == Way.Rerun };
        switch (scenario.Way)
        {
            case Way.NoTransaction:
                await RunStatementsAsync();
                break;
            case Way.TransactionScope:
                await RunInScopeAsync();
                break;
            case Way.UseTransaction:
                await RunInForeignTransactionAsync();
                break;
            case Way.ExecuteFenced when _fenced is not null:
                await database.ExecuteFencedAsync(_ => RunStatementsAsync(), scenario.Level);
                break;
            case Way.Atomic when _fenced is not null:
                await _fenced.RunAtomicAsync!(RunStatementsAsync);
                break;
            default:
                await using (IDbContextTransaction transaction = await database.BeginTransactionAsync(scenario.Level))
                {
                    if (scenario.Way is Way.ClaimOnce or Way.Rerun && tick is not null) await database.ClaimOnceAsync(tick);
                    await RunStatementsAsync();
                    await transaction.CommitAsync();
                }

                break;
        }
    }

    private async Task RunInScopeAsync()
    {
        bool isDefault = scenario.Level == System.Data.IsolationLevel.Unspecified;
        TransactionOptions options = new()
        {
            IsolationLevel = isDefault ? IsolationLevel.ReadCommitted : Enum.Parse<IsolationLevel>($"{scenario.Level}"),
        };
        using TransactionScope scope = new(TransactionScopeOption.Required, options, TransactionScopeAsyncFlowOption.Enabled);
        await RunStatementsAsync();
        scope.Complete();
    }

    private async Task RunInForeignTransactionAsync()
    {
        await Bank.Database.OpenConnectionAsync();
        await using DbTransaction transaction = await Bank.Database.GetDbConnection().BeginTransactionAsync(scenario.Level);
        await Bank.Database.UseTransactionAsync(transaction);
        await RunStatementsAsync();
        await transaction.CommitAsync();
    }

    private async Task RunWithDriverAsync()
    {
        await using DbConnection connection = stage.Direct.Source.CreateConnection();
        rival.Watch(connection);
        await connection.OpenAsync();
        if (_fenced is var (_, token, fence) && scenario.Way == Way.SqlExecute)
        {
            await fence.ExecuteAsync(connection, token, scenario.Level, (_, owned, _) => RunInAsync(owned));
            return;
        }

        await using DbTransaction transaction = _fenced is not null && scenario.Way == Way.SqlBegin
            ? await _fenced.Fence.BeginTransactionAsync(connection, _fenced.Token, scenario.Level)
            : await connection.BeginTransactionAsync(scenario.Level);
        if (_fenced is not null) await CheckAsync(transaction, _fenced);
        await RunInAsync(transaction);
        await transaction.CommitAsync();
    }

    /// <summary>A fence that has not made the raise itself also looks for the sessions of former leaders.</summary>
    private Task CheckAsync(DbTransaction transaction, Running running) => scenario.Way switch
    {
        Way.SqlCheck => running.Fence.CheckAsync(transaction, running.Token),
        Way.SqlCheckWithNewFence => Works.NewFence(scenario.Work).CheckAsync(transaction, running.Token),
        Way.SqlClaimOnce => running.Fence.ClaimOnceAsync(transaction, running.Token, stage.NextTick(running.Token)),
        _ => Task.CompletedTask,
    };

    private Task RunInAsync(DbTransaction transaction)
    {
        _transaction = transaction;
        return RunStatementsAsync();
    }
}
