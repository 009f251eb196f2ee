using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Hook { Saved, Committing, Committed }

/// <summary>An application's usual interceptors: it audits saves, and tags queries.</summary>
internal sealed class Auditor : SaveChangesInterceptor, IDbCommandInterceptor
{
    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        int changes = eventData.Context!.ChangeTracker.Entries()
            .Count(entry => entry is { State: not EntityState.Unchanged, Entity: not Memo });
        if (changes > 0) eventData.Context.Add(new Payment { Amount = -changes });
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        new(SavingChanges(eventData, result));

    public DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        result.CommandText = $"-- billing\n{result.CommandText}";
        return result;
    }
}

/// <summary>An atomic job's contexts share one session, so all of them need it or none.</summary>
internal sealed class SessionSetup : DbConnectionInterceptor
{
    public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData) => connection.Execute("SELECT 1");

    public override Task ConnectionOpenedAsync(
        DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
        connection.ExecuteAsync("SELECT 1");
}

/// <summary>Lets a fault strike in an event of EF Core. On SQLite, it is the stand-in for a lost commit.</summary>
internal sealed class Hooks : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private readonly ConcurrentDictionary<(DbContext?, Hook), Func<Task>> _plans = [];

    public void Plan(DbContext context, Hook hook, Func<Task> strike) => _plans[(context, hook)] = strike;

    public void CancelPlans() => _plans.Clear();

    public override async ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        await StrikeAsync(eventData, Hook.Saved);
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        await StrikeAsync(eventData, Hook.Committing);
        return result;
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        StrikeAsync(eventData, Hook.Committed);

    private Task StrikeAsync(DbContextEventData eventData, Hook hook) =>
        _plans.TryRemove((eventData.Context, hook), out Func<Task>? strike) ? strike() : Task.CompletedTask;
}
