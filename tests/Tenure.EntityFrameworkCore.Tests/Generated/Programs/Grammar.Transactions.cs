using System.Data.Common;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

// The ways to begin a fenced transaction.
internal static partial class Grammar
{
    private static Rule[] Transactions() =>
    [
        new("Database.ExecuteFencedAsync", 6, at => at.CanBeginOnContext, AsEffect(isOfTick: false, (frame, body) =>
            frame.Database.ExecuteFencedAsync(_ => body(frame), frame.Setup.Isolation)))
        {
            Inside = at => at with { Owner = Owner.Context },
        },
        new("Database.ClaimOnceAsync", 30, at => at.CanBeginOnContext && at.HasTick, AsEffect(isOfTick: true, ClaimOnContextAsync))
        {
            Inside = at => at with { Owner = Owner.Application, IsInTick = true },
        },
        new("fence.ExecuteAsync", 3, at => at.CanUseSqlFence, AsEffect(isOfTick: false, (frame, body) => frame.Fence.ExecuteAsync(
            frame.Connection!, frame.Token, frame.Setup.Isolation, (_, transaction, _) => body(frame.In(transaction)))))
        {
            Inside = at => at with { Owner = Owner.SqlFence, HasContext = false },
        },
        new("fence.ClaimOnceAsync", 15, at => at.CanUseSqlFence && at.HasTick, AsEffect(isOfTick: true, ClaimOnDriverAsync))
        {
            Inside = at => at with { Owner = Owner.Application, HasContext = false, IsInTick = true, CommitsOnDriver = true },
        },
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

    /// <summary>A transaction that must have all of its writes or none. Each execution of its body is an <see cref="Effect"/>.</summary>
    private static Func<Frame, Step, Task> AsEffect(bool isOfTick, Func<Frame, Func<Frame, Task>, Task> execute) => async (frame, step) =>
    {
        Effect? last = null;
        await execute(frame, async inside =>
        {
            last = new(isOfTick);
            await step.RunBodyAsync(inside with { IsInTransaction = true, Effect = last });
            last.IsComplete = true;
        });
        if (isOfTick) await frame.Trial.Judge.TickSucceededAsync(frame.Place);
        else last!.IsAcknowledged = true;
    };

    private static Task ClaimOnContextAsync(Frame frame, Func<Frame, Task> body) =>
        frame.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await frame.Database.BeginTransactionAsync(frame.Setup.Isolation);
            if (!await frame.Database.ClaimOnceAsync(frame.Run.Tick!)) return;
            await body(frame);
            await transaction.CommitAsync();
        });

    private static async Task ClaimOnDriverAsync(Frame frame, Func<Frame, Task> body)
    {
        await using DbTransaction transaction = await BeginOnDriverAsync(frame);
        if (!await frame.Fence.ClaimOnceAsync(transaction, frame.Token, frame.Run.Tick!)) return;
        await body(frame.In(transaction));
        await transaction.CommitAsync();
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
        await using DbTransaction transaction = await BeginOnDriverAsync(frame);
        await frame.Fence.CheckAsync(transaction, frame.Token);
        await step.RunBodyAsync(frame.In(transaction));
        await transaction.CommitAsync();
    }

    private static async Task<DbTransaction> BeginOnDriverAsync(Frame frame)
    {
        DbConnection connection = await frame.OpenAsync();
        if (Limits.MustRaiseByHand(frame)) await frame.Fence.RaiseAsync(connection, frame.Token);
        return await connection.BeginTransactionAsync(frame.Setup.Isolation);
    }

    private static async Task EnlistAsync(Frame frame, Step step)
    {
        await using IDbContextTransaction? used = await frame.Database.UseTransactionAsync(frame.Transaction);
        await step.RunBodyAsync(frame);
    }
}
