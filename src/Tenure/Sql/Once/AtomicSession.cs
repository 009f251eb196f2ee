using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// The one session of an atomic run. Without Tenure, each of its connections would have a session of its own. So a command runs only
/// if this one can be seen to be in the state that its own would have: see docs/dev/adr/0102.
/// </summary>
/// <remarks>Its state changes only during a turn on the connection.</remarks>
internal sealed class AtomicSession(AtomicTransaction atomic)
{
    private readonly ConditionalWeakTable<WorkConnection, object?> _admitted = [];

    /// <summary>What the session has now, by name.</summary>
    private readonly Dictionary<string, State> _present = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>What each connection would have in its own session.</summary>
    private readonly List<State> _own = [];

    private long _commands;

    /// <summary>Whether the run's connection was open before, and may have run any statement.</summary>
    public bool WasUsedBefore { get; set; }

    /// <summary>Throws unless the command has the result that it would have in a session of its connection.</summary>
    /// <param name="user">The command's connection.</param>
    /// <param name="command">It is about to run.</param>
    /// <param name="code">Its text as from <see cref="StatementText.CodeOf"/>.</param>
    public void Enter(WorkConnection user, DbCommand command, string code)
    {
        if (user.Driver != atomic.Connection) Admit(user);
        _commands++;
        ForgetUndone();
        string[] statements = command.CommandType == CommandType.Text ? StatementText.StatementsOf(code) : [$"CALL {code}"];
        NestedTransaction? transaction = atomic.Savepoints.Of(user.Driver);
        foreach (string statement in statements)
        {
            List<SessionChange> changes = [.. SessionChange.In(statement, command.CommandText, atomic.Provider.HasLocalSettings)];
            bool isPreparation = changes is [] && (user.IsPreparing?.Invoke() == true || _present.ContainsKey(statement));
            if (isPreparation) changes.Add(new(SessionChangeKind.Setting, statement, IsLocal: false));
            if (!isPreparation && !SessionChange.OnlySets(statement)) ThrowIfAffected(user, command, statement, changes);
            // A local change in a command of its own would have no effect without Tenure, so it is meant for the run's transaction.
            foreach (SessionChange change in changes.Where(each => !each.IsLocal || transaction is not null || statements.Length > 1))
                Apply(change, user, transaction, command, statement);
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = nameof(DbConnection.StateChange))]
    private static extern ref StateChangeEventHandler? HandlersOf(DbConnection connection);

    /// <summary>Returns a handler by which the application may prepare each session of the driver's connection.</summary>
    private static Delegate? FindHandler(DbConnection driver, Delegate[] except) => HandlersOf(driver)?.GetInvocationList().Except(except)
        .FirstOrDefault(each => each.Method.Module.Assembly.GetName().Name is not ("Tenure.Elections" or "Tenure.EntityFrameworkCore"));

    /// <summary>The compiler puts a lambda into a class of its own.</summary>
    private static string OwnerOf(Delegate function) => function.Method.DeclaringType is { Name: ['<', ..], DeclaringType: { } outer }
        ? outer.Name
        : function.Method.DeclaringType?.Name ?? function.Method.Name;

    private static IEnumerable<object?> ValuesOf(DbParameter parameter) =>
        parameter.Value is System.Collections.ICollection list ? list.Cast<object?>().Append(list.Count) : [parameter.Value];

    private void Admit(WorkConnection user)
    {
        DbConnection driver = user.Driver;
        string type = driver.GetType().Name;
        if (driver.State != ConnectionState.Closed && !TryClose(driver))
        {
            throw atomic.Refuse(
                $"use a {type} that is already open, and may have settings or a transaction in a session of its own",
                fix: $"register it closed, and open it and begin its transactions as a DbConnection. Or {atomic.AsPlainRun}");
        }

        if (!_admitted.TryAdd(user, null)) return;
        if (WasUsedBefore)
        {
            throw atomic.Refuse(
                $"share its session with a second {type}, because its own was opened before it, and may have settings",
                fix: $"leave that one closed in its registration and in filters. Or {atomic.AsPlainRun}");
        }

        (Delegate? ours, Delegate? theirs) = (atomic.Provider.FindInitializer(atomic.Connection), atomic.Provider.FindInitializer(driver));
        Delegate? preparation = FindHandler(driver, user.Handlers) ?? FindHandler(atomic.Connection, [])
            ?? (Equals(ours, theirs) ? null : theirs ?? ours);
        if (preparation is null) return;
        throw atomic.Refuse(
            $"share its session with a second {type}, because {OwnerOf(preparation)} prepares one in StateChange or an initializer",
            fix: $"put the settings into the connection string, or use one data source for both. Or {atomic.AsPlainRun}");
    }

    /// <summary>Many registrations open their connection. It can join if its driver has shown that nothing else was done to it.</summary>
    private bool TryClose(DbConnection driver)
    {
        atomic.Outside.ReadActivities();
        // A registration may forward to a connection that the run has prepared under another type.
        if (FencedConnection.Find(driver)?.IsUntouched != true || atomic.Outside.HasChangedSession) return false;
        using IDisposable own = RunFlow.Exempt();
        try
        {
            driver.BeginTransaction().Dispose();
        }
        catch (InvalidOperationException)
        {
            // The driver's objection is the only sign of a transaction.
            return false;
        }

        driver.Close();
        return true;
    }

