using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.Jobs;

/// <summary>Registers the job of <c>RunOnSchedule</c> as a work of its election.</summary>
internal static class HostedJob
{
    /// <param name="builder">The job's election.</param>
    /// <param name="configure">Sets all options.</param>
    /// <param name="work">Runs one tick.</param>
    /// <param name="problem">Returns why the work could never run in a host with these services, or null.</param>
    public static LeaderElectionBuilder Add(
        LeaderElectionBuilder builder,
        Action<ScheduleOptions> configure,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Func<IServiceProvider, string?>? problem = null)
    {
        ArgumentNullException.ThrowIfNull(work);
        (IServiceCollection services, string name) = (builder.Services, builder.Name);
        if (builder.HasJob)
        {
            throw new InvalidOperationException(
                $"Election '{name}' already has a job. Give each job an election of its own; they share their connections.");
        }

        builder.HasJob = true;
        builder.AddOptions(configure);
        services.AddKeyedSingleton(name, (provider, _) => new ScheduledJob(provider.Election(name), ClockOf(provider, name)));
        services.TryAddSingleton(provider => AmbiguousService.Single<ScheduledJob>(provider, "jobs", job => job.Name));
        services.AddKeyedSingleton(name, (provider, _) => CreateRunner(provider, name));
        return builder.Add(new LeaderWork(RunAsync, provider => problem?.Invoke(provider) ?? MissingRecords(provider, name), Drains: true));

        async Task RunAsync(IServiceProvider provider, Leadership leadership, CancellationToken stopping)
        {
            await new DepositionNotice(provider.Election(name)).WaitForFormerAsync(leadership, stopping);
            await provider.GetRequiredKeyedService<ScheduleRunner>(name).RunAsync(
                leadership, (tick, lost) => Task.Run(() => RunInScopeAsync(provider, tick, leadership, lost), default), stopping);
            // The runner can notice a loss before the host does. The host should not report that the work has returned.
            await Task.Delay(TimeSpan.FromSeconds(1), stopping);
        }

        async Task RunInScopeAsync(IServiceProvider provider, Tick tick, Leadership leadership, CancellationToken lost)
        {
            TickUses.Track(tick);
            await using AsyncServiceScope scope = provider.CreateAsyncScope();
            await work(scope.ServiceProvider, tick, leadership, lost);
        }
    }

    private static ScheduleRunner CreateRunner(IServiceProvider provider, string name)
    {
        (LeaderElection election, TimeProvider clock) = (provider.Election(name), ClockOf(provider, name));
        return new ScheduleRunner(
            election,
            provider.GetRequiredService<IOptionsMonitor<ScheduleOptions>>().Get(name),
            clock);
    }

    /// <summary>Ticks follow the container's clock, so that a test can let a week pass without ending a lease.</summary>
    private static TimeProvider ClockOf(IServiceProvider provider, string name) =>
        provider.GetService<TimeProvider>() is { } own && own != TimeProvider.System ? own : provider.Election(name).Runtime.Time;

    private static string? MissingRecords(IServiceProvider provider, string name)
    {
        try
        {
            provider.GetRequiredKeyedService<ScheduleRunner>(name);
            return null;
        }
        catch (NotSupportedException exception)
        {
            return $"RunOnSchedule needs a backend with records. {exception.Message}";
        }
    }
}
