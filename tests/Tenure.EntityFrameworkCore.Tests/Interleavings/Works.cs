using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>A <see cref="Step"/> is a data step before the start of a host.</summary>
internal enum Work { Leader, Job, JobOfSet, Partition, Step }

/// <summary>What a running work gives to a program.</summary>
internal sealed record Running(IServiceProvider Services, FencingToken Token, SqlFence Fence);

/// <summary>One host with each kind of work. The works never end, and run the programs that a test gives them.</summary>
internal sealed class Works(Stage stage, Endpoint endpoint) : IAsyncDisposable
{
    private readonly Dictionary<Work, TaskCompletionSource<(Running Running, ExecutionContext Flow)>> _started = [];
    private IHost? _host;
    private int _steps;

    /// <summary>Whether new contexts have <c>EnableRetryOnFailure</c>.</summary>
    public bool Retries { get; set; }

    public static string NameOf(Work work) => work.ToString().ToLowerInvariant();

    public static SqlFence NewFence(Work work) => work == Work.Partition ? SqlFence.ForGroup(NameOf(work)) : new(NameOf(work));

    public async Task StartAsync()
    {
        IServiceCollection services = NewServices(out HostApplicationBuilder builder);
        Fence(Work.Leader, services.AddLeaderElection(NameOf(Work.Leader)))
            .RunWhileLeader((scope, leadership, lost) => ServeAsync(Work.Leader, scope, leadership, lost));
        Fence(Work.Job, services.AddLeaderElection(NameOf(Work.Job)))
            .RunOnSchedule(Schedule.Never, (scope, _, leadership, lost) => ServeAsync(Work.Job, scope, leadership, lost));
        Fence(Work.JobOfSet, services.AddJobs(NameOf(Work.JobOfSet)))
            .Add("member", Schedule.Never, (scope, _, leadership, lost) => ServeAsync(Work.JobOfSet, scope, leadership, lost));
        Fence(Work.Partition, services.AddLeaderElection(NameOf(Work.Partition))).RunForEachPartition(
            1, (scope, _, leadership, lost) => ServeAsync(Work.Partition, scope, leadership, lost), group => group.SettleTime = default);
        _host = builder.Build();
        await _host.StartAsync();

        ScheduledJob single = _host.Services.GetRequiredKeyedService<ScheduledJob>(NameOf(Work.Job));
        foreach (ScheduledJob job in new[] { single, _host.Services.GetRequiredService<JobSet>().GetJob("member") })
        {
            await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
            await job.RunNowAsync();
        }

        await Task.WhenAll(_started.Values.Select(started => started.Task)).WaitAsync(Eventually.Deadline);
    }

    public async Task RunAsync(Work work, Func<Running, Task> program)
    {
        (Running running, ExecutionContext flow) = await _started[work].Task;
        Task? task = null;
        ExecutionContext.Run(flow, _ => task = program(running), null);
        await task!;
    }

    /// <summary>Starts another host, whose data step has a new version.</summary>
    public async Task RunStepAsync(Func<Bank, Task> step)
    {
        Fence(Work.Step, NewServices(out HostApplicationBuilder builder).AddJobs(NameOf(Work.Step)))
            .ExecuteOnceAtStartup<Bank>("seed", $"{++_steps}", (bank, _) => step(bank));
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        using (_host) await (_host?.StopAsync() ?? Task.CompletedTask);
    }

    private IServiceCollection NewServices(out HostApplicationBuilder builder)
    {
        builder = Host.CreateEmptyApplicationBuilder(null);
        return builder.Services.UseInMemoryElections().AddDbContext<Bank>(options =>
            stage.Lane.Server.Configure(TestContext.AllowMany(options), endpoint.ConnectionString, Retries));
    }

    private LeaderElectionBuilder Fence(Work work, LeaderElectionBuilder election)
    {
        if (work != Work.Step) _started[work] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int trial = _steps;
        return election.FenceDbContext<Bank>().WithSqlFence(_ => endpoint.Source).Configure(options =>
        {
            Candidates.Configure(options, trial, isSuccessor: false);
            options.DrainTimeout = TimeSpan.FromMilliseconds(1);
        });
    }

    private Task ServeAsync(Work work, IServiceProvider services, Leadership leadership, CancellationToken lost)
    {
        Running running = new(services, leadership.Token, services.GetRequiredService<SqlFence>());
        _started[work].TrySetResult((running, ExecutionContext.Capture()!));
        return Task.Delay(Timeout.Infinite, lost);
    }
}
