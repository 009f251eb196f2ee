using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Diagnostics.Tracing;

namespace Tenure.Testing;

/// <summary>
/// After a fatal error of an asynchronous call, SqlClient closes the connection from two tasks of its own. This class decides
/// the races with them.
/// </summary>
public static class SqlClientClose
{
    /// <summary>The threads that are running in a test's execution context, which the driver's tasks inherit.</summary>
    private static readonly AsyncLocal<ConcurrentDictionary<Thread, bool>> Running = new(change =>
    {
        change.PreviousValue?.TryRemove(Thread.CurrentThread, out _);
        if (Thread.CurrentThread.IsThreadPoolThread) change.CurrentValue?.TryAdd(Thread.CurrentThread, true);
    });

    /// <summary>Runs a test that can call <see cref="WaitAsync"/>.</summary>
    public static async Task TrackAsync(Func<Task> test)
    {
        Running.Value = [];
        await test();
    }

    /// <summary>Waits until the driver is done with closing a lost connection.</summary>
    /// <remarks>
    /// The state alone does not show that. A task that starts after the connection has closed does nothing, but one that is
    /// already running would close it again once it is reopened.
    /// </remarks>
    public static Task WaitAsync(DbConnection connection) => Eventually.IsTrueAsync(
        "the driver closes the connection",
        () => connection.State == ConnectionState.Closed && Running.Value!.Keys.All(thread => thread == Thread.CurrentThread));

    /// <summary>Runs an action, and closes the connection at the worst moment: when the action's first rollback has just begun.</summary>
    public static async Task DuringRollbackAsync(DbConnection driver, Func<Task> action)
    {
        using RollbackListener listener = new();
        listener.Connection.Value = driver;
        await action();
        if (!listener.HasClosed) throw new InvalidOperationException("The driver has traced no rollback.");
    }

    private sealed class RollbackListener : EventListener
    {
        private const EventKeywords Scopes = (EventKeywords)4;

        /// <summary>A listener also gets the events of the tests that run beside this one.</summary>
        public AsyncLocal<DbConnection> Connection { get; } = new();

        public bool HasClosed { get; private set; }

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "Microsoft.Data.SqlClient.EventSource") EnableEvents(eventSource, EventLevel.Informational, Scopes);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (HasClosed || Connection.Value is not { } connection || eventData.Payload is not [string text]) return;
            HasClosed = text.StartsWith("SqlInternalTransaction.Rollback", StringComparison.Ordinal);
            if (HasClosed) connection.Close();
        }
    }
}
