using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>Lets a factory of the container inspect the application's contexts, in a scope that belongs to no work.</summary>
internal static class OwnScope
{
    /// <summary>Resolves on the caller's thread, because Autofac holds a lock there while it creates a singleton.</summary>
    public static T Read<T>(IServiceProvider host, Func<IServiceProvider, T> read)
    {
        using IDisposable outside = RunFlow.Leave();
        AsyncServiceScope scope = host.CreateAsyncScope();
        try
        {
            return read(scope.ServiceProvider);
        }
        finally
        {
            // A context may depend on a service that has only DisposeAsync.
            Synchronously.Run(() => scope.DisposeAsync().AsTask());
        }
    }
}
