using Microsoft.EntityFrameworkCore;
using Tenure;

/// <summary>The shared database. It lists the tenants, and Tenure keeps the group in it.</summary>
sealed class Catalog(DbContextOptions<Catalog> options) : DbContext(options)
{
    public DbSet<Tenant> Tenants => Set<Tenant>();
}

[PrimaryKey(nameof(Name))]
sealed record Tenant(string Name);

sealed class TenantList(Catalog catalog) : INameSource
{
    public async Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) =>
        await catalog.Tenants.Select(tenant => tenant.Name).ToListAsync(cancellationToken);
}
