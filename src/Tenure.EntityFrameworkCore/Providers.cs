using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>Maps EF Core's database providers to the databases that can keep a fence.</summary>
internal static class Providers
{
    /// <summary>Returns null for an unknown database.</summary>
    public static SqlProvider? Find(string? providerName)
    {
        if (providerName is null) return null;
        foreach (SqlProvider provider in SqlProviders.All)
        {
            if (provider.MatchesEntityFramework(providerName)) return provider;
        }

        return null;
    }

    /// <inheritdoc cref="Find(string)"/>
    public static SqlProvider? Find(DbContext context) => Find(context.Database.ProviderName);

    /// <summary>Returns the dialect for options that name none; null for an unknown or experimental database.</summary>
    public static SqlDialect? DefaultDialect(string? providerName)
    {
        SqlProvider? provider = Find(providerName);
        return provider is null || provider.IsExperimental ? null : provider.Dialect;
    }

    /// <summary>
    /// Returns the database's provider for guards. An experimental database needs no consent here, because <c>FenceDbContext</c> requires
    /// it.
    /// </summary>
    /// <exception cref="NotSupportedException">The database has no guards.</exception>
    public static SqlProvider ForGuards(string? providerName) =>
        Find(providerName) ?? throw new NotSupportedException($"No table can be guarded: {Unsupported(providerName)}");

    /// <summary>
    /// Whether the context uses EF Core's in-memory provider. A test's database in memory needs no fence, because no other process can
    /// write to it.
    /// </summary>
    public static bool IsInMemory(DatabaseFacade database) => database.ProviderName == "Microsoft.EntityFrameworkCore.InMemory";

    public static string Unsupported(string? providerName)
    {
        SqlProvider? provider = Find(providerName);
        if (provider is not null && provider.IsExperimental)
        {
            return $"support for {provider.Products[0]} is experimental. "
                + $"To use it, set SqlFenceOptions.Dialect to SqlDialect.{provider.Dialect}.";
        }

        string[] products = [.. SqlProviders.All.Where(each => !each.IsExperimental).SelectMany(each => each.Products)];
        return $"the provider {providerName} is not supported. "
            + $"Use {string.Join(", ", products[..^1])} or {products[^1]}.";
    }
}
