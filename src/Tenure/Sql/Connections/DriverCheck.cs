using System.Diagnostics;

namespace Tenure;

/// <summary>
/// Sees a run's commands on the connections that Tenure cannot wrap. Npgsql and MySqlConnector start an activity before they send
/// a command, in the caller's flow, and a listener that throws there stops the command. This is no fence, because the process can
/// be paused right afterwards.
/// </summary>
internal static class DriverCheck
{
    /// <summary>One for the process, like the drivers' sources. It refers to no host.</summary>
    private static readonly Lazy<ActivityListener> Listener = new(() =>
    {
        ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name is "Npgsql" or "MySqlConnector",
            Sample = Sample,
            ActivityStarted = OnStarted,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    });

    public static void Start() => _ = Listener.Value;

    private static ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> activity)
    {
        string? text = NpgsqlStatements.TakeLast();
        RunContext? run = CheckedRun(activity.Name);
        if (run is { IsOver: true } && !IsCancellation()) run.ThrowIfOver("The connection cannot run a command");
        if (AtomicOf(run) is not { } atomic) return ActivitySamplingResult.None;
        atomic.Outside.ThrowIfWrites(text);
        return ActivitySamplingResult.PropagationData;
    }

    private static void OnStarted(Activity command)
    {
        if (AtomicOf(CheckedRun(command.OperationName)) is not { } atomic) return;
        // The driver must add the command's text. But a span that the application's sampler has dropped must not be exported.
        if (!command.IsAllDataRequested) Untraced.Drop(command);
        command.IsAllDataRequested = true;
        atomic.Outside.Watch(command);
    }

    private static RunContext? CheckedRun(string operation) =>
        RunContext.Current is { Services.StopsCommands: true } run && !RunFlow.IsExempt && IsCommand(operation) ? run : null;

    /// <summary>The application can rename Npgsql's commands, so this lists the other activities.</summary>
    private static bool IsCommand(string operation) =>
        operation is not ("Open" or "Rollback") && !operation.StartsWith("CONNECT ", StringComparison.Ordinal);

    /// <summary>MySqlConnector cancels a command with another one, and only the stack shows that before it is sent.</summary>
    private static bool IsCancellation() => Environment.StackTrace.Contains("MySqlConnection.Cancel(", StringComparison.Ordinal);

    private static AtomicTransaction? AtomicOf(RunContext? run) =>
        AtomicTransaction.Of(run?.Effect) is { IsOpen: true, HasCommitted: false } atomic ? atomic : null;
}
