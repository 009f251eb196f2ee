using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>A context that an election has named. The fence is made late, because a later call may make it a group.</summary>
internal sealed record FenceRegistration(string Election, Type Context, Func<IServiceProvider, SqlFence> Fence);

/// <summary>Which elections of a host fence which classes of context.</summary>
/// <param name="host">The root services.</param>
/// <param name="registered">All contexts of the host.</param>
internal sealed class FencedContexts(IServiceProvider host, Type[] registered)
{
    private readonly ILookup<string, FenceRegistration> _registrations =
        host.GetServices<FenceRegistration>().ToLookup(registration => registration.Election);

    private readonly ConcurrentDictionary<string, Dictionary<Type, SqlFence>> _fences = [];
    private readonly ConcurrentDictionary<(string Election, Location Database), SqlFence> _located = [];

    /// <summary>Whether a registration may have created Tenure's tables before the application has created its own.</summary>
    public bool AddsRows => _registrations.SelectMany(each => each).Any(each => each.Fence(host).AddsRows);

    /// <summary>
    /// Returns the classes of the contexts that an election fences. The first call may create each context of the host, and check its
    /// model.
    /// </summary>
    public IEnumerable<Type> Of(string election) => FencesOf(election).Keys;

    /// <summary>It remembers the result, because a former leader's write may come after the container's disposal.</summary>
    public static FencedContexts? Of(WorkServices work) => work.Features.Find<FencedContexts>()
        ?? (work.Host.GetService<FencedContexts>() is { } contexts ? work.Features.GetOrAdd(contexts) : null);

    public SqlFence? FenceOf(string election, Type context) =>
        _registrations.Contains(election) ? FencesOf(election).GetValueOrDefault(context) : null;

    /// <summary>Returns the run's fence if the connection leads to the database of a context that its election has named.</summary>
    public SqlFence? FenceAt(DbConnection connection, SqlProvider provider, RunContext run)
    {
        Location database = new(provider, provider.ServerOf(connection), connection.Database);
        return SqlFence.FindFor(run.Token, election => _located.GetValueOrDefault((election, database)) ?? FindInTenant(election));

        SqlFence? FindInTenant(string election) => run.Scope is not { IsDisposed: false, PrepareNested: { } enterTenant } ? null
            : OwnScope.Read(host, scope =>
            {
                enterTenant(scope);
                return _registrations[election].FirstOrDefault(named => Locate(scope, named.Context) == database)?.Fence(host);
            });
    }

    /// <summary>Returns null for a context that has no database without a tenant.</summary>
    public static Location? Locate(IServiceProvider scope, Type type)
    {
        try
        {
            DbContext context = (DbContext)scope.GetRequiredService(type);
            if (!context.Database.IsRelational()) return new(Provider: null, Server: "", type.DisplayName(), IsRelational: false);
            DbConnection connection = context.Database.GetDbConnection();
            if (string.IsNullOrEmpty(connection.ConnectionString)) return null;
            SqlProvider? provider = Providers.Find(context);
            return new(provider, provider?.ServerOf(connection) ?? connection.DataSource, connection.Database);
        }
        catch (Exception)
        {
            // Without a tenant, the application's code may throw anything.
            return null;
        }
    }

    private Dictionary<Type, SqlFence> FencesOf(string election) =>
        _fences.GetOrAdd(election, static (name, contexts) => contexts.FindFences(name), this);

    private Dictionary<Type, SqlFence> FindFences(string election)
    {
        Dictionary<Type, SqlFence> fences = _registrations[election].ToDictionary(each => each.Context, each => each.Fence(host));
        foreach (FenceRegistration named in _registrations[election])
        {
            ContextWait.UntilCreatable(host, named.Context);
            foreach (Type type in OwnScope.Read(host, scope => FindNeighbors(named, registered.Except(fences.Keys), scope)))
                fences.Add(type, named.Fence(host));
        }

        return fences;
    }

    /// <summary>
    /// Returns the other contexts of the named one's database, which get its fence. A context that reaches the database under another
    /// name is missed, and its first write is reported.
    /// </summary>
    private Type[] FindNeighbors(FenceRegistration named, IEnumerable<Type> others, IServiceProvider scope)
    {
        Location? database = Locate(scope, named.Context);
        Type[] neighbors = [.. others.Where(type => Locate(scope, type) == database)];
        if (database is null) return neighbors;
        _located[(named.Election, database)] = named.Fence(host);
        foreach (Type type in neighbors) DatabaseGuards.CheckModel((DbContext)scope.GetRequiredService(type), named.Fence(host), host);
        return neighbors;
    }

    internal sealed record Location(SqlProvider? Provider, string Server, string Database, bool IsRelational = true);
}
