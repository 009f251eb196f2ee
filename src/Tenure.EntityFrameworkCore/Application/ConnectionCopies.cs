using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Copies the connections of contexts. To create its own, a context builds all its services, which takes longer than a query. So the
/// last connection serves each unused context whose options name the same. Those options have their tenant and the latest password.
/// </summary>
internal sealed class ConnectionCopies
{
    private volatile Original? _last;

    public DbConnection Of(IServiceProvider scope, Type type)
    {
        if (_last is not null && TryCopy(type, scope.GetRequiredKeyedService<OptionsPreview>(type).Build(scope)) is { } early) return early;
        DbContext context = (DbContext)scope.GetRequiredService(type);
        DbContextOptions? options = EntityFrameworkInternals.OptionsIfUnused(context);
        if (TryCopy(context.GetType(), options) is { } copy) return copy;

        RelationalOptionsExtension? provider = options is null ? null : FindProvider(options);
        DbConnection own = context.Database.GetDbConnection();
        own = (own as WorkConnection)?.Driver ?? own;
        if (provider is not null && FollowsOptions(context, provider))
            _last = new(context.GetType(), provider, ContextDataSource.Copy(own));
        return ContextDataSource.Copy(own);
    }

    private DbConnection? TryCopy(Type context, DbContextOptions? options) =>
        options is not null && FindProvider(options) is { } provider && _last is { } last && last.Serves(context, provider)
            ? ContextDataSource.Copy(last.Connection)
            : null;

    /// <summary>Returns null if the options let the application's code choose the connection.</summary>
    private static RelationalOptionsExtension? FindProvider(DbContextOptions options)
    {
        CoreOptionsExtension? core = options.FindExtension<CoreOptionsExtension>();
        if (core?.ReplacedServices is not null || RequestEvents.HasForeign<IDbConnectionInterceptor>(core?.Interceptors)) return null;
        return options.Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault() is { Connection: null } provider ? provider : null;
    }

    /// <summary>Whether nothing else decides: not the class, a plugin, a name in the configuration, or the scope's data source.</summary>
    private static bool FollowsOptions(DbContext context, RelationalOptionsExtension provider)
    {
        MethodInfo configure = context.GetType()
            .GetMethod("OnConfiguring", BindingFlags.Instance | BindingFlags.NonPublic, [typeof(DbContextOptionsBuilder)])!;
        bool hasPlugin = context.GetService<IRelationalConnection>().GetType().Assembly != provider.GetType().Assembly
            || RequestEvents.HasForeign<IDbConnectionInterceptor>(context.GetService<IEnumerable<IInterceptor>>());
        if (configure.DeclaringType != typeof(DbContext) || hasPlugin) return false;
        return provider.ConnectionString is { } text
            ? !text.TrimStart().StartsWith("name", StringComparison.OrdinalIgnoreCase)
            : SourcesOf(provider).Any(field => field.GetValue(provider) is DbDataSource);
    }

    /// <summary>The provider's own options that can shape a connection, such as Npgsql's data source and its source of passwords.</summary>
    private static FieldInfo[] SourcesOf(RelationalOptionsExtension provider) =>
    [
        .. provider.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Where(field => field.FieldType.IsAssignableTo(typeof(DbDataSource)) || field.FieldType.IsAssignableTo(typeof(Delegate))),
    ];

    /// <param name="Context">The class of the context.</param>
    /// <param name="Provider">Its options.</param>
    /// <param name="Connection">It is never opened.</param>
    private sealed record Original(Type Context, RelationalOptionsExtension Provider, DbConnection Connection)
    {
        private readonly FieldInfo[] _sources = SourcesOf(Provider);

        public bool Serves(Type context, RelationalOptionsExtension provider) =>
            context == Context && provider.GetType() == Provider.GetType()
            && provider.ConnectionString == Provider.ConnectionString
            && _sources.All(field => Equals(field.GetValue(provider), field.GetValue(Provider)));
    }
}
