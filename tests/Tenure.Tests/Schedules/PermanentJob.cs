using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;

namespace Tenure.Tests.Schedules;

/// <summary>A stand-in for <c>tenure run --schedule</c>: it leads a job in the same way, but calls a function.</summary>
internal sealed class PermanentJob(
    LeaderElection election, ScheduleOptions options, TimeProvider clock, Func<IServiceProvider, Tick, CancellationToken, Task> work)
    : BackgroundService
{
    private readonly SingleJob _job = new(election, options, clock);

    public static void AddTo(
        LeaderElectionBuilder election, ScheduleOptions options, Func<IServiceProvider, Tick, CancellationToken, Task> work) =>
        election.Services.AddSingleton<IHostedService>(host =>
            new PermanentJob(host.Election(election.Name), options, host.GetService<TimeProvider>() ?? TimeProvider.System, work));

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        return _job.TakePartAsync(() => CampaignLoop.RunAsync(election, CampaignAsync, LeadAsync, stoppingToken), stoppingToken);

        Task<Leadership> CampaignAsync() => election.CampaignAsync(stoppingToken).AsTask();

        Task LeadAsync(Leadership leadership) => new JobLeader(election, _job.Runner, (_, tick, lost) => work(null!, tick, lost))
            .RunTicksAsync(services: null, leadership, stoppingToken);
    }
}
