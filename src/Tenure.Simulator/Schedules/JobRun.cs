using Tenure.Protocols.Schedules;

namespace Tenure.Simulator.Schedules;

/// <summary>One call of the job's work, as it really happened.</summary>
internal sealed class JobRun(RunId id, ScheduleProcess runner, Leadership leadership, CancellationToken cancelled)
{
    public RunId Id => id;

    public ScheduleProcess Runner => runner;

    public Leadership Leadership => leadership;

    public bool IsCancelled => cancelled.IsCancellationRequested;

    /// <summary>Failed if the work has thrown, and Interrupted if it has returned after a cancellation.</summary>
    public RunStatus Status { get; set; }

    /// <summary>Whether so little of the lease was left at some moment that the run may be cancelled.</summary>
    public bool WasNearLoss { get; set; }

    /// <summary>Whether a planned stop has interrupted it.</summary>
    public bool WasStopped { get; set; }

    /// <summary>Whether it has lasted for the job's timeout.</summary>
    public bool HasTimedOut { get; set; }

    /// <summary>Whether only its timeout or an operator can have cancelled it.</summary>
    public bool MustFail { get; set; }

    public bool IsActive => Status == RunStatus.Running && !Runner.IsDead;

    public override string ToString() => $"{Id} on {Runner.Name}";
}

/// <summary>An attempt, which must run only once.</summary>
/// <param name="RerunStart">Distinguishes the reruns of one tick, whose attempts all count from 1.</param>
internal readonly record struct RunId(long Tick, int Attempt, long? RerunStart)
{
    public bool IsRerun => RerunStart is not null;

    public static RunId Of(RunState run) => new(run.Tick, run.Attempt, run.IsRerun ? run.Started : null);

    public override string ToString() =>
        $"attempt {Attempt} of {(IsRerun ? "a rerun of " : "")}tick {ScheduleScenario.Format(Tick)}";
}
