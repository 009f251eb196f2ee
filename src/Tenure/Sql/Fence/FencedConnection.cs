using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>All that the fences remember about a driver's connection.</summary>
internal sealed class FencedConnection
{
    private static readonly ConditionalWeakTable<DbConnection, FencedConnection> States = [];

    private FencedConnection(DbConnection connection) => connection.StateChange += OnStateChange;

    /// <summary>Its latest transaction in which a fence has accepted a token; null after that one's end.</summary>
    public CheckedTransaction? Checked { get; set; }

    /// <summary>The transaction whose work is using it.</summary>
    public FencedTransaction? Working { get; set; }

    /// <summary>What happens if it is opened again.</summary>
    public ReopenCheck? Reopening { get; set; }

    /// <summary>What fences all its commands, until it is closed.</summary>
    public SessionFence? Fenced { get; set; }

    /// <summary>Whether the fence itself opens it, for a transaction that checks the token.</summary>
    public bool IsOpeningFenced { get; private set; }

    /// <summary>Whether its registration has opened it, and the application has sent no command of its own since.</summary>
    public bool IsUntouched { get; set; }

    /// <summary>The isolation level that the application has set for its session, and that the driver's transactions ignore.</summary>
    public IsolationLevel Level { get; private set; } = IsolationLevel.Unspecified;

    /// <summary>Whether the application may have made its session read-only, or have chosen a role that cannot use the fence.</summary>
    public bool IsRestricted { get; private set; }

    /// <summary>The session of its latest fenced transaction, until it is closed.</summary>
    public FencedSession? Session { private get; set; }

    /// <summary>What its database's provider keeps about it.</summary>
    public Features Features => field ??= new();

    /// <summary>Returns null if no fence has used the connection.</summary>
    public static FencedConnection? Find(DbConnection connection) => States.TryGetValue(connection, out var state) ? state : null;

    public static FencedConnection Of(DbConnection connection) => States.GetValue(connection, static each => new(each));

    /// <summary>Call it for each command with the application's own SQL.</summary>
    public static void OnCommand(DbCommand command)
    {
        Find(command.Connection!)?.IsUntouched = false;
        if (SessionStatements.SessionLevelOf(command.CommandText) is not IsolationLevel.Unspecified and var level)
            Of(command.Connection!).Level = level;
        if (SessionStatements.MayRestrict(command.CommandText)) Of(command.Connection!).IsRestricted = true;
    }

    /// <summary>Opens a connection without a check. The caller begins a fenced transaction, or closes it again.</summary>
    public static async Task OpenAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        FencedConnection state = Of(connection);
        state.IsOpeningFenced = true;
        try
        {
            await connection.OpenAsync(cancellationToken);
        }
        finally
        {
            state.IsOpeningFenced = false;
        }
    }

    /// <summary>A command may still name the transaction of a session that has ended.</summary>
    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        FencedSession? session = Session;
        Session = null;
        if (change.CurrentState == ConnectionState.Open)
        {
            Checked = null;
            return;
        }

        (Fenced, Level, IsRestricted, IsUntouched) = (null, IsolationLevel.Unspecified, false, false);
        session?.OnClosed();
    }
}
