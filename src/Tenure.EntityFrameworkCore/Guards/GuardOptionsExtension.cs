using System.Collections.Immutable;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>Wraps the two services that make migrations, whichever provider, plugin or application supplies them.</summary>
/// <param name="replaced">For each of these services, the application's own replacement, if it has one.</param>
internal sealed class GuardOptionsExtension(ImmutableDictionary<Type, Type> replaced) : IDbContextOptionsExtension
{
    private static readonly (Type Service, Type Wrapper)[] Wrappers =
        [(typeof(IMigrationsModelDiffer), typeof(GuardModelDiffer)), (typeof(IMigrationsSqlGenerator), typeof(GuardSqlGenerator))];

    public DbContextOptionsExtensionInfo Info => field ??= new ExtensionInfo(this, "UseTableGuards");

    private ImmutableDictionary<Type, Type> Replaced => replaced;

    public static void AddTo(DbContextOptionsBuilder builder)
    {
        CoreOptionsExtension core = builder.Options.FindExtension<CoreOptionsExtension>() ?? new();
        ImmutableDictionary<Type, Type> replaced = builder.Options.FindExtension<GuardOptionsExtension>()?.Replaced ?? [];
        foreach ((Type service, Type wrapper) in Wrappers)
        {
            foreach (((_, Type? original), Type replacement) in OtherReplacements(core, service, wrapper))
            {
                replaced = replaced.SetItem(service, replacement);
                core = core.WithReplacedService(service, wrapper, original);
            }

            core = core.WithReplacedService(service, wrapper);
        }

        IDbContextOptionsBuilderInfrastructure options = builder;
        options.AddOrUpdateExtension(core);
        options.AddOrUpdateExtension(new GuardOptionsExtension(replaced));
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
    /// <remarks>The provider may register its services after this extension, so the registrations are repeated here.</remarks>
    public static T CreateWrapped<T>(IServiceProvider services)
    {
        IDbContextOptions options = services.GetRequiredService<IDbContextOptions>();
        if (options.FindExtension<GuardOptionsExtension>()!.Replaced.TryGetValue(typeof(T), out Type? own))
            return (T)ActivatorUtilities.CreateInstance(services, own);
        ServiceCollection registered = [];
        foreach (IDbContextOptionsExtension extension in options.Extensions) extension.ApplyServices(registered);
        ServiceDescriptor wrapped = registered.Last(service => service.ServiceType == typeof(T));
        return (T)(wrapped.ImplementationInstance
            ?? wrapped.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, wrapped.ImplementationType!));
    }

    public void ApplyServices(IServiceCollection services) =>
        new EntityFrameworkServicesBuilder(services).TryAdd<IConventionSetPlugin, GuardConvention>();

    public void Validate(IDbContextOptions options)
    {
    }

    private static IEnumerable<KeyValuePair<(Type, Type?), Type>> OtherReplacements(
        CoreOptionsExtension core, Type service, Type wrapper) =>
        core.ReplacedServices?.Where(entry => entry.Key.Item1 == service && entry.Value != wrapper) ?? [];
}
