using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Cli.Schedules;

/// <summary>
/// Watches the lease of a job that runs. Where readers time a lease, a first read also shows a dead holder, and each call of the
/// command is such a read. The election's later reads continue with this timer.
/// </summary>
internal static class RunnerWatch
{
    /// <summary>Longer than the default lease. A younger run is not watched, so that short jobs never delay the command.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    /// <summary>Returns at the lease's next renewal or its end, with true if the job has to be read again.</summary>
    public static async Task<bool> WaitAsync(LeaderElection owner, JobSnapshot job, CancellationToken cancellationToken)
    {
        if (job.State?.Last is not { Status: RunStatus.Running } run) return false;
        if (Timetable.Now(TimeProvider.System) - run.Started < MaxWait.TotalMilliseconds) return false;
        using LeaderElection reader = owner.OpenJob(job.Id);

        // The next read reports an error.
        await owner.Runtime.WithTimeoutAsync(MaxWait, reader.GetLivingLeaderAsync, cancellationToken).SuppressThrowing();
        return true;
    }
}
