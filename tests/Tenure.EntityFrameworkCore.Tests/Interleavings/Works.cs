using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>A <see cref="Step"/> is a seed before the start of a host.</summary>
internal enum Work { Leader, Job, AtomicJob, Partition, Step }

/// <summary>What a running work gives to a program.</summary>
internal sealed record Running(IServiceProvider Services, FencingToken Token, SqlFence Fence)
{
    /// <summary>In an atomic job, the program is its filter, and calls this once with the job's method.</summary>
    public Func<Func<Task>, Task>? RunAtomicAsync { get; init; }
}

/// <summary>
/// One host with each kind of work, for the programs that a test gives it. The atomic job gets a tick for each, and the others never end.
/// </summary>
internal sealed class Works(Stage stage, Endpoint endpoint) : IAsyncDisposable
{
    private readonly Dictionary<Work, TaskCompletionSource<(Running Running, ExecutionContext Flow)>> _started = [];
    private IHost? _host;
    private (Func<Running, Task> Program, TaskCompletionSource<Task> Started) _nextTick;
    private Func<Task>? _atomicMethod;
    private int _steps;

    /// <summary>Whether new contexts have <c>EnableRetryOnFailure</c>.</summary>
    public bool Retries { get; set; }

    public static string NameOf(Work work) => work.ToString().ToLowerInvariant();

    public static SqlFence NewFence(Work work) => work == Work.Partition ? SqlFence.ForGroup(NameOf(work)) : new(NameOf(work));

    public async Task StartAsync()
    {
        IServiceCollection services = NewServices(out HostApplicationBuilder builder);
        foreach (Work work in new[] { Work.Leader, Work.Job, Work.Partition })
            _started[work] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        AddElection(Work.Leader, services).RunWhileLeader((scope, _, lost) => ServeAsync(Work.Leader, scope, lost));
        AddElection(Work.Partition, services).RunForEachPartition(
            1, (scope, _, _, lost) => ServeAsync(Work.Partition, scope, lost), group => group.SettleTime = default);
        AddApplication(Work.Job, services)
            .AddJob<IServiceProvider>(JobOf(Work.Job), Schedule.Never, (scope, lost) => ServeAsync(Work.Job, scope, lost));
        AddApplication(Work.AtomicJob, services).AddFilter(FilterAsync)
            .AddAtomicJob<Bank>(JobOf(Work.AtomicJob), Schedule.Never, (_, _) => _atomicMethod!(), job => job.Attempts = 1);
        _host = builder.Build();
        await _host.StartAsync();

        await RequestTickAsync(Work.Job);
        await Task.WhenAll(_started.Values.Select(started => started.Task)).WaitAsync(Eventually.Deadline);
    }

    public async Task RunAsync(Work work, Func<Running, Task> program)
    {
        if (work == Work.AtomicJob)
        {
            _nextTick = (program, new(TaskCreationOptions.RunContinuationsAsynchronously));
            await RequestTickAsync(work);
            await await _nextTick.Started.Task;
            return;
        }

        (Running running, ExecutionContext flow) = await _started[work].Task;
        Task? task = null;
        ExecutionContext.Run(flow, _ => task = program(running), null);
        await task!;
    }

    /// <summary>Starts another host, whose seed has a new version.</summary>
    public async Task RunStepAsync(Func<Bank, Task> step)
    {
        AddApplication(Work.Step, NewServices(out HostApplicationBuilder builder))
            .SeedAtStartup<Bank>("seed", $"{++_steps}", (bank, _) => step(bank));
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        using (_host) await (_host?.StopAsync() ?? Task.CompletedTask);
    }

    private static string JobOf(Work work) => $"{NameOf(work)}-member";

    private static Running RunningIn(IServiceProvider services) =>
        new(services, Leadership.Current!.Token, services.GetRequiredService<SqlFence>());

    private IServiceCollection NewServices(out HostApplicationBuilder builder)
    {
        builder = Host.CreateEmptyApplicationBuilder(null);
        return builder.Services.UseInMemoryElections().AddDbContext<Bank>(options =>
            stage.Lane.Server.Configure(TestContext.AllowMany(options), endpoint.ConnectionString, Retries));
    }

    private LeaderElectionBuilder AddElection(Work work, IServiceCollection services) =>
        Configure(services.AddLeaderElection(NameOf(work))).FenceDbContext<Bank>().WithSqlFence(_ => endpoint.Source);

    private TenureBuilder AddApplication(Work work, IServiceCollection services) =>
        services.AddTenure<Bank>(NameOf(work)).ConfigureElections(election => Configure(election));

    private LeaderElectionBuilder Configure(LeaderElectionBuilder election)
    {
        int trial = _steps;
        return election.Configure(options =>
        {
            Candidates.Configure(options, trial, isSuccessor: false);
            options.DrainTimeout = TimeSpan.FromMilliseconds(1);
        });
    }

    private async Task RequestTickAsync(Work work)
    {
        ScheduledJob job = _host!.Services.GetRequiredKeyedService<JobSet>(NameOf(work)).GetJob(JobOf(work));
        await Eventually.IsTrueAsync("the job is idle", async token =>
            (await job.GetStatusAsync(token))?.Runs.All(run => run.Result != RunResult.Running) == true);
        await job.RunNowAsync();
    }

    private Task FilterAsync(RunFilterContext run, RunFilterDelegate next)
    {
        (Func<Running, Task> program, TaskCompletionSource<Task> started) = _nextTick;
        Task running = program(RunningIn(run.Services) with { RunAtomicAsync = CallAsync });
        started.SetResult(running);
        return running;

        Task CallAsync(Func<Task> method)
        {
            _atomicMethod = method;
            return next(run);
        }
    }

    private Task ServeAsync(Work work, IServiceProvider services, CancellationToken lost)
    {
        _started[work].TrySetResult((RunningIn(services), ExecutionContext.Capture()!));
        return Task.Delay(Timeout.Infinite, lost);
    }
}
