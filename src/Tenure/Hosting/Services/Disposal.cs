using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Disposes of services one after the other. An exception goes to a callback, and the remaining services follow.</summary>
internal static class Disposal
{
    private const string ContainerScope =
        "Microsoft.Extensions.DependencyInjection.ServiceLookup.ServiceProviderEngineScope, Microsoft.Extensions.DependencyInjection";

    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Disposables = Type.GetType(ContainerScope)?.GetProperty("Disposables", Internal);
    private static readonly PropertyInfo? Sync = Type.GetType(ContainerScope)?.GetProperty("Sync", Internal);

    public static async ValueTask RunAsync(IEnumerable<object>? services, Action<Exception> failed)
    {
        foreach (object service in services ?? [])
        {
            try
            {
                if (service is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync().ConfigureAwait(false);
                else ((IDisposable)service).Dispose();
            }
            catch (Exception exception)
            {
                failed(exception);
            }
        }
    }

    public static ValueTask RunAsync(AsyncServiceScope scope, Action<Exception> failed) =>
        RunAsync([scope, .. TakeServices(scope.ServiceProvider)], failed);

    /// <summary>
    /// The container of .NET stops at the first exception, and has no public way to continue. So this takes its list, the
    /// newest service first. Any other container keeps its services, and disposes of them by its own rules.
    /// </summary>
    private static object[] TakeServices(IServiceProvider scope)
    {
        if (scope.GetType() != Disposables?.DeclaringType || Sync?.GetValue(scope) is not { } gate) return [];
        lock (gate)
        {
            if (Disposables.GetValue(scope) is not List<object> services) return [];
            object[] taken = [.. Enumerable.Reverse(services)];
            services.Clear();
            return taken;
        }
    }
}
