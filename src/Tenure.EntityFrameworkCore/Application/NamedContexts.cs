using System.Data.Common;
using System.Net.Sockets;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// The contexts that the calls of <c>AddTenure</c> have named. Those that have a database without a tenant must have the same one,
/// so that the order of the modules cannot move the elections.
/// </summary>
internal sealed class NamedContexts(HostedApplication application) : ApplicationDatabase(application.Name)
{
    /// <summary>For each context, the function that creates its fence.</summary>
    private readonly OrderedDictionary<Type, Func<IServiceProvider, SqlFence, SqlFenceOptions, IFence>> _contexts = [];

    private readonly ConnectionCopies _copies = new();

    public IEnumerable<Type> Types => _contexts.Keys;

    protected override IEnumerable<Func<IServiceProvider, DbConnection?>> WaysToConnect =>
        [.. base.WaysToConnect, .. Types.Select(type => (Func<IServiceProvider, DbConnection?>)(scope => ConnectionOf(scope, type)))];

    public void Add<TContext>()
        where TContext : DbContext
    {
        if (!_contexts.TryAdd(typeof(TContext), EntityFrameworkLeaderElectionBuilderExtensions.CreateFence<TContext>)) return;
        if (_contexts.Count == 1) application.Services.AddKeyedSingleton(application.Name, (host, _) => FindDefault(host));
        application.Services.AddKeyedSingleton<OptionsPreview, OptionsPreview<TContext>>(typeof(TContext));
        application.ForEachElection(
            election => election.FenceContexts<TContext>(host => host.GetRequiredKeyedService<SqlFence>(election.Name)));
    }

    /// <summary>Returns the contexts that have a database in the scope, with that database.</summary>
    public (Type Context, FencedContexts.Location Database)[] Locate(IServiceProvider scope) =>
    [
        .. from type in Types let database = FencedContexts.Locate(scope, type) where database is not null select (type, database),
    ];

    public override DbDataSource SourceIn(IServiceProvider host) => SourceOf(host, DefaultIn(host).Context);

    public override DbDataSource? SourceOfElections(IServiceProvider host)
    {
        DefaultContext found = DefaultIn(host);
        if (found.Database is null && application.Tenants is not null)
        {
            throw new UnknownClientException(
                $"{application} finds no database of {found.Context.DisplayName()} for its elections: if only the tenants have one, "
                + "also call AddTenure with a context that needs no tenant.");
        }

        if (found.Database is { IsRelational: false }) return null;
        return found.SearchPaths <= 1 ? SourceIn(host) : throw new UnknownClientException(
            $"{application} names contexts with different search paths: choose the one for the elections with "
            + $"ConfigureElections(election => election.UsePostgres<{found.Context.DisplayName()}>()).");
    }

    /// <summary>
    /// Creates the fence of each context, so that each is checked, and returns the default context's, which stands for all.
    /// </summary>
    public override IFence CreateFence(IServiceProvider host, SqlFence fence, SqlFenceOptions options) =>
        _contexts.ToDictionary(each => each.Key, each => each.Value(host, fence, options))[DefaultIn(host).Context];

    public override DbConnection CreateConnection(IServiceProvider scope) => _copies.Of(scope, ContextIn(scope));

    public override Task RunAtomicAsync(WorkScope scope, Tick? tick, StepTransaction? step, Func<Task> work, CancellationToken lost) =>
        AtomicRun.RunAsync((DbContext)scope.GetRequiredService(ContextIn(scope)), scope, tick, step, work, lost);

    public override async Task CreateIfMissingAsync(IServiceProvider host, CancellationToken cancellationToken)
    {
        // SQLite's elections have a file of their own.
        if (DefaultIn(host) is not { Database.Provider.Server: not null, Context: var type }) return;
        await using AsyncServiceScope scope = host.CreateAsyncScope();
        DbContext context = (DbContext)scope.ServiceProvider.GetRequiredService(type);
        try
        {
            if (!await CanOpenAsync(context, cancellationToken))
                await CreateAsync(context.GetService<IRelationalDatabaseCreator>(), cancellationToken);
        }
        catch (Exception error) when ((error as DbException ?? error.InnerException) is DbException away && IsOutage(away))
        {
            throw new LeaderElectionException(OneLine.Of(away.Message), isTransient: true, error);
        }
    }

