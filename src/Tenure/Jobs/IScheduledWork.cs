namespace Tenure;

/// <summary>A job that one replica runs on a schedule. Register it with <c>RunOnSchedule</c>.</summary>
public interface IScheduledWork
{
    /// <summary>
    /// Runs the job for one tick. If the method throws, the run has failed: it is logged, and repeated if
    /// <see cref="ScheduleOptions.Attempts"/> allows. The candidate remains the leader.
    /// </summary>
    /// <param name="tick">The planned instant, and the number of the attempt.</param>
    /// <param name="leadership">The leadership. Send its token with every write.</param>
    /// <param name="lost">Cancelled when the leadership is lost. When the host stops, the run may first go on for
    /// <see cref="LeaderElectionOptions.DrainTimeout"/>.</param>
    Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost);
}
