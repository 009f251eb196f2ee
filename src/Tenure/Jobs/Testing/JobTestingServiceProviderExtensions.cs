using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;

namespace Tenure;

/// <summary>Lets time pass for the jobs of a host under test.</summary>
public static class JobTestingServiceProviderExtensions
{
    /// <summary>
    /// Moves a fake clock from tick to tick, and waits for each run of the host's jobs. One large step of the clock would
    /// be a downtime instead, in which ticks are missed. With a duration of zero, it waits for the runs that are due.
    /// </summary>
    /// <remarks>
    /// Register the fake clock as the container's <see cref="TimeProvider"/>, call <c>UseInMemoryElections</c>, and start
    /// the host. The clock does not move during a run, so the job must not wait for it. A run that fails does not fail
    /// this method: see <see cref="ScheduledJob.GetStatusAsync"/>.
    /// </remarks>
    /// <param name="services">The host's services. If several hosts share the clock and the elections, any of them.</param>
    /// <param name="duration">The time to pass. A tick at its very end runs too.</param>
    /// <param name="advanceClock">Moves the clock, such as <c>FakeTimeProvider.Advance</c>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidOperationException">The host has no job or is not set up for this method, or a source fails.</exception>
    /// <exception cref="TimeoutException">A run did not start or end within a minute of real time.</exception>
    public static async Task AdvanceJobsAsync(
        this IServiceProvider services, TimeSpan duration, Action<TimeSpan> advanceClock, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentNullException.ThrowIfNull(advanceClock);
        TimeProvider clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
        IReadOnlyList<Registration> all = Registration.AllIn(services);
        HostedJobSet[] sets =
            [.. all.Where(set => set.Workload is JobSetWorkload).Select(set => services.GetRequiredKeyedService<HostedJobSet>(set.Name))];
        if (sets is []) throw new InvalidOperationException("This host has no job. Add one with AddTenure and AddJob.");
        if (sets.Any(set => set.Dispatcher.Set.Runtime.Time == clock))
        {
            throw new InvalidOperationException(
                "The leases follow the fake clock, so each step would end the leadership. Call UseInMemoryElections() without a clock.");
        }

        foreach (HostedJobSet set in sets) await set.RefreshAsync(cancellationToken);
        for (DateTimeOffset end = clock.GetUtcNow() + duration; ;)
        {
            DateTimeOffset next = end;
            foreach (JobUnderTest job in sets.SelectMany(set => JobUnderTest.In(set.Dispatcher)))
            {
                if (await job.WaitUntilIdleAsync(clock, cancellationToken) is { } due && due < next) next = due;
            }

            DateTimeOffset now = clock.GetUtcNow();
            if (now >= end) return;
            advanceClock(next > now ? next - now : TimeSpan.Zero);
            if (clock.GetUtcNow() < next)
                throw new InvalidOperationException("The container's TimeProvider has not moved. Register the fake clock as TimeProvider.");
        }
    }
}
