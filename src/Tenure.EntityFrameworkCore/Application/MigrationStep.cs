using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;

namespace Tenure.EntityFrameworkCore;

/// <summary>The step of <c>MigrateAtStartup</c>. It reads the contexts when it runs, because later modules add some.</summary>
internal sealed class MigrationStep(HostedApplication application, string name, StartupStepOptions options)
    : UnfencedStep(application, name, options, (scope, lost) => RunAsync(application, scope, lost))
{
    /// <summary>Each may take a timeout, and so many are no fault of single tenants.</summary>
    private const int MaxUnreachable = 10;

    public override string? FindProblem(HostedElection hosted) => Application.Database is NamedContexts
        ? null
        : $"MigrateAtStartup has no context to migrate, so name one with AddTenure<TContext>(\"{Owner}\").";

    private static DbContext Resolve(IServiceProvider scope, Type type) => (DbContext)scope.GetRequiredService(type);

    private static IRelationalDatabaseCreator CreatorOf(DbContext context) => context.GetService<IRelationalDatabaseCreator>();

    private static async Task RunAsync(HostedApplication application, IServiceProvider scope, CancellationToken lost)
    {
        NamedContexts contexts = (NamedContexts)application.Database;
        Type[] shared = [.. contexts.Locate(scope).Select(each => each.Context)];
        HashSet<object> migrated = [];
        foreach (Type type in shared) migrated.Add(await IdentifyAsync(Resolve(scope, type), tenant: null, lost));
        foreach (Type type in shared) await MigrateAsync(Resolve(scope, type), lost);
        if (application.Tenants is not { Enter: { } enter } tenants)
        {
            if (contexts.Types.Except(shared).FirstOrDefault() is not { } lacking) return;
            throw new InvalidOperationException(
                $"{lacking.DisplayName()} has no database: give it a connection string, "
                + "or pass enter to UseTenants if each tenant has one.");
        }

        OrderedDictionary<string, Exception> unreachable = [];
        (int sharedCount, int entered, int passed) = (migrated.Count, 0, 0);
        foreach (string tenant in await SourceScope.ReadAsync(HostedElection.Find(scope, application.Name)!, ListAsync, lost))
        {
            if (unreachable.Count < MaxUnreachable) await MigrateTenantAsync(tenant);
        }

        // If all others use the shared database, a tenant that cannot be entered has wrong settings, and only its own work fails.
        bool areAllShared = passed > 0 && passed == entered && migrated.Count == sharedCount && unreachable.Count < MaxUnreachable;
        if (unreachable.Count == 0 || areAllShared) return;
        throw new InvalidOperationException(
            $"MigrateAtStartup cannot reach the database of '{string.Join("', '", unreachable.Keys)}', so restore access, or leave "
            + "these tenants out of the list of UseTenants.",
            unreachable.GetAt(0).Value);

        async Task<string[]> ListAsync(IServiceProvider services, CancellationToken token) => [.. await tenants.ListAsync(services, token)];

        async Task MigrateTenantAsync(string tenant)
        {
            bool isMigrating = false;
            try
            {
                await using AsyncServiceScope ofTenant = scope.CreateAsyncScope();
                enter(ofTenant.ServiceProvider, tenant);
                DbContext[] own = [.. contexts.Types.Select(type => Resolve(ofTenant.ServiceProvider, type))];
                entered++;
                foreach (DbContext context in own)
                {
                    if (!migrated.Add(await IdentifyAsync(context, tenant, lost))) continue;
                    if (context.Database.IsRelational()) await CreatorOf(context).ExistsAsync(lost);
                    isMigrating = true;
                    await MigrateAsync(context, lost);
                    isMigrating = false;
                    if (Providers.Find(context) is not { Server: not null } provider) continue;
                    await provider.ReloadTypesAsync(context.Database.GetDbConnection(), lost);
                    // Each database has its own pool, whose idle sessions would add up to the server's limit.
                    provider.ClearPool(context.Database.GetDbConnection());
                }

                passed++;
            }
            catch (Exception error) when (!lost.IsCancellationRequested)
            {
                // A faulty migration must not go on to the other tenants, because not every database rolls it back.
                if (isMigrating) throw new InvalidOperationException($"The migration of the tenant '{tenant}' has failed.", error);
                unreachable.TryAdd(tenant, error);
            }
        }
    }

    /// <summary>Returns equal values for contexts that are known to have the same tables.</summary>
    private static async Task<object> IdentifyAsync(DbContext context, string? tenant, CancellationToken lost)
    {
        if (!context.Database.IsRelational()) return (context.GetType(), tenant);
        string tables = string.Join(' ', context.Model.GetEntityTypes().Select(entity => entity.GetSchemaQualifiedTableName()));
        object declared = (context.GetType(), context.Model.GetDefaultSchema(), tables, context.Database.GetConnectionString());
        bool mayBeRedirected = ConnectionFence.HasSessionSetup(context)
            || ContextFences.Intercepting<IDbConnectionInterceptor>(context, nameof(IDbConnectionInterceptor.ConnectionOpening)).Any();
        if (!mayBeRedirected) return declared;
        if (Providers.Find(context)?.SessionIdentity is not { } query || !await NamedContexts.CanOpenAsync(context, lost))
            return (declared, tenant);
        DbConnection open = context.Database.GetDbConnection();
        object session = (declared, open.DataSource, await open.ReadValueAsync(query, transaction: null, lost));
        await context.Database.CloseConnectionAsync();
        return session;
    }

    private static async Task MigrateAsync(DbContext context, CancellationToken lost)
    {
        bool isRelational = context.Database.IsRelational();
        if (isRelational && context.Database.GetMigrations().Any())
        {
            // A killed migration leaves EF Core's lock behind. The step's lease has taken its place.
            if (Providers.Find(context)?.DropMigrationLock is { } drop && await CreatorOf(context).ExistsAsync(lost))
                await context.Database.UseConnectionAsync(connection => connection.ReadValueAsync(drop, transaction: null, lost), lost);
            await context.Database.MigrateAsync(lost);
            return;
        }

        // EnsureCreated would silently skip a database with the tables of another context.
        if (isRelational && await CreatorOf(context).ExistsAsync(lost) && await CreatorOf(context).HasTablesAsync(lost))
            await CreateMissingTablesAsync(context, lost);
        await context.Database.EnsureCreatedAsync(lost);
    }

    private static async Task CreateMissingTablesAsync(DbContext context, CancellationToken lost)
    {
        ISqlGenerationHelper sql = context.GetService<ISqlGenerationHelper>();
        IRelationalModel model = context.GetService<IDesignTimeModel>().Model.GetRelationalModel();
        ITable[] tables = [.. model.Tables.Where(table => !table.IsExcludedFromMigrations)];
        List<string> missing = [];
        foreach (ITable table in tables)
        {
            try
            {
                string query = $"SELECT 1 FROM {sql.DelimitIdentifier(table.Name, table.Schema)} WHERE 1 = 0";
                await context.Database.UseConnectionAsync(connection => connection.ReadValueAsync(query, transaction: null, lost), lost);
            }
            catch (DbException exception) when (Providers.Find(context)?.Classify(exception) == SqlErrorKind.NoTable)
            {
                missing.Add(table.Name);
            }
        }

        if (missing is []) return;
        if (missing.Count < tables.Length)
        {
            throw new InvalidOperationException(
                $"{context.GetType().DisplayName()} has no migrations, and its database has only some of its tables "
                + $"('{missing[0]}' is missing): add migrations, or delete the database if you do not need its data.");
        }

        await CreatorOf(context).CreateTablesAsync(lost);
    }
}
