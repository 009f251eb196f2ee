using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

internal static class ContextExtensions
{
    /// <summary>What an application writes around <c>ClaimOnceAsync</c>. It passes no token, and returns the claim's result.</summary>
    public static Task<bool> ClaimAndCommitAsync(this DbContext context, Tick tick, Func<Task> work) =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await context.Database.BeginTransactionAsync();
            if (!await context.Database.ClaimOnceAsync(tick)) return false;
            await work();
            await transaction.CommitAsync();
            return true;
        });

    public static async Task ProvisionGroupAsync(this DbContext context, string group)
    {
        await context.Database.OpenConnectionAsync();
        await SqlFence.ForGroup(group).ProvisionAsync(context.Database.GetDbConnection());
        await context.Database.CloseConnectionAsync();
    }
}
