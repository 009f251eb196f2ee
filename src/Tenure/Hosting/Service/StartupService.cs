using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Startup;

/// <summary>Checks a host's applications, and runs all steps in the order of their registration. It is the host's first service.</summary>
internal sealed class StartupService(IServiceProvider services) : IHostedLifecycleService
{
    private Task? _steps;
    private object? _gate;

    public static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(StartupService))) return;
        services.AddSingleton(provider => new StartupService(provider));
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => provider.GetRequiredService<StartupService>()));
    }

    /// <summary>The host calls this before it starts any service, such as the web server, also if it starts them concurrently.</summary>
    public Task StartingAsync(CancellationToken cancellationToken) =>
        LazyInitializer.EnsureInitialized(
            ref _steps, ref _gate, () => Task.Run(() => RunAsync(cancellationToken), CancellationToken.None));

    /// <summary>The host cannot start afterwards, so the call cannot stay in each start, which may one day meet the original.</summary>
    public async Task ChangeEnvironmentAsync(string from, bool isCopy, CancellationToken cancellationToken)
    {
        const string Rule = "A host that adopts a copy or corrects an environment cannot also start, so do that in a run of its own.";
        if (_steps is { IsFaulted: false }) throw new InvalidOperationException(Rule);
        _steps = Task.FromException(new InvalidOperationException(Rule));
        _ = _steps.Exception;

        EnvironmentChange[] changes =
            [.. services.GetServices<ApplicationCheck>().Select(each => each.ChangeFrom(from, cancellationToken))];
        foreach (EnvironmentChange change in changes) await change.CheckAsync();
        foreach (EnvironmentChange change in changes) await change.ApplyAsync(isCopy);
    }

    /// <summary>A decorator may hide all other methods. This one blocks, or a host that starts concurrently would not wait.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        StartingAsync(cancellationToken).GetAwaiter().GetResult();
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        CancellationToken stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        try
        {
            await RunStepsAsync(either.Token);
            if (stopping.IsCancellationRequested)
                throw new OperationCanceledException("The host was told to stop as its last startup step ended.", stopping);
        }
        catch (OperationCanceledException stop) when (stopping.IsCancellationRequested)
        {
            StartupStop.PrepareExit(stop);
            throw;
        }
    }

    private async Task RunStepsAsync(CancellationToken stopping)
    {
        List<StepRunner> runners = [];
        foreach (StartupStep step in services.GetServices<StartupStep>())
        {
            HostedElection hosted = services.GetRequiredKeyedService<HostedElection>(step.Owner);
            if (DocumentTool.IsRunning)
            {
                hosted.Logger.StepSkipped(step.Owner, step.Name);
                continue;
            }

            StartupChecks.CheckBackend(hosted);
            if (step.FindProblem(hosted) is { } problem) throw new StartupStepException(step, problem);
            runners.Add(new StepRunner(hosted, step, stopping));
        }

        await ApplicationCheck.TryAllAsync([.. services.GetServices<ApplicationCheck>()], stopping);
        using CancellationTokenSource over = new();
        Task leases = Task.WhenAll([.. runners.Skip(1).Select(runner => runner.CreateLeaseAsync(over.Token))]);
        try
        {
            foreach (StepRunner runner in runners) await runner.RunAsync();
        }
        finally
        {
            await over.CancelAsync();
            await leases.SuppressThrowing();
        }
    }
}
