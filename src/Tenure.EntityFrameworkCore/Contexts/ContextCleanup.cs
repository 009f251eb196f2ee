using System.Data;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// When a context ends, removes a job's marks from its connection, or takes an atomic run's connection away from it. EF Core
/// closes a connection that is still open without calling an interceptor first.
/// </summary>
/// <param name="transactions">The context's connection. As a dependency, it is disposed of after this object.</param>
internal sealed class ContextCleanup(IDbContextTransactionManager transactions)
    : IResettableService, IDisposable, IAsyncDisposable
{
    /// <summary>The context's state, after a job has written with it.</summary>
    public ContextState? State { get; set; }

    public static void AddTo(IServiceCollection services)
    {
        services.AddScoped<ContextCleanup>();
        // A pool resets these services in order, and the connection is one of them.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(each => each.GetRequiredService<ContextCleanup>()));
    }

    public void ResetState()
    {
        State?.Participant?.Leave();
        if (State?.MarkedBy is not null) Synchronously.Run(() => ResetStateAsync());
        State = null;
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        State?.Participant?.Leave();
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
