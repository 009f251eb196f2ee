using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

// The forms of the tick's transaction. Each returns false if the tick was done already.
internal sealed partial class JobFrame
{
    private Tick Tick => attempt!.Tick;

    private SqlFence Fence => services.GetRequiredService<SqlFence>();

    private async Task<bool> CallAsync()
    {
        try
        {
            return await TransactAsync();
        }
        catch (Exception exception) when (
            job.Has(Habits.CallsAgain) && job.Form == Form.ClaimOnce && attempt is not null)
        {
            attempt.Note("calls again after", exception);
            return await TransactAsync();
        }
    }

    private Task<bool> TransactAsync() => job.Form switch
    {
        Form.ClaimOnce when job.Has(Habits.Retries) => Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            // An application that owns the retry also owns the state, so it begins each try in a new scope.
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            return await new JobFrame(job, trialNumber, scope.ServiceProvider, attempt).BeginOnContextAsync();
        }),
        _ when attempt is null => BeginOnContextAsync(),
        Form.ClaimOnce => BeginOnContextAsync(),
        Form.Atomic => RunAtomicAsync(),
        Form.ExecuteFenced => ExecuteFencedAsync(),
        _ => BeginOnDriverAsync(attempt.Token),
    };

    private async Task<bool> RunAtomicAsync()
    {
        bool isCalled = false;
        await attempt!.RunAtomicAsync!(async () =>
        {
            isCalled = true;
            await RunAsync(Phase.Inside);
            await SaveAsync();
        });
        return isCalled;
    }

    private async Task<bool> ExecuteFencedAsync()
    {
        await Database.ExecuteFencedAsync(_ => RunInsideAsync(), job.Isolation, Token);
        return true;
    }

    private async Task<bool> BeginOnContextAsync()
    {
        await using IDbContextTransaction transaction = await Database.BeginTransactionAsync(job.Isolation, Token);
        if (attempt is not null && !await Database.ClaimOnceAsync(Tick, Token)) return false;
        await RunInsideAsync();
        await transaction.CommitAsync(Token);
        return true;
    }

    private async Task<bool> BeginOnDriverAsync(FencingToken token)
    {
        await Database.OpenConnectionAsync(Token);
        try
        {
            await using DbTransaction transaction = await Connection.BeginTransactionAsync(job.Isolation, Token);
            if (!await Fence.ClaimOnceAsync(transaction, token, Tick, Token)) return false;
            await using (await Database.UseTransactionAsync(transaction, Token)) await RunInsideAsync();
            await transaction.CommitAsync(Token);
            return true;
        }
        finally
        {
            await Database.CloseConnectionAsync();
        }
    }
}
