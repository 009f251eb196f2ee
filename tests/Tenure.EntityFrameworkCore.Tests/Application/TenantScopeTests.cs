namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>The scopes that a tenant's work creates.</summary>
public sealed class TenantScopeTests(OnSqlite server) : IClassFixture<OnSqlite>
{
    private static readonly AsyncLocal<string> Ambient = new();

    private readonly Calls _calls = new();

    [Theory]
    [InlineData("job")]
    [InlineData("atomic job")]
    [InlineData("loop")]
    public async Task Each_scope_and_each_context_of_a_factory_has_the_tenant(string kind)
    {
        NewDatabase database = await server.NewDatabaseAsync();

        await using Replica replica = await database.StartAsync(services =>
        {
            TenureBuilder shop = services.AddScoped<CurrentTenant>().AddScoped<Worker>().AddTenure<Shop>("shop").MigrateAtStartup()
                .UseTenants<Idle>((_, _) => Task.FromResult<string[]>(["north", "south"]), Enter);
            services.AddDbContextFactory<OfTenant>(database.Configure);
            _ = kind switch
            {
                "job" => shop.AddTenantJob<Worker>("work", "@every 1s", RunAsync),
                "atomic job" => shop.AddAtomicTenantJob<Worker>("work", "@every 1s", RunAsync),
                _ => shop.RunForEachTenant<Worker>("work", RunAsync, group => group.SettleTime = TimeSpan.Zero),
            };
        });

        await _calls.WaitForAsync("north: north north north north switched");
        await _calls.WaitForAsync("south: south south south south switched");

        Task RunAsync(Worker worker, string tenant, CancellationToken token) => _calls.Add($"{tenant}: {worker.ReadTenants()}");
    }

    /// <summary>It looks the tenant up in a scope of its own.</summary>
    private static void Enter(IServiceProvider services, string tenant)
    {
        using IServiceScope lookup = services.CreateScope();
        Ambient.Value = services.GetRequiredService<CurrentTenant>().Id = tenant;
    }

    private sealed class Worker(IServiceProvider services, IServiceScopeFactory scopes, IDbContextFactory<OfTenant> contexts)
    {
        public string ReadTenants()
        {
            Ambient.Value = "switched";
            using IServiceScope first = services.CreateScope(), second = scopes.CreateScope();
            using IServiceScope nested = second.ServiceProvider.CreateScope();
            using OfTenant context = contexts.CreateDbContext();
            return $"{TenantOf(first)} {TenantOf(second)} {TenantOf(nested)} {context.Tenant} {Ambient.Value}";
        }

        private static string? TenantOf(IServiceScope scope) => scope.ServiceProvider.GetRequiredService<CurrentTenant>().Id;
    }

    private sealed class OfTenant(DbContextOptions<OfTenant> options, CurrentTenant tenant) : TestContext(options)
    {
        public string? Tenant => tenant.Id;
    }
}
