using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Marks the options that a work was given. It intercepts nothing, but options keep their interceptors when copied.</summary>
internal sealed class OptionsOwner(WorkScope scope) : IInterceptor
{
    private static readonly ConditionalWeakTable<DbContextOptions, object?> UsedCopies = [];

    private DbContextOptions? _given;

    public static DbContextOptions Bind(DbContextOptions options, WorkScope scope)
    {
        OptionsOwner owner = new(scope);
        return owner._given = new DbContextOptionsBuilder(options).AddInterceptors(owner).Options;
    }

    /// <summary>
    /// Returns the scope of a new context with these options. A copy that is used again may come from a cache, such as one
    /// for each tenant, which also serves requests and later leaderships. So a copy passes the leadership on only once.
    /// </summary>
    public WorkScope? Claim(DbContextOptions options) =>
        ReferenceEquals(options, _given) || UsedCopies.TryAdd(options, null) ? scope : null;
}
