using System.Data;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Removes a job's marks from a connection that is still open when its context ends. EF Core closes such a connection
/// without calling an interceptor first.
/// </summary>
/// <param name="transactions">The context's connection. As a dependency, it is disposed of after this object.</param>
internal sealed class MarkCleanup(IDbContextTransactionManager transactions)
    : IResettableService, IDisposable, IAsyncDisposable
{
    /// <summary>The context's state, after a job has written with it.</summary>
    public ContextState? State { get; set; }

    public static void AddTo(IServiceCollection services)
    {
        services.AddScoped<MarkCleanup>();
        // A pool resets these services in order, and the connection is one of them.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(each => each.GetRequiredService<MarkCleanup>()));
    }

    public void ResetState()
    {
        if (State?.MarkedBy is not null) Synchronously.Run(() => ResetStateAsync());
        State = null;
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        LeaderContext? job = State?.MarkedBy;
        State = null;
        if (job is null || transactions is not IRelationalConnection { CurrentTransaction: null } connection)
            return Task.CompletedTask;
        bool isOpen = connection.DbConnection.State == ConnectionState.Open;
        return isOpen ? job.UnmarkAsync(connection.DbConnection) : Task.CompletedTask;
    }

    public void Dispose() => ResetState();

    public ValueTask DisposeAsync() => new(ResetStateAsync());
}
