using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Runs the code of <c>AddDbContext</c> for a request that only needs a connection, because that code may choose a tenant in any way.
/// It leaves out the context, and the default warnings, which are most of the cost.
/// </summary>
internal abstract class OptionsPreview
{
    /// <summary>Returns null if anything but these options could decide the connection of the scope's context.</summary>
    public abstract DbContextOptions? Build(IServiceProvider scope);
}

internal sealed class OptionsPreview<TContext>(ServiceGraph graph, IServiceProvider host) : OptionsPreview
    where TContext : DbContext
{
    /// <summary>The bytes of a constructor that only passes its parameter on, also in a debug build.</summary>
    private const int EmptyConstructor = 9;

    private static readonly CoreOptionsExtension Defaults = RelationalOptionsExtension.WithDefaultWarningConfiguration(new Core());

    private readonly bool _decides = host.GetType().Assembly == typeof(ServiceProvider).Assembly
        && ScopedOptions.AreUsedBy<TContext>(graph)
        && graph.Find(typeof(TContext), key: null).Construction?.Arguments is [ServiceNode { Type: var parameter }]
        && parameter == typeof(DbContextOptions<TContext>)
        && OnlyPassesOptionsOn(typeof(TContext));

    public override DbContextOptions? Build(IServiceProvider scope)
    {
        if (!_decides || scope.GetRequiredService<ScopedOptions>().AreBuilt) return null;
        DbContextOptionsBuilder<TContext> builder = new(new Unsorted([Defaults.WithApplicationServiceProvider(scope)]));
        foreach (var configuration in scope.GetServices<IDbContextOptionsConfiguration<TContext>>())
        {
            if (configuration is not FenceConfiguration<TContext>) configuration.Configure(scope, builder);
        }

        return builder.Options;
    }

    private static bool OnlyPassesOptionsOn(Type type) => type == typeof(DbContext)
        || (type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) is [var only]
            && only.GetMethodBody()?.GetILAsByteArray()?.Length <= EmptyConstructor && OnlyPassesOptionsOn(type.BaseType!));

    /// <summary>EF Core's own copy first builds its default warnings anew, and then replaces them.</summary>
    private sealed class Core : CoreOptionsExtension
    {
        protected override CoreOptionsExtension Clone() => (CoreOptionsExtension)MemberwiseClone();
    }

    /// <summary>EF Core's own options sort their extensions by name at each change, which no connection needs.</summary>
    private sealed class Unsorted(IDbContextOptionsExtension[] all) : DbContextOptions<TContext>
    {
        public override IEnumerable<IDbContextOptionsExtension> Extensions => all;

        public override TExtension? FindExtension<TExtension>()
            where TExtension : class => (TExtension?)Array.Find(all, static each => KeyOf(each) == typeof(TExtension));

        public override DbContextOptions WithExtension<TExtension>(TExtension extension) =>
            new Unsorted([.. all.Where(each => KeyOf(each) != KeyOf(extension)), extension]);

        private static Type KeyOf(IDbContextOptionsExtension each) => each is Core ? typeof(CoreOptionsExtension) : each.GetType();
    }
}

/// <summary>Whether a scope has built the options of a context, which its code may then have moved to another database.</summary>
internal sealed class ScopedOptions
{
    public bool AreBuilt { get; set; }

    /// <summary>Whether each scope gets its options from EF Core's own factory.</summary>
    public static bool AreUsedBy<TContext>(ServiceGraph graph)
        where TContext : DbContext =>
        graph.Find(typeof(DbContextOptions<TContext>), key: null).Descriptor is { Lifetime: ServiceLifetime.Scoped } options
        && options.ImplementationFactory?.Method.Module == typeof(DbContext).Module;
}
