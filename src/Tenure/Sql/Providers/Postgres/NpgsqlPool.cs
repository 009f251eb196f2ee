using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tenure;

/// <summary>Reaches the pool behind a connection of Npgsql.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that is trimmed counts as changed.")]
internal static class NpgsqlPool
{
    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Session = Type.GetType("Npgsql.NpgsqlConnection, Npgsql")?.GetProperty("Connector", Internal);

    /// <summary>The pool closes a returning session whose counter is not the pool's own.</summary>
    private static readonly PropertyInfo? ClearCounter =
        Type.GetType("Npgsql.Internal.NpgsqlConnector, Npgsql")?.GetProperty("ClearCounter", Internal);

    /// <summary>The connection's own <c>ClearPool</c> misses the pool of a data source, such as EF Core builds for enums.</summary>
    public static void Clear(DbConnection connection) => Array.ForEach(PoolsOf(connection), pool => Call(pool, "Clear"));

    /// <summary>
    /// With <c>Max Auto Prepare</c>, Npgsql counts a statement as prepared before its activity starts. If it is then not sent, its
    /// session would later run another statement of the same name in its place. So that session must never be lent again.
    /// </summary>
    /// <returns>False if the pools cannot be found.</returns>
    public static bool TryClearAll(bool onlyIfPreparing)
    {
        Type? reporter = Type.GetType("Npgsql.MetricsReporter, Npgsql");
        FieldInfo? source = reporter?.GetField("_dataSource", Internal);
        MethodInfo? clear = Type.GetType("Npgsql.NpgsqlDataSource, Npgsql")?.GetMethod("Clear", Internal | BindingFlags.Public);
        if (reporter?.GetField("Reporters", BindingFlags.Static | BindingFlags.NonPublic)?.GetValue(null) is not IEnumerable<object> all)
            return false;
        if (source is null || clear is null) return false;

        object[] pools;
        lock (all) pools = [.. all.Select(source.GetValue)!];
        foreach (object pool in pools.Where(pool => !onlyIfPreparing || Prepares(pool))) clear.Invoke(pool, []);
        return true;

        static bool Prepares(object pool) => (Read(pool, "Settings") as DbConnectionStringBuilder)?["Max Auto Prepare"] is not 0;
    }

    /// <summary>A pool that has never connected needs nothing, and its database may be down.</summary>
    public static Task ReloadTypesAsync(DbConnection connection, CancellationToken cancellationToken) => Task.WhenAll(
        from pool in PoolsOf(connection)
        where Read(pool, "IsBootstrapped") is not false
        select (Task?)Call(pool, "ReloadTypesAsync", cancellationToken) ?? Task.CompletedTask);

    /// <summary>
    /// Keeps a marked session out of the pool. The next leader would end it there, and Npgsql would hand it out unchecked, so one
    /// statement of a request would fail. The public API can only clear a whole pool.
    /// </summary>
    /// <returns>A call that undoes this.</returns>
    public static Action? Exclude(DbConnection connection)
    {
        if (Session?.DeclaringType != connection.GetType() || Session.GetValue(connection) is not { } session) return null;
        object? usual = ClearCounter?.GetValue(session);
        ClearCounter?.SetValue(session, -1);
        return () => ClearCounter?.SetValue(session, usual);
    }

    public static Delegate? FindInitializer(DbConnection connection) =>
        PoolsOf(connection) is [var pool, ..] ? Read(pool, "ConnectionInitializerAsync") as Delegate : null;

    public static bool Resets(DbConnection connection) => Read(connection, "Settings") is DbConnectionStringBuilder settings
        && settings["No Reset On Close"] is false;

    /// <summary>Each of several hosts has its own pool, with its own types.</summary>
    private static object[] PoolsOf(DbConnection connection) => Read(connection, "NpgsqlDataSource") is { } source
        ? (object[]?)Read(Read(source, "WrappedSource") ?? source, "Pools") ?? [source]
        : [];

    private static object? Read(object owner, string name) => owner.GetType().GetProperty(name, Internal)?.GetValue(owner);

    private static object? Call(object pool, string name, params object[] values) => pool.GetType().GetMethod(name)?.Invoke(pool, values);
}
