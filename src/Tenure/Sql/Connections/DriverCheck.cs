using System.Data.Common;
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
            ShouldListenTo = source => DriverOf(source) is not null,
            Sample = Sample,
            ActivityStarted = OnStarted,
            // The application's processors come later, and may remove the text.
            ActivityStopped = command => (command.GetCustomProperty(nameof(OutsideCommands)) as OutsideCommands)?.ReadActivities(),
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    });

    /// <summary>Who waits for the text of the activity that this thread is about to start.</summary>
    [ThreadStatic]
    private static OutsideCommands? _waiting;

    public static void Start() => _ = Listener.Value;

    /// <summary>Oracle's driver has the class name of MySqlConnector's connection, but no activities.</summary>
    public static bool Sees(DbConnection connection) => SqlProviders.Find(connection)?.Activities == connection.GetType().Namespace;

    private static ActivitySamplingResult Sample(ref ActivityCreationOptions<ActivityContext> activity)
    {
        string? text = NpgsqlStatements.TakeLast();
        _waiting = null;
        if (CheckedRun(activity.Name) is not { } run) return ActivitySamplingResult.None;
        SqlProvider driver = DriverOf(activity.Source)!;
        if (activity.Source.Name == "Npgsql") run.WhenEnding(NpgsqlStatements.ListenDuringEnd);
        if (run.IsOver) StopUnlessFinishing(run, driver, text);
        run.SentCommands++;
        if (AtomicTransaction.Of(run.Effect) is not { IsOpen: true, HasCommitted: false } atomic) return ActivitySamplingResult.None;

        Exception? refusal = atomic.Outside.FindRefusal(text);
        if (refusal is not null && driver.PrepareStop(clearsPools: false)) throw refusal;
        _waiting = atomic.Outside;
        return ActivitySamplingResult.PropagationData;
    }

    private static void StopUnlessFinishing(RunContext run, SqlProvider driver, string? text)
    {
        if (driver.Activities == "Npgsql") NpgsqlStatements.ListenDuringEnd(run);
        if (Releases.Admit(text, driver.Activities!, run) || driver.IsCleaningUp()) return;
        try
        {
            run.ThrowIfOver("The connection cannot run a command");
        }
        catch (Exception refusal)
        {
            if (driver.PrepareStop(clearsPools: text is null && (refusal is not FenceRefusedException || run.IsFirstStop()))) throw;
        }
    }

    private static void OnStarted(Activity command)
    {
        if (_waiting is not { } outside) return;
        _waiting = null;
        // The driver must add the command's text. But a span that the application's sampler has dropped must not be exported.
        if (!command.IsAllDataRequested) Untraced.Drop(command);
        command.IsAllDataRequested = true;
        command.SetCustomProperty(nameof(OutsideCommands), outside);
        outside.Watch(command);
    }

    private static SqlProvider? DriverOf(ActivitySource source) => SqlProviders.All.FirstOrDefault(each => each.Activities == source.Name);

    private static RunContext? CheckedRun(string operation) =>
        RunContext.Current is { Services.StopsCommands: true } run && !RunFlow.IsExempt && IsCommand(operation) ? run : null;

    /// <summary>The application can rename Npgsql's commands, so this lists the other activities.</summary>
    private static bool IsCommand(string operation) =>
        operation is not ("Open" or "Rollback") && !operation.StartsWith("CONNECT ", StringComparison.Ordinal);
}