    private static DbConnection ConnectionOf(IServiceProvider scope, Type context) =>
        ((DbContext)scope.GetRequiredService(context)).Database.GetDbConnection();

    /// <remarks>Oracle's driver calls no error transient.</remarks>
    private static bool IsOutage(DbException error) =>
        error.IsTransient || error.GetBaseException() is SocketException or IOException or TimeoutException;

    /// <summary>
    /// Opens the context's connection to find out whether its database exists. With <c>ConnectionReset=true</c>, Oracle's provider fails
    /// when it is asked again whether a database exists.
    /// </summary>
    public static async Task<bool> CanOpenAsync(DbContext context, CancellationToken cancellationToken)
    {
        try
        {
            using OpenCancellation opening = new(cancellationToken);
            await context.GetService<IRelationalConnection>().OpenAsync(opening.Token, errorsExpected: true);
            return true;
        }
        catch (DbException error) when (!IsOutage(error))
        {
            return false;
        }
    }

    private static async Task CreateAsync(IRelationalDatabaseCreator database, CancellationToken cancellationToken)
    {
        if (await database.ExistsAsync(cancellationToken)) return;
        try
        {
            await database.CreateAsync(cancellationToken);
        }
        catch (DbException error) when (!IsOutage(error))
        {
            // Another replica may have been faster.
            if (await database.ExistsAsync(cancellationToken)) return;
            throw new InvalidOperationException(
                $"The database does not exist, so create it, or grant this user the right to: {OneLine.Of(error.Message)}", error);
        }
    }

    /// <summary>
    /// Returns the class of the context that a work uses in this scope. A tenant's work belongs in its own database, if it has one beside
    /// the catalog's.
    /// </summary>
    private Type ContextIn(IServiceProvider scope)
    {
        DefaultContext shared = DefaultIn(scope);
        if (application.Tenants is null || _contexts.Count == 1) return shared.Context;
        return Locate(scope).FirstOrDefault(each => each.Database.IsRelational && each.Database != shared.Database).Context
            ?? shared.Context;
    }

    private DbDataSource SourceOf(IServiceProvider host, Type context) =>
        ApplicationClients.Find(host, application.Name, clients => clients.DatabaseOf(context));

    private DefaultContext DefaultIn(IServiceProvider host) => host.GetRequiredKeyedService<DefaultContext>(application.Name);

    private DefaultContext FindDefault(IServiceProvider host)
    {
        foreach (Type type in Types) ContextWait.UntilCreatable(host, type);
        // A test may have moved only some contexts to memory.
        var located = OwnScope.Read(host, Locate).OrderBy(each => !each.Database.IsRelational).ToArray();
        if (located is not [var first, ..]) return new(Types.First(), Database: null, SearchPaths: 0);
        located = [.. located.Where(each => each.Database.IsRelational)];
        if (located.FirstOrDefault(each => each.Database != first.Database).Context is not { } other)
            return new(first.Context, first.Database, located.Select(each => SearchPathOf(each.Context)).Distinct().Count());
        throw new UnknownClientException(
            $"{application} names {first.Context.DisplayName()} and {other.DisplayName()}, which connect to different databases: "
            + "give both the same server and database, or give each database an application with a name of its own.");

        object? SearchPathOf(Type context)
        {
            DbConnectionStringBuilder settings = new() { ConnectionString = SourceOf(host, context).ConnectionString };
            return settings.TryGetValue("Search Path", out object? path) || settings.TryGetValue("SearchPath", out path) ? path : null;
        }
    }

    /// <summary>The context with the elections and the host's fence. Its database is null if all contexts need a tenant.</summary>
    private sealed record DefaultContext(Type Context, FencedContexts.Location? Database, int SearchPaths);
}
