namespace Tenure.Jobs;

/// <summary>Logs each job that begins to fail or becomes overdue. A run that hangs has no event of its own.</summary>
internal sealed class JobAlarm(JobDispatcher dispatcher, JobSetMonitor monitor)
{
    /// <summary>A larger set is examined less often, and the largest still within a minute.</summary>
    private const int JobsPerSecond = 1000;

    private HashSet<(string Job, string Kind)> _logged = [];

    /// <summary>It ends only with the cancellation.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            TrackedJob[] jobs = dispatcher.GetJobs();
            Log(jobs);
            await dispatcher.Set.Runtime.DelayAsync(TimeSpan.FromSeconds(1 + (jobs.Length / JobsPerSecond)), stopping);
        }
    }

    private void Log(TrackedJob[] jobs)
    {
        (string Job, ElectionProblem Problem)[] found =
        [
            .. from job in jobs
               from problem in monitor.ProblemsOf(job)
               where problem.Kind is JobFinding.Failing or JobFinding.Overdue
               select (job.Name, problem),
        ];
        (string, string)[] added = [.. found.Where(each => !_logged.Contains((each.Job, each.Problem.Kind)))
            .Select(each => (each.Job, each.Problem.Message))];
        if (added.Length > 0) dispatcher.Set.Context.Log.JobsNeedAttention(dispatcher.Set.Name, JobSetMonitor.Summarize(added));
        _logged = [.. found.Select(each => (each.Job, each.Problem.Kind))];
    }
}
