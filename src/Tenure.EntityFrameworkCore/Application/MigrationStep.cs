using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;

namespace Tenure.EntityFrameworkCore;

/// <summary>The step of <c>MigrateAtStartup</c>. It reads the contexts when it runs, because later modules add some.</summary>
internal sealed class MigrationStep(HostedApplication application, string name, StartupStepOptions options)
    : ApplicationStep(application, name, options, (scope, lost) => RunAsync(application, scope, lost))
{
    public override string? FindProblem(HostedElection hosted) => Application.Database is NamedContexts
        ? null
        : $"MigrateAtStartup has no context to migrate, so name one with AddTenure<TContext>(\"{Owner}\").";

    private static DbContext Resolve(IServiceProvider scope, Type type) => (DbContext)scope.GetRequiredService(type);

    private static IRelationalDatabaseCreator CreatorOf(DbContext context) => context.GetService<IRelationalDatabaseCreator>();

    private static async Task RunAsync(HostedApplication application, IServiceProvider scope, CancellationToken lost)
    {
        NamedContexts contexts = (NamedContexts)application.Database;
        Type[] shared = [.. contexts.Locate(scope).Select(each => each.Context)];
        foreach (Type type in shared) await MigrateAsync(Resolve(scope, type), lost);
        if (contexts.Types.Except(shared).ToArray() is not [_, ..] ofTenants) return;
        Tenants tenants = application.Tenants ?? throw new InvalidOperationException(
            $"{ofTenants[0].DisplayName()} has no database: give it a connection string, or call UseTenants if each tenant has its own.");
        foreach (string tenant in await SourceScope.ReadAsync(HostedElection.Find(scope, application.Name)!, ListAsync, lost))
        {
            await using AsyncServiceScope ofTenant = scope.CreateAsyncScope();
            tenants.Enter?.Invoke(ofTenant.ServiceProvider, tenant);
            foreach (Type type in ofTenants) await MigrateAsync(Resolve(ofTenant.ServiceProvider, type), lost);
        }

        async Task<string[]> ListAsync(IServiceProvider services, CancellationToken token) => [.. await tenants.ListAsync(services, token)];
    }

    private static async Task MigrateAsync(DbContext context, CancellationToken lost)
    {
        bool isRelational = context.Database.IsRelational();
        if (isRelational && context.Database.GetMigrations().Any())
        {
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
