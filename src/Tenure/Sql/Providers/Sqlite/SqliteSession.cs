using System.Data;
using System.Data.Common;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>The token that a native connection of Microsoft.Data.Sqlite shows to the guards, and the check of its commits.</summary>
/// <remarks>
/// A trigger can learn about its connection only from a function, and an unknown function would give other programs an
/// obscure error. So the connection overrides the built-in <c>char()</c> without arguments, which otherwise returns an empty
/// text. It does so below the driver: the driver deletes its functions when it pools a connection, and SQLite then no
/// longer finds the built-in one.
/// </remarks>
internal sealed class SqliteSession
{
    public const string Function = "char";

    /// <summary>SQLITE_INNOCUOUS lets triggers call the function even if the schema is not trusted.</summary>
    private const int Innocuous = 0x200000;

    private static readonly PropertyInfo? Handle =
        Type.GetType("Microsoft.Data.Sqlite.SqliteConnection, Microsoft.Data.Sqlite")?.GetProperty("Handle");

    private static readonly MethodInfo? CreateFunction = Type.GetType("SQLitePCL.raw, SQLitePCLRaw.core")?.GetMethod(
        "sqlite3_create_function",
        [
            Type.GetType("SQLitePCL.sqlite3, SQLitePCLRaw.core")!, typeof(string), typeof(int), typeof(int), typeof(object),
            Type.GetType("SQLitePCL.delegate_function_scalar, SQLitePCLRaw.core")!,
        ]);

    private static readonly MethodInfo? SetResult = Type.GetType("SQLitePCL.raw, SQLitePCLRaw.core")?.GetMethod(
        "sqlite3_result_text", [Type.GetType("SQLitePCL.sqlite3_context, SQLitePCLRaw.core")!, typeof(string)]);

    private static readonly MethodInfo? SetCommitHook = Type.GetType("SQLitePCL.raw, SQLitePCLRaw.core")?.GetMethod("sqlite3_commit_hook");

    private static readonly ConditionalWeakTable<object, SqliteSession> ByHandle = [];

    /// <summary>The native connection keeps this object alive, and must not keep a leaked connection from being collected.</summary>
    private readonly WeakReference<Shown?> _shown = new(null);
    private readonly WeakReference _handle;

    private SqliteSession(object handle)
    {
        _handle = new(handle);
        Action<object, object, object> function = Evaluate;
        Delegate callback = function.Method.CreateDelegate(CreateFunction!.GetParameters()[^1].ParameterType, this);
        CreateFunction.Invoke(null, [handle, Function, 0, Innocuous, null, callback]);
        Func<object, int> hook = OnCommitting;
        SetCommitHook?.Invoke(null, [handle, hook.Method.CreateDelegate(SetCommitHook.GetParameters()[1].ParameterType, this), null]);
    }

    /// <summary>
    /// Shows a token until the transaction ends or, without one, until the connection is closed. Other drivers show nothing, so
    /// guards refuse them.
    /// </summary>
    public static void Show(DbConnection connection, DbTransaction? transaction, FencingToken token) =>
        Find(connection)?.Set(transaction, token);

    /// <inheritdoc cref="SqlProvider.TryCheckCommits"/>
    public static bool TryCheckCommits(DbConnection connection, Func<bool> mayCommit)
    {
        if (SetCommitHook is null || Find(connection) is not { } shown) return false;
        shown.CheckCommits(mayCommit);
        return true;
    }

    private static Shown? Find(DbConnection connection)
    {
        if (Handle?.DeclaringType!.IsInstanceOfType(connection) != true || CreateFunction is null) return null;
        Features state = FencedConnection.Of(connection).Features;
        return state.Find<Shown>() ?? state.GetOrAdd(new Shown(connection));
    }

    /// <summary>Any result but 0 turns the commit into a rollback. An exception in a native callback would end the process.</summary>
    private int OnCommitting(object state)
    {
        try
        {
            return _shown.TryGetTarget(out Shown? shown) && !shown.MayCommit(_handle.Target) ? 1 : 0;
        }
        catch (Exception)
        {
            return 1;
        }
    }

    private void Evaluate(object context, object state, object arguments) =>
        SetResult!.Invoke(null, [context, _shown.TryGetTarget(out Shown? shown) ? shown.TextFor(_handle.Target) : ""]);

    /// <summary>What a connection object shows. It may be closed: Dapper opens it only after the condition was made.</summary>
    private sealed class Shown
    {
        private readonly DbConnection _connection;
        private DbTransaction? _transaction;
        private string _text = "";
        private Func<bool>? _mayCommit;

        public Shown(DbConnection connection)
        {
            _connection = connection;
            connection.StateChange += (_, change) =>
            {
                if (change.CurrentState == ConnectionState.Open) Attach();
                else (_transaction, _text, _mayCommit) = (null, "", null);
            };
        }

        public void Set(DbTransaction? transaction, FencingToken token)
        {
            // The scope follows the token without percent-encoding, so that a trigger can compare it with a column.
            _text = $"{token} {token.Scope}";
            if (transaction is not null || _transaction?.Connection is null) _transaction = transaction;
            if (_connection.State == ConnectionState.Open) Attach();
        }

        public void CheckCommits(Func<bool> mayCommit)
        {
            _mayCommit = mayCommit;
            Attach();
        }

        public bool MayCommit(object? handle) => _mayCommit is not { } check || Handle!.GetValue(_connection) != handle || check();

        /// <summary>The connection object may have another native connection by now.</summary>
        public string TextFor(object? handle) =>
            Handle!.GetValue(_connection) == handle && _transaction is not { Connection: null } ? _text : "";

        private void Attach()
        {
            if ((_text.Length == 0 && _mayCommit is null) || Handle!.GetValue(_connection) is not { } handle) return;
            ByHandle.GetOrAdd(handle, key => new SqliteSession(key))._shown.SetTarget(this);
        }
    }
}
