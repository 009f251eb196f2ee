using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Keeps the log, the caches and Data Protection out of all runs. They may store their data in the application's database, but they
/// serve the whole process, and must neither fail a job nor be rolled back with it.
/// </summary>
internal static class FrameworkServices
{
    public static void AddTo(IServiceCollection services) => LastModule.Apply(services, Decorate);

    private static void Decorate(IServiceCollection services)
    {
        for (int index = services.Count - 1; index >= 0; index--)
        {
            ServiceDescriptor own = services[index];
            if (own.IsKeyedService || own is Decorated || FindWrapper(own.ServiceType) is not { } wrap) continue;
            if (own.ImplementationInstance is { } instance)
            {
                // The container disposes of what a factory returns, but of no instance.
                services[index] = new Decorated(own.ServiceType, wrap(instance));
                continue;
            }

            if (own.ServiceType == typeof(ILoggerFactory) && own.ImplementationFactory is { } loggers)
            {
                // This wrapper disposes of what it wraps, and Serilog's factory would close its sinks twice.
                services[index] = new Decorated(own.ServiceType, scope => wrap(loggers(scope)), own.Lifetime);
                continue;
            }

            // As an object, it is in no list of services of its type. A test may remove a cache with its dependencies, so the
            // container must not validate that copy.
            object key = new();
            Func<IServiceProvider, object>? create = own.ImplementationFactory;
            if (own.ServiceType == typeof(IDistributedCache))
                create ??= scope => ActivatorUtilities.CreateInstance(scope, own.ImplementationType!);
            services.Add(create is not null
                ? new ServiceDescriptor(typeof(object), key, (scope, _) => create(scope), own.Lifetime)
                : new ServiceDescriptor(typeof(object), key, own.ImplementationType!, own.Lifetime));
            services[index] = new Decorated(own.ServiceType, scope => wrap(scope.GetRequiredKeyedService<object>(key)), own.Lifetime);
        }
    }

    private static Func<object, object>? FindWrapper(Type service)
    {
        if (service == typeof(ILoggerFactory)) return own => new OutsideLoggers((ILoggerFactory)own);
        if (service == typeof(IDistributedCache)) return own => OutsideCache.Over((IDistributedCache)own);
        if (service == typeof(HybridCache)) return own => new OutsideHybridCache((HybridCache)own);
        return service.FullName == OutsideKeys.KeyManager && RuntimeFeature.IsDynamicCodeSupported
            ? own => OutsideKeys.Over(service, own)
            : null;
    }

    private sealed class Decorated : ServiceDescriptor
    {
        public Decorated(Type service, object instance)
            : base(service, instance)
        {
        }

        public Decorated(Type service, Func<IServiceProvider, object> create, ServiceLifetime lifetime)
            : base(service, create, lifetime)
        {
        }
    }
}
