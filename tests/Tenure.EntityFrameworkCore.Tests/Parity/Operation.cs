using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Code that an application had before it adopted Tenure.</summary>
internal sealed record Operation(string Name, Func<Shop, Task<object?>> RunAsync)
{
    /// <summary>What the health check must say if the code cannot be fenced. The manual lists each such row.</summary>
    public string? Refusal { get; init; }

    public Func<Shop, bool> IsRefusedBy { get; init; } = _ => true;

    /// <summary>The databases on which the code works without Tenure. If null, it may fail, but in the same way with Tenure.</summary>
    public Func<Shop, bool>? WorksOn { get; init; }

    /// <summary>What an interceptor runs through the context at the start of each transaction.</summary>
    public string[] AtStart { get; init; } = [];

    /// <summary>Adds the application's own options, after those of Tenure.</summary>
    public void Configure(DbContextOptionsBuilder options)
    {
        options.ConfigureWarnings(warnings => warnings.Ignore(RelationalEventId.AmbientTransactionWarning));
        if (AtStart is not []) options.AddInterceptors(new Preparation(AtStart));
    }

    private sealed class Preparation(string[] statements) : DbTransactionInterceptor
    {
        public override DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
        {
            foreach (string statement in statements) eventData.Context!.Database.ExecuteSqlRaw(statement);
            return result;
        }

        public override async ValueTask<DbTransaction> TransactionStartedAsync(
            DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
        {
            foreach (string statement in statements) await eventData.Context!.Database.ExecuteSqlRawAsync(statement, cancellationToken);
            return result;
        }
    }
}
