using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// When a context ends, removes its marks from its connection, or takes an atomic run's connection away from it. EF Core
/// closes a connection that is still open without calling an interceptor first.
/// </summary>
/// <param name="transactions">The context's connection. It is disposed of after this object, unless a pool has reset the context.</param>
internal sealed class ContextCleanup(IDbContextTransactionManager transactions)
    : IResettableService, IDisposable, IAsyncDisposable
{
    /// <summary>The context's state, after a work has written with it.</summary>
    public ContextState? State { get; set; }

    public static void AddTo(IServiceCollection services)
    {
        services.AddScoped<ContextCleanup>();
        // A pool resets these services in order, and the connection is one of them.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(each => each.GetRequiredService<ContextCleanup>()));
    }

    public void ResetState()
    {
        if (End() is { } unmark) Synchronously.Run(unmark);
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default) => End()?.Invoke() ?? Task.CompletedTask;

    public void Dispose() => ResetState();

    public ValueTask DisposeAsync() => new(ResetStateAsync());

    /// <summary>
    /// Ends a use of the context, and returns the call that removes its session's marks, if it needs one. The connection may be the
    /// application's own, which stays open.
    /// </summary>
    private Func<Task>? End()
    {
        State?.Participant?.Leave();
        LeaderContext? leader = State?.MarkedBy;
        State = null;
        if (leader is null || transactions is not IRelationalConnection { CurrentTransaction: null } holder) return null;
        return EntityFrameworkInternals.FindConnection(holder) is { } connection ? leader.FindUnmark(connection, willClose: false) : null;
    }
}
