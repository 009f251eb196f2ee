using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal enum SecondDatabase { Unused, Read, Written }

/// <summary>An application's registrations. Each object of this class costs three hosts.</summary>
internal sealed class Setup
{
    /// <summary>A context with its factory, a data source, and an <see cref="IDbConnection"/>.</summary>
    public static readonly Setup Usual = new();

    public static readonly Setup ContextOnly = new() { HasDataSource = false };

    public static readonly Setup Pooled = new() { IsPooled = true };

    public static readonly Setup Retrying = new() { Retries = true };

    public static readonly Setup Autofac = new() { HasAutofac = true };

    public static readonly Setup ContextOnDataSource = new() { Target = (services, _) => services.GetRequiredService<DbDataSource>() };

    public static readonly Setup ContextOnConnection = new()
    {
        Add = (services, site) => services.AddScoped(_ => site.Connect()),
        Target = (services, _) => services.GetRequiredService<DbConnection>(),
    };

    public static readonly Setup TransientConnection = new() { Add = (services, site) => services.AddTransient(_ => site.Connect()) };

    public static readonly Setup ConnectionOfContext = new()
    {
        Add = (services, _) => services.AddScoped<IDbConnection>(scope => scope.GetRequiredService<Store>().Database.GetDbConnection()),
    };

    /// <summary>A unit of work has the connection by the driver's class, and the repositories have it by the interface.</summary>
    public static readonly Setup ConnectionByTwoTypes = new()
    {
        Add = (services, site) => services.AddScoped(site.Connect().GetType(), _ => site.Connect())
            .AddScoped(scope => (IDbConnection)scope.GetRequiredService(site.Connect().GetType())),
    };

    public static readonly Setup OpenedConnection = new() { Add = (services, site) => services.AddScoped(_ => Open(site)) };

    public static readonly Setup TenantInRegistration = new()
    {
        Add = (services, site) => services.AddScoped(_ => SetTenant(site, Open(site))),
    };

    public static readonly Setup TenantInStateChange = new()
    {
        Add = (services, site) => services.AddScoped(_ => SetTenantAtEachOpen(site, site.Connect())),
    };

    public static readonly Setup TenantInInterceptor = new() { Intercept = site => new TenantInterceptor(site) };

    public static readonly Setup Auditing = new() { Intercept = _ => new AuditInterceptor() };

    public static readonly Setup Tagging = new() { Intercept = _ => new TagInterceptor() };

    /// <summary>The interface leads to a database that the application only reads.</summary>
    public static readonly Setup ReadsSecond = new()
    {
        Second = SecondDatabase.Read,
        Add = (services, site) => services.AddScoped<IDbConnection>(_ => site.Connect(site.Second)),
    };

    /// <summary>Read-only sessions on the second database are a stand-in for a replica.</summary>
    public static readonly Setup ReadsReplica = new()
    {
        Second = SecondDatabase.Read,
        Add = (services, site) => services.AddScoped<IDbConnection>(_ => site.Server.NewConnection(
            site.Second.ConnectionString + site.Choose("Options=-c default_transaction_read_only=on", "", ";Mode=ReadOnly"))),
    };

    public static readonly Setup WritesSecond = new() { Second = SecondDatabase.Written, Add = ReadsSecond.Add };

    public SecondDatabase Second { get; private init; }

    public bool HasAutofac { get; private init; }

    private bool HasDataSource { get; init; } = true;

    private bool IsPooled { get; init; }

    private bool Retries { get; init; }

    private Action<IServiceCollection, Site>? Add { get; init; }

    /// <summary>What a context is configured with, if not the connection string.</summary>
    private Func<IServiceProvider, Site, object>? Target { get; init; }

    private Func<Site, IInterceptor>? Intercept { get; init; }

    /// <summary>Returns the session's tenant. SQLite has no variables, so the size of its cache is the stand-in.</summary>
    public static string TenantOf(Site site) => site.Choose(
        "coalesce(nullif(current_setting('app.tenant', true), ''), '0')::int", "coalesce(@tenant, 0)", "(SELECT * FROM pragma_cache_size)");

    public static DbConnection SetTenant(Site site, DbConnection connection)
    {
        connection.Execute(site.Choose("SET app.tenant = 2", "SET @tenant = 2", "PRAGMA cache_size = 2"));
        return connection;
    }

    public static DbConnection SetTenantAtEachOpen(Site site, DbConnection connection)
    {
        connection.StateChange += (_, change) =>
        {
            if (change.CurrentState == ConnectionState.Open) SetTenant(site, connection);
        };
        return connection;
    }

    public void Register(IServiceCollection services, Site site)
    {
        services.AddSingleton(site).AddSingleton(site.SourceType, site.Main.Source).AddSingleton<Bus>();
        services.AddScoped<IDbConnection>(_ => site.Connect()).AddKeyedScoped("keyed", (_, _) => site.Connect());
        if (HasDataSource) services.AddSingleton(site.Main.Source);
        if (IsPooled) services.AddDbContextPool<Store>(Configure).AddPooledDbContextFactory<Store>(Configure);
        else if (Target is null) services.AddDbContextFactory<Store>(Configure);
        else services.AddDbContext<Store>(Configure);
        services.AddDbContext<Reports>(Configure);
        Add?.Invoke(services, site);

        void Configure(IServiceProvider scope, DbContextOptionsBuilder options)
        {
            site.Server.Configure(TestContext.AllowMany(options), Target?.Invoke(scope, site) ?? site.Main.ConnectionString, Retries);
            if (Intercept is not null) options.AddInterceptors(Intercept(site));
        }
    }

    private static DbConnection Open(Site site)
    {
        DbConnection connection = site.Connect();
        connection.Open();
        return connection;
    }

    private sealed class TenantInterceptor(Site site) : DbConnectionInterceptor
    {
        public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData) => SetTenant(site, connection);

        public override async Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            SetTenant(site, connection);
    }

    /// <summary>Adds a row to each save that changes an item, and writes another with raw SQL after it.</summary>
    private sealed class AuditInterceptor : SaveChangesInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            DbContext db = eventData.Context!;
            if (db.ChangeTracker.Entries<Item>().Any(entry => entry.State != EntityState.Unchanged)) db.Add(new Note { Body = "saving" });
            return result;
        }

        public override async ValueTask<int> SavedChangesAsync(
            SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
            result + await eventData.Context!.Database.ExecuteSqlRawAsync("INSERT INTO notes (body) VALUES ('saved')", cancellationToken);
    }

    private sealed class TagInterceptor : DbCommandInterceptor
    {
        public override DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
        {
            result.CommandText = $"/* route='/orders', action='update' */ {result.CommandText}";
            return result;
        }
    }
}

/// <summary>A singleton that calls each handler in a new scope of the root container.</summary>
internal sealed class Bus(IServiceScopeFactory scopes)
{
    public async Task<T> PublishAsync<T>(Func<Code, Task<T>> handler)
    {
        await using AsyncServiceScope scope = scopes.CreateAsyncScope();
        return await handler(new Code(scope.ServiceProvider));
    }
}
