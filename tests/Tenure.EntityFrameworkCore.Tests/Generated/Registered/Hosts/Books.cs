using System.ComponentModel.DataAnnotations.Schema;
using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

[Table("notes")]
internal sealed class Note
{
    [Column("id")]
    public int Id { get; set; }

    [Column("book")]
    public int Book { get; set; }

    [Column("label")]
    public int Label { get; set; }

    [Column("amount")]
    public int Amount { get; set; }
}

/// <summary>Each book has one, whose key is the book's number.</summary>
[Table("totals")]
internal sealed class Total
{
    [Column("id")]
    public int Id { get; set; }

    [Column("amount")]
    public int Amount { get; set; }
}

/// <summary>The context that <c>AddTenure</c> names.</summary>
internal sealed class Office(DbContextOptions<Office> options) : Books(options);

/// <summary>Another module's context of the same database.</summary>
internal sealed class Branch(DbContextOptions<Branch> options) : Books(options);

/// <summary>A context of a second database.</summary>
internal sealed class Vault(DbContextOptions<Vault> options) : Books(options);

internal sealed class CurrentTenant
{
    public string? Id { get; set; }
}

/// <summary>A handler that gets its client through its constructor.</summary>
internal sealed class Handler<T>(T client)
{
    public T Client => client;
}

/// <summary>A singleton that gives each handler a scope, which is the host's and not a run's.</summary>
internal sealed class Bus(IServiceScopeFactory scopes)
{
    public AsyncServiceScope CreateScope() => scopes.CreateAsyncScope();
}

/// <summary>The tables of all programs, and the services that the application has with and without Tenure.</summary>
internal abstract class Books(DbContextOptions options) : TestContext(options)
{
    public const int Count = 12;
    public const string Tenant = "acme";
    public const string Constraint = "not_negative";

    /// <summary>So small that a request can rent all contexts that the job has returned.</summary>
    public const int PoolSize = 2;

    public static async Task CreateAsync(Lane lane, Place place)
    {
        if (place == Place.TenantSchema) return;
        await lane.CreateEmptyAsync(place);
        await using DbConnection connection = lane.Direct[place].Source.CreateConnection();
        await connection.ExecuteAsync($"""
            CREATE TABLE notes (id {lane.Server.KeyType} PRIMARY KEY, book integer NOT NULL, label integer NOT NULL,
                amount integer NOT NULL, CONSTRAINT {Constraint} CHECK (amount >= 0));
            CREATE TABLE totals (id integer PRIMARY KEY, amount integer NOT NULL);
            CREATE TABLE scratch (id integer);
            INSERT INTO totals VALUES {string.Join(", ", Enumerable.Range(1, Count).Select(book => $"({book}, 0)"))}
            """);
    }

    public static async Task ResetAsync(Lane lane, Place place)
    {
        await using DbConnection connection = lane.Direct[place].Source.CreateConnection();
        await connection.ExecuteAsync("DELETE FROM notes; DELETE FROM scratch; UPDATE totals SET amount = 0 WHERE amount <> 0");
    }

    public static async Task<IEnumerable<string>> ReadAsync(Lane lane, Place place)
    {
        await using DbConnection connection = lane.Direct[place].Source.CreateConnection();
        IEnumerable<Note> rows = await connection.QueryAsync<Note>(
            "SELECT book, label, amount FROM notes UNION ALL SELECT id, 0, amount FROM totals WHERE amount <> 0");
        return rows.Select(row => $"{place} book {row.Book} {(row.Label == 0 ? "total" : $"#{row.Label}")} = {row.Amount}");
    }

    public static async Task<IEnumerable<int>> ReadMemosAsync(Lane lane, Place place)
    {
        await using DbConnection connection = lane.Direct[place].Source.CreateConnection();
        return await connection.QueryAsync<int>("SELECT id FROM scratch ORDER BY id");
    }

    public static void Register(IServiceCollection services, HostSetup setup, Server server, Dictionary<Place, Endpoint> endpoints)
    {
        services.AddScoped<CurrentTenant>().AddTransient(typeof(Handler<>)).AddSingleton(endpoints[Place.Main].Source);
        services.AddSingleton<Bus>().AddSingleton(endpoints);
        services.AddTransient<IDbConnection>(scope => EndpointOf(scope).Source.CreateConnection());
        if (setup.Wiring == Wiring.Tenants) services.AddTransient(scope => EndpointOf(scope).Source.CreateConnection());
        if (setup.Wiring == Wiring.NoContexts) return;
        services.AddDbContext<Vault>(options => server.Configure(options, endpoints[setup.OtherPlace].ConnectionString, setup.Retries));
        if (setup.Wiring == Wiring.Pooled)
        {
            services.AddDbContextPool<Office>(Configure, PoolSize).AddDbContextPool<Branch>(Configure, PoolSize)
                .AddPooledDbContextFactory<Office>(Configure, PoolSize);
        }
        else
        {
            ServiceLifetime lifetime = setup.Wiring == Wiring.Tenants ? ServiceLifetime.Scoped : ServiceLifetime.Singleton;
            services.AddDbContextFactory<Office>(Configure, lifetime).AddDbContext<Branch>(Configure);
        }

        Endpoint EndpointOf(IServiceProvider scope) =>
            endpoints[setup.Wiring == Wiring.Tenants && IsOfTenant(scope) ? setup.Place : Place.Main];

        static bool IsOfTenant(IServiceProvider scope) => scope.GetRequiredService<CurrentTenant>().Id is not null;

        void Configure(IServiceProvider scope, DbContextOptionsBuilder options)
        {
            Endpoint endpoint = EndpointOf(scope);
            object target = setup.Wiring == Wiring.DataSource ? endpoint.Source : endpoint.ConnectionString;
            server.Configure(AllowMany(options), target, setup.Retries);
        }
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Note>();
        modelBuilder.Entity<Total>();
    }
}
