using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

// The ways to begin a fenced transaction.
internal static partial class Grammar
{
    private static Rule[] Transactions() =>
    [
        Owned("Database.ExecuteFencedAsync", Owner.Context, isTick: false, (frame, body) =>
            frame.Database.ExecuteFencedAsync(_ => body(frame), frame.Setup.Isolation)),
        Owned("Database.ExecuteOnceAsync", Owner.Context, isTick: true, (frame, body) =>
            frame.Database.ExecuteOnceAsync(frame.Run.Tick!, _ => body(frame), frame.Setup.Isolation)),
        Owned("fence.ExecuteAsync", Owner.SqlFence, isTick: false, (frame, body) => frame.Fence.ExecuteAsync(
            frame.Connection!, frame.Token, frame.Setup.Isolation, (_, transaction, _) => body(frame.In(transaction)))),
        Owned("fence.ExecuteOnceAsync", Owner.SqlFence, isTick: true, (frame, body) => frame.Fence.ExecuteOnceAsync(
            frame.Connection!, frame.Token, frame.Run.Tick!, frame.Setup.Isolation, (_, transaction, _) => body(frame.In(transaction)))),
        new("Database.BeginTransactionAsync", 4, at => at.CanBeginOnContext, BeginOnContextAsync)
        {
            Inside = at => at with { Owner = Owner.Application },
        },
        new("fence.BeginTransactionAsync", 2, at => at.CanUseSqlFence, BeginOnFenceAsync)
        {
            Inside = at => at with { Owner = Owner.Application, HasContext = false },
        },
        new("BeginTransactionAsync and fence.CheckAsync", 2, at => at.CanUseSqlFence, BeginAndCheckAsync)
        {
            Inside = at => at with { Owner = Owner.Application, HasContext = false },
        },
        new("Database.UseTransactionAsync", 4, at => at.IsInTransaction && !at.HasContext && at.CanEnlist, EnlistAsync)
        {
            Inside = at => at with { HasContext = true },
        },
    ];

    /// <summary>A transaction that Tenure commits. Each execution of its body is an <see cref="Effect"/>.</summary>
    private static Rule Owned(string text, Owner owner, bool isTick, Func<Frame, Func<Frame, Task>, Task> execute)
    {
        return new(text, (isTick ? 5 : 1) * (owner == Owner.Context ? 6 : 3), Applies, RunAsync)
        {
            Inside = at => at with { Owner = owner, IsInTick = isTick, HasContext = owner == Owner.Context },
        };

        bool Applies(Situation at) =>
            (owner == Owner.Context ? at.CanBeginOnContext : at.CanUseSqlFence) && (!isTick || at.Setup.Work == WorkKind.Job);

        async Task RunAsync(Frame frame, Step step)
        {
            Effect? last = null;
            await execute(frame, async inside =>
            {
                last = new(isTick);
                await step.RunBodyAsync(inside with { IsInTransaction = true, Effect = last });
                last.IsComplete = true;
            });
            if (isTick) await frame.Trial.Judge.TickSucceededAsync(frame.Place);
            else last!.IsAcknowledged = true;
        }
    }

    private static Task BeginOnContextAsync(Frame frame, Step step) => frame.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using IDbContextTransaction transaction = await frame.Database.BeginTransactionAsync(frame.Setup.Isolation);
        await step.RunBodyAsync(frame with { IsInTransaction = true });
        await transaction.CommitAsync();
    });

    private static async Task BeginOnFenceAsync(Frame frame, Step step)
    {
        DbConnection connection = await frame.OpenAsync();
        await using DbTransaction transaction = await frame.Fence.BeginTransactionAsync(connection, frame.Token, frame.Setup.Isolation);
        await step.RunBodyAsync(frame.In(transaction));
        await transaction.CommitAsync();
    }

    private static async Task BeginAndCheckAsync(Frame frame, Step step)
    {
        DbConnection connection = await frame.OpenAsync();
        if (Limits.MustRaiseByHand(frame)) await frame.Fence.RaiseAsync(connection, frame.Token);
        await using DbTransaction transaction = await connection.BeginTransactionAsync(frame.Setup.Isolation);
        await frame.Fence.CheckAsync(transaction, frame.Token);
        await step.RunBodyAsync(frame.In(transaction));
        await transaction.CommitAsync();
    }

    private static async Task EnlistAsync(Frame frame, Step step)
    {
        await using IDbContextTransaction? used = await frame.Database.UseTransactionAsync(frame.Transaction);
        await step.RunBodyAsync(frame);
    }
}
