namespace Tenure.Jobs;

/// <summary>Runs a job's ticks in a host during one leadership, each in a scope of its own.</summary>
internal static class HostedTicks
{
    /// <summary>The fences must have been raised.</summary>
    public static async Task RunAsync(
        LeaderElection election,
        ScheduleRunner runner,
        WorkScope services,
        Leadership leadership,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        CancellationToken stopping)
    {
        await new DepositionNotice(election).WaitForFormerAsync(leadership, stopping);
        await runner.RunAsync(leadership, RunTickAsync, stopping);

        Task<WorkOutcome> RunTickAsync(WorkRun run, Tick tick) => run.ExecuteAsync(services, async (scope, lost) =>
        {
            TickAttempt attempt = TickAttempt.Begin(tick, TickRun.OfCaller!, scope, lost);
            await work(scope, tick, leadership, lost);
            attempt.OnReturned();
        });
    }
}
