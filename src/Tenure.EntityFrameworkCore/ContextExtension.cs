using System.Collections.Immutable;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Adds Tenure's services to those of EF Core, and wraps the two that make migrations, whichever provider, plugin or application
/// supplies them. It avoids <c>ReplaceService</c>, whose entries EF Core copies and compares in each request.
/// </summary>
/// <param name="replaced">For each wrapped service, the application's own replacement, if it has one.</param>
/// <param name="hasHooks">False if the options only serve migrations.</param>
internal sealed class ContextExtension(ImmutableDictionary<Type, Type> replaced, bool hasHooks) : IDbContextOptionsExtension
{
    private static readonly (Type Service, Type Wrapper)[] Wrappers =
        [(typeof(IMigrationsModelDiffer), typeof(GuardModelDiffer)), (typeof(IMigrationsSqlGenerator), typeof(GuardSqlGenerator))];

    public DbContextOptionsExtensionInfo Info => field ??= new ExtensionInfo(this);

    private ImmutableDictionary<Type, Type> Replaced => replaced;

    private bool HasHooks => hasHooks;

    /// <param name="builder">The options.</param>
    /// <param name="interceptors">Null if the options only serve migrations.</param>
    public static void AddTo(DbContextOptionsBuilder builder, IInterceptor[]? interceptors)
    {
        CoreOptionsExtension core = builder.Options.FindExtension<CoreOptionsExtension>() ?? new();
        ContextExtension? earlier = builder.Options.FindExtension<ContextExtension>();
        ImmutableDictionary<Type, Type> replaced = earlier?.Replaced ?? [];
        foreach ((Type service, Type wrapper) in core.ReplacedServices is null ? [] : Wrappers)
        {
            foreach (((_, Type? original), Type replacement) in OtherReplacements(core, service, wrapper))
            {
                replaced = replaced.SetItem(service, replacement);
                core = core.WithReplacedService(service, wrapper, original);
            }
        }

        ((IDbContextOptionsBuilderInfrastructure)builder)
            .AddOrUpdateExtension(interceptors is null ? core : core.WithInterceptors(interceptors));
        EntityFrameworkInternals.AddLast(builder, new ContextExtension(replaced, interceptors is not null || earlier?.HasHooks == true));
    }

    public static void ThrowIfReplaced(IDbContextOptions options)
    {
        foreach ((Type service, Type wrapper) in Wrappers)
        {
            if (OtherReplacements(options.FindExtension<CoreOptionsExtension>()!, service, wrapper).Any())
                throw new NotSupportedException(
                    $"The options replace {service.DisplayName()}, so migrations would create no guards and none of Tenure's tables. "
                    + "Call UseTableGuards() after that.");
        }
    }

    /// <summary>Creates the service that a context would have without this extension.</summary>
    public static T CreateWrapped<T>(IServiceProvider services)
    {
        IDbContextOptions options = services.GetRequiredService<IDbContextOptions>();
        ServiceDescriptor wrapped = services.GetRequiredKeyedService<ServiceDescriptor>(typeof(T));
        Type? own = options.FindExtension<ContextExtension>()!.Replaced.GetValueOrDefault(typeof(T))
            ?? options.FindExtension<CoreOptionsExtension>()!.ReplacedServices?.GetValueOrDefault((typeof(T), wrapped.ImplementationType));
        if (own is not null) return (T)ActivatorUtilities.CreateInstance(services, own);
        return (T)(wrapped.ImplementationInstance
            ?? wrapped.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, wrapped.ImplementationType!));
    }

    public void ApplyServices(IServiceCollection services)
    {
        new EntityFrameworkServicesBuilder(services).TryAdd<IConventionSetPlugin, GuardConvention>();
        foreach ((Type service, Type wrapper) in Wrappers)
        {
            if (services.LastOrDefault(each => each.ServiceType == service) is { } wrapped)
                services.AddKeyedSingleton(serviceKey: service, wrapped).AddScoped(service, wrapper);
        }

        if (!hasHooks) return;
        // It precedes all other interceptors. One of those may throw its own exception for a failure, and EF Core then skips the rest.
        services.Insert(0, ServiceDescriptor.Singleton<IInterceptor>(new FailureCleanup()));
        ContextCleanup.AddTo(services);
        EntityFrameworkInternals.AddHooks(services);
        RequestEvents.AddTo(services);
        OracleConnectionService.AddTo(services);
        StreamingCommand.AddTo(services);
        JoiningFacade.AddTo(services);
        NestedTransactions.AddTo(services);
    }

    public void Validate(IDbContextOptions options)
    {
        if (options.FindExtension<CoreOptionsExtension>()?.InternalServiceProvider is not null)
            throw new InvalidOperationException("Tenure adds services to those of EF Core, so remove UseInternalServiceProvider.");
    }

    private static IEnumerable<KeyValuePair<(Type, Type?), Type>> OtherReplacements(
        CoreOptionsExtension core, Type service, Type wrapper) =>
        core.ReplacedServices?.Where(entry => entry.Key.Item1 == service && entry.Value != wrapper) ?? [];

    /// <summary>No service depends on the host, so all hosts of a process share EF Core's providers, of which it allows twenty.</summary>
    private sealed class ExtensionInfo(ContextExtension extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
            (other.Extension as ContextExtension)?.HasHooks == extension.HasHooks;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo["Tenure"] = $"{extension.HasHooks}";
    }
}
