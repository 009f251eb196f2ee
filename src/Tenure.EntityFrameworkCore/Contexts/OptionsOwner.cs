using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>Marks the options that a work was given. It intercepts nothing, but options keep their interceptors when copied.</summary>
internal sealed class OptionsOwner(WorkScope scope) : IInterceptor
{
    private static readonly ConditionalWeakTable<DbContextOptions, object?> UsedCopies = [];

    private DbContextOptions? _given;

    public static DbContextOptions Bind(DbContextOptions options, WorkScope scope)
    {
        OptionsOwner owner = new(scope);
        DbContextOptionsBuilder builder = new DbContextOptionsBuilder(options).AddInterceptors(owner);
        // A provider prepares only a connection of its own driver.
        if (options.Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault() is { Connection: WorkConnection shared } relational)
            ((IDbContextOptionsBuilderInfrastructure)builder).AddOrUpdateExtension(relational.WithConnection(shared.Driver));
        return owner._given = builder.Options;
    }

    /// <summary>
    /// Returns the scope of a new context with these options. A copy that is used again may come from a cache, such as one
    /// for each tenant, which also serves requests and later leaderships. So a copy passes the leadership on only once.
    /// </summary>
    public WorkScope? Claim(DbContextOptions options)
    {
        if (ReferenceEquals(options, _given)) return scope;
        bool isFirstUse = UsedCopies.TryAdd(options, null);
        WorkServices host = scope.Services;
        string context = options.ContextType.DisplayName();
        if (PoolSizeOf(options) != PoolSizeOf(_given!))
        {
            string problem = $"its work has built a pool of {context} from its options, whose contexts are not fenced in "
                + $"callbacks. Call AddPooledDbContextFactory, and inject IDbContextFactory<{context}>";
            host.Unprotected.Warn(options.GetType(), problem);
        }
        else if (!isFirstUse && Leadership.Current is null && host.Unprotected.IsFirst(options.GetType()))
        {
            host.Logger.OptionsReused(host.Election, context);
        }

        return isFirstUse ? scope : null;
    }

    private static int? PoolSizeOf(DbContextOptions options) => options.FindExtension<CoreOptionsExtension>()?.MaxPoolSize;
}
