using System.Data.Common;
using System.Runtime.CompilerServices;
using Npgsql;
using Tenure.Leases;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// The pool and the listener that all elections of this process share if they have the same connection settings. They
/// are closed when the last of these elections leaves.
/// </summary>
internal sealed class SharedConnections : IDisposable
{
    /// <summary>In seconds. A listening connection may be silent for hours, and nothing else would show that its server has gone.</summary>
    private const int ListenerKeepAlive = 10;

    private static readonly SharedResource<Key, SharedConnections> All = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<ElectionClient, IDisposable> _members = [];

    /// <summary>
    /// Npgsql compiles its mappings of types for the first statement, which delays a host's start by a tenth of a second or more. Asking
    /// for a parameter's type does that on another core, and needs no connection.
    /// </summary>
    static SharedConnections()
    {
        if (RuntimeFeature.IsDynamicCodeCompiled) _ = Task.Run(() => new NpgsqlParameter { Value = Array.Empty<string>() }.NpgsqlDbType);
    }

    private SharedConnections(Key key)
    {
        ApplicationDataSource? application = key.DataSource is null ? null : new ApplicationDataSource(key.DataSource);
        ConnectionFactory factory = new(Members().Select(member => member.Statements.Read()), application);
        Pool = new ConnectionPool(new PostgresConnector(factory, ConnectionFactory.LifetimeOf(key.Statements)), Runtime);
        Admission = new AdmissionQueue(Runtime.Time);
        Listener = new NotificationListener(
            new ConnectionFactory(
                Members().Select(member => member.Listener.Read()),
                key.Listener is null ? application : null,
                ListenerKeepAlive),
            ConnectionFactory.LifetimeOf(key.Listener ?? key.Statements),
            Runtime);
    }

    /// <summary>The connections belong to no election, so they use no election's clock.</summary>
    public ElectionRuntime Runtime { get; } = ElectionRuntime.Of(null);

    public ConnectionPool Pool { get; }

    /// <summary>Most attempts to take a lease are statements of their own, so they wait before they enter the pool.</summary>
    public AdmissionQueue Admission { get; }

    /// <summary>It connects when the first election subscribes.</summary>
    public NotificationListener Listener { get; }

    /// <param name="options">Valid options.</param>
    public static SharedConnections Join(PostgresOptions options, ElectionClient member)
    {
        Key key = new(options.DataSource, options.EffectiveConnectionString, options.ListenConnectionString);
        var handle = All.Acquire(key, () => new SharedConnections(key));
        SharedConnections shared = handle.Value;
        lock (shared._gate) shared._members.Add(member, handle);
        return shared;
    }

    public void Leave(ElectionClient member)
    {
        IDisposable? handle;
        lock (_gate) _members.Remove(member, out handle);
        handle?.Dispose();
    }

    void IDisposable.Dispose()
    {
        Listener.Dispose();
        Pool.Dispose();
    }

    /// <summary>Each enumeration returns the members of that moment.</summary>
    private IEnumerable<ClientSettings> Members()
    {
        ClientSettings[] members;
        lock (_gate) members = [.. _members.Keys.Select(member => member.Settings).Distinct()];
        foreach (ClientSettings member in members) yield return member;
    }

    private sealed record Key(DbDataSource? DataSource, string Statements, string? Listener);
}
