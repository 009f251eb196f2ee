using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Shows at startup that <see cref="EntityFrameworkInternals"/> work with the loaded EF Core and the application's options.
/// Without them, callbacks would be unfenced in silence. It needs no database.
/// </summary>
internal static class HookSelfTest
{
    /// <summary>Returns why a context would not be fenced, or null.</summary>
    /// <param name="context">Null if it cannot be created without a tenant.</param>
    public static string? FindError(DbContext? context)
    {
        string? failure;
        try
        {
            failure = Run(context);
        }
        catch (Exception exception) when (exception is TypeLoadException or MissingMemberException)
        {
            failure = exception.Message.TrimEnd('.');
        }

        if (failure is null) return null;
        string? version = typeof(DbContext).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;
        return $"the self-test of its hooks into EF Core {version?.Split('+')[0]} has failed: {failure}. Do not replace "
            + "EF Core's IDbSetInitializer. After an update of EF Core, update Tenure.EntityFrameworkCore too.";
    }

    private static string? Run(DbContext? context)
    {
        if (!EntityFrameworkInternals.HasFields) return "a private field is missing";
        DbContextOptions<Probe> options = OptionsLike(context);
        using (Probe constructed = new(options))
        {
            if (ContextState.Find(constructed) is null) return "a new context was not noticed";
            if (EntityFrameworkInternals.CountTracked(constructed) != 0) return "a new context tracks entities";
        }

        // This half has to compile code, and delays the start.
        if (context is not null && options.FindExtension<CoreOptionsExtension>()!.MaxPoolSize is null) return null;
        ServiceCollection services = [];
        services.AddSingleton(options).AddDbContextPool<Probe>(_ => { }).AddPooledDbContextFactory<Probe>(_ => { });
        EntityFrameworkInternals.TrackPool<Probe>(services);
        using ServiceProvider provider = services.BuildServiceProvider();
        using (IServiceScope scope = provider.CreateScope())
        {
            if (ContextState.Find(scope.ServiceProvider.GetService<Probe>()) is null) return "a pooled context was not noticed";
        }

        IDbContextFactory<Probe> factory = provider.GetRequiredService<IDbContextFactory<Probe>>();
        if (EntityFrameworkInternals.IsPlainFactory(factory)) return "a pooled factory has no pool";
        using Probe reused = factory.CreateDbContext();
        return ContextState.Find(reused) is null ? "a reused context was not noticed" : null;
    }

    private static DbContextOptions<Probe> OptionsLike(DbContext? context)
    {
        if (context is not null) return EntityFrameworkInternals.CopyOptions<Probe>(context);
        DbContextOptionsBuilder<Probe> builder = new();
        // EF Core would count this configuration among the twenty that it allows a process.
        ContextExtension.AddTo(builder.EnableServiceProviderCaching(false), interceptors: []);
        return builder.Options;
    }

    /// <summary>The hooks notice this context also outside a work.</summary>
    internal sealed class Probe(DbContextOptions<Probe> options) : DbContext(options);
}