    /// <summary>On PostgreSQL, a rollback restores the settings from before its transaction.</summary>
    private void ForgetUndone()
    {
        while (_present.Count > 0 && _present.Values.FirstOrDefault(each => each.UndoneBy?.HasRolledBack == true) is { } undone)
        {
            if (undone.Earlier is null) _present.Remove(undone.Change.Name);
            else _present[undone.Change.Name] = undone.Earlier;
            if (undone.Earlier?.User == undone.User) _own.Add(undone.Earlier);
        }
    }

    private void ThrowIfAffected(WorkConnection user, DbCommand command, string statement, List<SessionChange> changes)
    {
        foreach (State present in _present.Values)
        {
            State? own = _own.Find(each => each.User == user.Driver && each.IsLive() && each.Is(present.Change.Name));
            // Only a setting can be made twice with the same result.
            bool isSetting = present.Change.Kind is SessionChangeKind.Setting or SessionChangeKind.Reset;
            if (ReferenceEquals(own, present) || (isSetting && own?.Value == present.Value)) continue;
            bool concerns = present.Change.Kind switch
            {
                SessionChangeKind.Creation => changes.Any(each => present.Is(each.Name))
                    || StatementText.WordsOf(statement).Any(present.Is),
                // A parameter looks like a variable.
                SessionChangeKind.Variable => SessionChange.VariablesIn(statement).Any(present.Is)
                    && !changes.Any(each => present.Is(each.Name))
                    && !command.Parameters.Cast<DbParameter>().Any(each => present.Is(StatementText.NameOf(each.ParameterName))),
                _ => true,
            };
            if (!concerns) continue;
            (string owner, string keep) = present.Change.IsLocal ? ("transaction", "") : ("connection", ", as OpenConnectionAsync does");
            string end = present.Change.Kind == SessionChangeKind.Creation ? "drop a temporary table or release a lock before that ends"
                : present.Change.IsLocal ? "send it outside your transaction, where it holds for the whole run"
                : "give each connection the same settings";
            throw atomic.Refuse(
                $"run {StatementText.Quote(statement)} after {StatementText.Quote(present.Statement)}, which would affect only its own "
                + $"{owner}, but lasts for the whole session",
                fix: $"keep one {owner} open for all of these commands{keep}, or {end}. Or {atomic.AsPlainRun}");
        }
    }

    private void Apply(SessionChange change, WorkConnection user, NestedTransaction? transaction, DbCommand command, string statement)
    {
        // Pomelo tests with USE whether its database exists.
        if (change.Kind == SessionChangeKind.Database && change.Name == StatementText.NameOf(atomic.Connection.Database)) return;
        if (change.Kind == SessionChangeKind.Transaction && transaction is not null) return;
        if (change.Kind is SessionChangeKind.Database or SessionChangeKind.Transaction or SessionChangeKind.Unknown)
            throw atomic.Refuse($"run {StatementText.Quote(statement)}, whose result depends on a session of its own");
        _own.RemoveAll(each => !each.IsLive() || (each.User == user.Driver && each.Is(change.Name)));
        if (change.Kind == SessionChangeKind.Removal)
        {
            _present.Remove(change.Name);
            return;
        }

        (long closes, long number) = (user.Closes, _commands);
        string? value = change.Kind != SessionChangeKind.Setting ? null
            : string.Join('\0', command.Parameters.Cast<DbParameter>().SelectMany(ValuesOf).Prepend(command.CommandText));
        State? earlier = _present.GetValueOrDefault(change.Name);
        bool isUndoable = atomic.Provider.HasLocalSettings && change.Kind is SessionChangeKind.Setting or SessionChangeKind.Reset;
        // The rollback of another connection would undo it, like a write.
        if (isUndoable && earlier?.Value != value) atomic.Savepoints.OnWrite(user.Driver);
        State state = new(change, statement, value, user.Driver, IsLive);
        if (isUndoable && transaction is not null) state = state with { UndoneBy = transaction, Earlier = earlier };
        _own.Add(_present[change.Name] = state);

        // PostgreSQL undoes a change with its transaction.
        bool IsLive() => user.Closes == closes && !(atomic.Provider.HasLocalSettings && transaction?.HasRolledBack == true)
            && (!change.IsLocal || (transaction is null ? _commands == number : !transaction.HasEnded));
    }

    /// <param name="Change">What a statement has left.</param>
    /// <param name="Statement">That statement.</param>
    /// <param name="Value">Equal for two commands that set the same values; null for the default.</param>
    /// <param name="User">The driver's connection that would have run it.</param>
    /// <param name="IsLive">Whether the session of that connection would still have it.</param>
    private sealed record State(SessionChange Change, string Statement, string? Value, DbConnection User, Func<bool> IsLive)
    {
        /// <summary>The transaction whose rollback restores <see cref="Earlier"/>.</summary>
        public NestedTransaction? UndoneBy { get; init; }

        public State? Earlier { get; init; }

        public bool Is(string name) => Change.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
    }
}
