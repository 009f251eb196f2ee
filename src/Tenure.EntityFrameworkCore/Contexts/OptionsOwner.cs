using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Marks the options that a work was given. It intercepts nothing, but options keep their interceptors when copied.</summary>
internal sealed class OptionsOwner(Leadership leadership) : IInterceptor
{
    private static readonly ConditionalWeakTable<DbContextOptions, object?> UsedCopies = [];

    private DbContextOptions? _given;

    public static DbContextOptions Bind<TContext>(DbContextOptions<TContext> options, Leadership leadership)
        where TContext : DbContext
    {
        OptionsOwner owner = new(leadership);
        return owner._given = new DbContextOptionsBuilder<TContext>(options).AddInterceptors(owner).Options;
    }

    /// <summary>
    /// Returns the leadership of a new context with these options. A copy that is used again may come from a cache, such as one
    /// for each tenant, which also serves requests and later leaderships. So a copy passes the leadership on only once.
    /// </summary>
    public Leadership? Claim(DbContextOptions options) =>
        ReferenceEquals(options, _given) || UsedCopies.TryAdd(options, null) ? leadership : null;
}
