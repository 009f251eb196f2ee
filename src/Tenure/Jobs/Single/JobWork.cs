using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Tenure.Jobs;

/// <summary>The job of <c>RunOnSchedule</c>. It is one of its leader's works, so others can run beside it.</summary>
internal sealed record JobWork : LeaderWork
{
    private JobWork(Func<WorkScope, Leadership, CancellationToken, Task> run, Func<HostedElection, string?> problem)
        : base(run, problem) => Drains = true;

    /// <summary>The application's code.</summary>
    public required Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> RunTickAsync { get; init; }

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
                $"Election '{name}' already has a job. Give each job an election of its own, or use AddJobs.");
        }

        builder.AddOptions(configure);
        AddServices(builder.Services, name);
        return builder.Add(new JobWork(RunAsync, FindProblem) { RunTickAsync = work, TakePartAsync = CampaignAsync, NeedsDate = true });

        string? FindProblem(HostedElection hosted) =>
            problem?.Invoke(hosted) ?? hosted.CheckRecords<SingleJob>("RunOnSchedule") ?? ProblemOfOptions(hosted);

        Task RunAsync(WorkScope services, Leadership leadership, CancellationToken stopping) =>
            new HostedJobRun(HostedElection.Find(services, name)!, work).RunAsync(services, leadership, stopping);
    }

    /// <summary>Returns why this host's job cannot run in the election of its first name, or null.</summary>
    public static string? ProblemOfRename(HostedElection hosted, string firstName) => FindSingleTokenFence(hosted) is { } unfit
        ? $"{unfit.GetType().DisplayName()} keeps one token, and would refuse those of '{firstName}'. "
            + "Keep the job's first name, or use FenceDbContext or WithSqlFence."
        : null;

    private static Task CampaignAsync(HostedElection hosted, Func<CancellationToken, Task> campaigns, CancellationToken stopping)
    {
        SingleJob job = hosted.GetService<SingleJob>();
        if (FindSingleTokenFence(hosted) is not null) job.ForbidRename();
        return job.TakePartAsync(() => AccessCheck.RunBesideAsync(hosted.Election, RequestAsync, campaigns, stopping), stopping);

        Task RequestAsync(CancellationToken ended) => SingleJobAccess.RequestAsync(hosted.Election, ended);
    }

    private static string? ProblemOfOptions(HostedElection hosted)
    {
        ScheduleOptions options = hosted.Services.OptionsOf<ScheduleOptions>(hosted.Name);
        if (!options.Enabled && hosted.Registration.Workload is LeaderWorkload { Works.Count: > 1 })
        {
            return "its job is disabled, but it has other work, and as the leader this replica would keep all others "
                + "from running the job. Give the other work an election of its own.";
        }

        return options.FormerName is { } former ? ProblemOfRename(hosted, former) : null;
    }

    private static IFence? FindSingleTokenFence(HostedElection hosted) =>
        hosted.Fences.FirstOrDefault(fence => fence is not IMultiElectionFence);

    private static void AddServices(IServiceCollection services, string name)
    {
        services.AddKeyedSingleton(name, (provider, _) => provider.GetRequiredKeyedService<SingleJob>(name).OpenControls());
        services.TryAddSingleton(provider => AmbiguousService.Single<ScheduledJob>(provider, "jobs", job => job.Name));
        services.AddKeyedSingleton(name, (provider, _) =>
        {
            HostedElection hosted = provider.GetRequiredKeyedService<HostedElection>(name);
            return new SingleJob(hosted.Election, provider.OptionsOf<ScheduleOptions>(name), ClockOf(provider, name), hosted.Logger);
        });
    }

    /// <summary>Ticks follow the container's clock, so that a test can let a week pass without ending a lease.</summary>
    public static TimeProvider ClockOf(IServiceProvider provider, string name)
    {
        TimeProvider clock = provider.GetService<TimeProvider>() ?? TimeProvider.System;
        LeaderElection election = provider.Election(name);
        return election.Clock.Checked(clock == TimeProvider.System ? election.Runtime.Time : clock);
    }
}
