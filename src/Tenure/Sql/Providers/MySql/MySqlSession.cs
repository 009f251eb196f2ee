using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Keeps a session with marks out of a pool that would not reset it: see docs/dev/adr/0089. Before its first mark, the session is
/// made to look too old, so that the driver closes it with its connection. That is undone only when all marks are known to be gone.
/// </summary>
/// <remarks>The drivers have no event before a session returns to the pool, and their public methods clear the whole pool.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that is trimmed counts as changed.")]
internal sealed class MySqlSession
{
    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly ConditionalWeakTable<object, MySqlSession?> Sessions = [];

    private readonly object _session;
    private readonly (FieldInfo Field, object? Usual, object Old)[] _age;
    private readonly HashSet<object> _marks = [];

    /// <summary>The statements whose marks nobody can remove: conditions, the checks of reopenings, and those that have failed.</summary>
    private int _unknown;

    private MySqlSession(object session, params (FieldInfo Field, object Old)[] age)
    {
        _session = session;
        _age = [.. age.Select(each => (each.Field, each.Field.GetValue(session), each.Old))];
    }

    /// <summary>Returns null if the connection is closed, or its driver is unknown or has other internals.</summary>
    public static MySqlSession? Of(DbConnection connection)
    {
        if (MySqlPool.Unwrap(connection) is not { } own) return null;
        bool isOracles = own.GetType().Namespace == MySqlPool.OraclesDriver;
        object? session = Read(own, isOracles ? "driver" : "m_session");
        return session is null ? null : Sessions.GetValue(session, isOracles ? OfOracle : OfConnector);
    }

    /// <summary>Excludes the connection's session for good. Dapper opens a closed connection for the statement.</summary>
    public static void OnCondition(DbConnection connection)
    {
        connection.StateChange -= OnStateChange;
        if (connection.State == ConnectionState.Open) Of(connection)?.OnMarking();
        else connection.StateChange += OnStateChange;

        static void OnStateChange(object sender, StateChangeEventArgs change)
        {
            if (change.CurrentState == ConnectionState.Open) OnCondition((DbConnection)sender);
        }
    }

    /// <summary>
    /// Returns whether the connection's present session was closed in a transaction. Nothing public tells that from a return to the
    /// pool. If the driver's internals change, the result is always false.
    /// </summary>
    public static Func<bool> WatchOracles(DbConnection connection)
    {
        const int InTransaction = 1;
        object? session = Read(connection, "driver");
        return () => session?.GetType().GetProperty("IsOpen")?.GetValue(session) is false
            && session.GetType().GetMethod("HasStatus") is { } hasStatus && hasStatus.GetParameters() is [{ ParameterType: var flags }]
            && hasStatus.Invoke(session, [Enum.ToObject(flags, InTransaction)]) is true;
    }

    public static Delegate? FindInitializer(DbConnection connection) =>
        connection.GetType().GetProperty("ConnectionOpenedCallback", Internal)?.GetValue(connection) as Delegate;

    /// <summary>A transaction of Oracle's driver keeps its connection after its end. If in doubt, the result is false.</summary>
    public static bool HasOraclesEnded(DbTransaction transaction) => Read(transaction, "open") is false;

    /// <summary>Precedes a statement that takes marks. Without <see cref="OnMarked"/>, the session never returns to the pool.</summary>
    public void OnMarking()
    {
        _unknown++;
        foreach ((FieldInfo field, _, object old) in _age) field.SetValue(_session, old);
    }

    /// <param name="marks">Equal for all marks that one statement removes.</param>
    public void OnMarked(object marks)
    {
        _marks.Add(marks);
        _unknown--;
    }

    public void OnUnmarked(object marks)
    {
        _marks.Remove(marks);
        if (_marks.Count > 0 || _unknown > 0) return;
        foreach ((FieldInfo field, object? usual, _) in _age) field.SetValue(_session, usual);
    }

    /// <summary>The pool closes the sessions from before it was cleared.</summary>
    private static MySqlSession? OfConnector(object session) =>
        Find<int>(session, "<PoolGeneration>k__BackingField") is { } generation ? new(session, (generation, -1)) : null;

    /// <summary>The pool closes a session whose lifetime is over. All its sessions share their settings, so this one gets a copy.</summary>
    private static MySqlSession? OfOracle(object session)
    {
        if (Find<DateTime>(session, "creationTime") is not { } created
            || Find<DbConnectionStringBuilder>(session, "ConnectionString") is not { } settings
            || settings.GetValue(session) is not DbConnectionStringBuilder usual
            || settings.FieldType.GetConstructor([])?.Invoke([]) is not DbConnectionStringBuilder shortLived)
        {
            return null;
        }

        shortLived.ConnectionString = $"{usual.ConnectionString};ConnectionLifeTime=1";
        return new(session, (created, DateTime.UnixEpoch), (settings, shortLived));
    }

    private static FieldInfo? Find<T>(object owner, string name) =>
        owner.GetType().GetField(name, Internal) is { } field && field.FieldType.IsAssignableTo(typeof(T)) ? field : null;

    private static object? Read(object owner, string name) => Find<object>(owner, name)?.GetValue(owner);
}
