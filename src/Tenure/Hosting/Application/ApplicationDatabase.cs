using System.Data;
using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Startup;

namespace Tenure.Application;

/// <summary>The database of an application: that of the container's data source, unless an ORM's package replaces this.</summary>
internal class ApplicationDatabase(string application)
{
    protected virtual IEnumerable<Func<IServiceProvider, DbConnection?>> WaysToConnect =>
        [scope => scope.GetService<DbConnection>(), scope => scope.GetService<DbDataSource>()?.CreateConnection()];

    /// <exception cref="UnknownClientException">The host has no such database.</exception>
    public virtual DbDataSource SourceIn(IServiceProvider host) => ApplicationClients.Find(
        host,
        application,
        clients => clients.Keyed<DbDataSource>(key: null) ?? throw new UnknownClientException(
            "AddTenure found no DbDataSource in the container. Register one, as with AddNpgsqlDataSource, or name a DbContext with "
            + "AddTenure<TContext>. Without a SQL database, call WithoutDatabase with your backend, as in "
            + "WithoutDatabase(election => election.UseRedis(...)), or use AddLeaderElection for one election"));

    /// <summary>Returns the database of the default backend; null if a test has replaced it with one without connections.</summary>
    public virtual DbDataSource? SourceOfElections(IServiceProvider host) => SourceIn(host);

    /// <summary>Returns a new connection to the database of a scope, which may be its tenant's.</summary>
    public virtual DbConnection CreateConnection(IServiceProvider scope) => SourceIn(scope).CreateConnection();

    /// <summary>Creates an empty database, if an ORM knows how.</summary>
    public virtual Task CreateIfMissingAsync(IServiceProvider host, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns what the host checks and raises.</summary>
    public virtual IFence CreateFence(IServiceProvider host, SqlFence fence, SqlFenceOptions options) =>
        options.PerTenant ? fence.WithoutDatabase() : fence.Over(SourceIn(host));

    /// <summary>Runs an atomic job's tick, or a seed, in one transaction in the database of its scope.</summary>
    public virtual async Task RunAtomicAsync(WorkScope scope, Tick? tick, StepTransaction? step, Func<Task> work, CancellationToken lost)
    {
        DbConnection connection = ((WorkConnection)scope.GetRequiredService<DbConnection>()).Driver;
        bool wasOpen = connection.State == ConnectionState.Open;
        await new AtomicTransaction(scope, connection, tick).RunAsync(work, wasOpen, step is null ? null : step.RunAsync, lost);
    }

    /// <summary>Returns a connection of each pool that the services of a scope use. It opens none.</summary>
    public IEnumerable<(SqlProvider Provider, DbConnection Connection)> ConnectionsIn(IServiceProvider scope) =>
        from connection in WaysToConnect.Select(way => TryGet(way, scope)).OfType<DbConnection>()
        let provider = SqlProviders.Find(connection)
        where provider?.Server is not null
        select (provider, connection);

    private static DbConnection? TryGet(Func<IServiceProvider, DbConnection?> way, IServiceProvider scope)
    {
        try
        {
            DbConnection? connection = way(scope);
            return (connection as WorkConnection)?.Driver ?? connection;
        }
        catch (Exception)
        {
            // Without a tenant, the application's code may throw anything.
            return null;
        }
    }
}
