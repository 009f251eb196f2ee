using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

// The forms of the tick's transaction. Each returns false if the tick was done already.
internal sealed partial class JobFrame
{
    private IsolationLevel Level => job.Isolation ?? IsolationLevel.Unspecified;

    private Tick Tick => attempt!.Tick;

    private SqlFence Fence => services.GetRequiredService<SqlFence>();

    private async Task<bool> CallAsync()
    {
        try
        {
            return await TransactAsync();
        }
        catch (Exception exception) when (
            job.Has(Habits.CallsAgain) && job.Form == Form.ExecuteOnce && attempt is not null)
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
        Form.ExecuteOnce when job.Isolation is null =>
            Database.ExecuteOnceAsync(Tick, _ => RunInsideAsync(saves: false), Token),
        Form.ExecuteOnce => Database.ExecuteOnceAsync(Tick, _ => RunInsideAsync(saves: false), Level, Token),
        Form.ExecuteFenced => ExecuteFencedAsync(),
        Form.FenceExecuteOnce => Fence.ExecuteOnceAsync(
            Connection, attempt.Token, Tick, Level, (_, transaction, _) => EnlistAsync(transaction), Token),
        _ => BeginOnDriverAsync(attempt.Token),
    };

    private async Task<bool> ExecuteFencedAsync()
    {
        await Database.ExecuteFencedAsync(_ => RunInsideAsync(saves: true), Level, Token);
        return true;
    }

    private async Task<bool> BeginOnContextAsync()
    {
        await using IDbContextTransaction transaction = await Database.BeginTransactionAsync(Level, Token);
        if (attempt is not null && !await Database.ClaimOnceAsync(Tick, Token)) return false;
        await RunInsideAsync(saves: true);
        await transaction.CommitAsync(Token);
        return true;
    }

    private async Task<bool> BeginOnDriverAsync(FencingToken token)
    {
        await Database.OpenConnectionAsync(Token);
        try
        {
            bool claims = job.Form == Form.FenceClaimOnce;
            await using DbTransaction? transaction = claims
                ? await Connection.BeginTransactionAsync(Level, Token)
                : await Fence.BeginOnceAsync(Connection, token, Tick, Level, Token);
            if (transaction is null) return false;
            if (claims && !await Fence.ClaimOnceAsync(transaction, token, Tick, Token)) return false;
            await EnlistAsync(transaction);
            await transaction.CommitAsync(Token);
            return true;
        }
        finally
        {
            await Database.CloseConnectionAsync();
        }
    }

    private async Task EnlistAsync(DbTransaction transaction)
    {
        await using IDbContextTransaction? used = await Database.UseTransactionAsync(transaction, Token);
        await RunInsideAsync(saves: true);
    }
}
