namespace Tenure.Protocols.Schedules;

/// <summary>What the driver of a <see cref="JobScheduler"/> does next. Afterwards it calls the scheduler again.</summary>
internal abstract record ScheduleStep
{
    /// <summary>Replace the record if it is unchanged. Read it again if that is refused or fails.</summary>
    public sealed record Write(ScheduleState State) : ScheduleStep;

    /// <summary>Run the work, and report its end with <see cref="JobScheduler.Ended"/>.</summary>
    public sealed record Run(RunState Started) : ScheduleStep;

    /// <summary>Wait until this instant, or until the record changes.</summary>
    public sealed record Wait(long? Until) : ScheduleStep;

    /// <summary>
    /// The record has a higher token. Wait for one lease duration, call <see cref="JobScheduler.Outlasted"/>, and read
    /// the record again.
    /// </summary>
    public sealed record Yield(long Token) : ScheduleStep;

    /// <summary>Nothing is left to do in this leadership.</summary>
    public sealed record Stop : ScheduleStep;
}

/// <summary>The state of the leadership. The driver must determine it after it has read the record.</summary>
internal enum LeadershipPhase
{
    Leading,

    /// <summary>The lease is still valid, but the leader is about to resign.</summary>
    Stopping,

    Lost,
}
