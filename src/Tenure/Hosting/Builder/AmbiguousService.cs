namespace Tenure;

/// <summary>The error for a service that was requested without a key, although the host has several.</summary>
internal static class AmbiguousService
{
    /// <summary>It names both forms, because a test resolves its services and has no parameter for an attribute.</summary>
    public static InvalidOperationException Of<TService>(int count, string kind, string example) => new(
        $"There are {count} {kind}; get one by its name, with [FromKeyedServices(\"{example}\")] "
            + $"or GetRequiredKeyedService<{typeof(TService).DisplayName()}>(\"{example}\").");

    /// <summary>Returns the only keyed service of the type.</summary>
    public static TService Single<TService>(IServiceProvider provider, string kind, Func<TService, string> nameOf)
        where TService : notnull
    {
        TService[] all = ServiceGraph.GetAllKeyed<TService>(provider);
        return all is [var only] ? only : throw Of<TService>(all.Length, kind, nameOf(all[0]));
    }
}
