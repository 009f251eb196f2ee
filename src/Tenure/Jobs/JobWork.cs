using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The job of <c>RunOnSchedule</c>. It is one of its leader's works, so others can run beside it.</summary>
internal sealed record JobWork : LeaderWork
{
    private JobWork(Func<WorkScope, Leadership, CancellationToken, Task> run, Func<HostedElection, string?> problem)
        : base(run, problem) => Drains = true;

    public static bool IsIn(Registration registration) =>
        registration.Workload is LeaderWorkload leader && leader.Works.OfType<JobWork>().Any();

    /// <param name="builder">The job's election.</param>
    /// <param name="configure">Sets all options.</param>
    /// <param name="work">Runs one tick.</param>
    /// <param name="problem">Returns why the work could never run in this host, or null.</param>
    public static LeaderElectionBuilder Add(
        LeaderElectionBuilder builder,
        Action<ScheduleOptions> configure,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Func<HostedElection, string?>? problem = null)
    {
        ArgumentNullException.ThrowIfNull(work);
        string name = builder.Name;
        if (IsIn(builder.Registration))
        {
            throw new InvalidOperationException(
                $"Election '{name}' already has a job. Give each job an election of its own; they share their connections.");
        }

        builder.AddOptions(configure);
        AddServices(builder.Services, name);
        return builder.Add(new JobWork(RunAsync, FindProblem));

        string? FindProblem(HostedElection hosted) => problem?.Invoke(hosted) ?? hosted.CheckRecords<ScheduleRunner>("RunOnSchedule");

        async Task RunAsync(WorkScope services, Leadership leadership, CancellationToken stopping)
        {
            await new DepositionNotice(services.Election(name)).WaitForFormerAsync(leadership, stopping);
            await services.GetRequiredKeyedService<ScheduleRunner>(name).RunAsync(leadership, RunTickAsync, stopping);

            // The runner can notice a loss before the host does. The host should not report that the work has returned.
            await Task.Delay(TimeSpan.FromSeconds(1), stopping);

            Task<WorkOutcome> RunTickAsync(WorkRun run, Tick tick)
            {
                TickUses.Track(tick);
                return run.ExecuteAsync(services, (scope, lost) => work(scope, tick, leadership, lost));
            }
        }
    }

    private static void AddServices(IServiceCollection services, string name)
    {
        services.AddKeyedSingleton(name, (provider, _) =>
        {
            LeaderElection election = provider.Election(name);
            SchedulePlan plan = provider.OptionsOf<ScheduleOptions>(name).ToPlan(election.Options) with { Election = name };
            return new ScheduledJob(election, name, ClockOf(provider, name), () => plan);
        });
        services.TryAddSingleton(provider => AmbiguousService.Single<ScheduledJob>(provider, "jobs", job => job.Name));
        services.AddKeyedSingleton(name, (provider, _) =>
        {
            HostedElection hosted = provider.GetRequiredKeyedService<HostedElection>(name);
            return new ScheduleRunner(hosted.Election, provider.OptionsOf<ScheduleOptions>(name), ClockOf(provider, name), hosted.Logger);
        });
    }

    /// <summary>Ticks follow the container's clock, so that a test can let a week pass without ending a lease.</summary>
    private static TimeProvider ClockOf(IServiceProvider provider, string name)
    {
        TimeProvider clock = provider.GetService<TimeProvider>() ?? TimeProvider.System;
        return clock == TimeProvider.System ? provider.Election(name).Runtime.Time : clock;
    }
}
