using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Application;
using Tenure.Repair;
using Tenure.Replicas;
using Tenure.Startup;

namespace Tenure;

/// <summary>
/// Runs the workload of one registration as long as the host runs. Its works may need any other hosted service, such as a
/// message bus or a migration. So it begins after all of them have started, and ends before any of them stops.
/// </summary>
internal sealed partial class WorkloadService(HostedElection hosted) : BackgroundService, IHostedLifecycleService
{
    private readonly LeaderElection _election = hosted.Election;
    private readonly IReadOnlyList<IFence> _fences = hosted.Fences;
    private readonly ServerChecks _servers = new(hosted);
    private readonly TenureReplica _replica = hosted.Services.GetRequiredService<TenureReplica>();
    private readonly HostOptions _host = hosted.Services.GetRequiredService<IOptions<HostOptions>>().Value;
    private readonly IHostApplicationLifetime? _lifetime = hosted.Services.GetService<IHostApplicationLifetime>();

    /// <summary>Null if the caller knows only <see cref="IHostedService"/>, and so will never report the end of the startup.</summary>
    private StartupGate? _startup;
    private bool _hasLifecycle;
    private bool _areFencesChecked;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        if (!_isDecorated) Prepare();
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => RunCheckAsync(async () =>
    {
        await CheckFencesAsync(cancellationToken);
        _startup?.Pass();
    });

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        // A host stops its services one after the other. This signals all elections at once, so that their works end together.
        _lifetime?.StopApplication();
        return StopAsync(cancellationToken);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (hosted.Registration.IsIdle || hosted.Services.GetService<ManualRuns>() is not null || DocumentTool.IsRunning) return;
        TimeSpan drainTimeout = _election.Options.DrainTimeout;
        IWorkload? workload = hosted.Registration.Workload;
        if (workload is not null && _host.ShutdownTimeout < drainTimeout)
            hosted.Logger.DrainCutShort(_election.Name, _host.ShutdownTimeout, drainTimeout);
        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        await using CancellationTokenRegistration early =
            (_lifetime?.ApplicationStopping ?? default).Register(() => _ = stopping.CancelAsync());
        try
        {
            if (_startup is not null && !await _startup.WaitAsync(stopping.Token)) return;
            // After a failed start, the host disposes of its services, and an error about them would hide the real one.
            stopping.Token.ThrowIfCancellationRequested();
            if (workload is not null)
            {
                if (hosted.Registration.Application is HostedApplication application)
                    await hosted.Services.GetRequiredKeyedService<ApplicationCheck>(application.Name).WaitAsync(hosted, stopping.Token);
                _servers.Start(stoppingToken);
                JobWatch.Start(hosted, stoppingToken);
                DumpMonitor.Start(hosted, stoppingToken);
            }

            hosted.Services.GetRequiredService<ReplicaReporter>().Start();
            await _replica.RunAsync(hosted, workload ?? new LeaderWorkload([]), stopping.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host has not stopped this service yet, and would treat the exception as a failure.
        }
        catch (Exception exception)
        {
            bool isIgnored = _host.BackgroundServiceExceptionBehavior == BackgroundServiceExceptionBehavior.Ignore;
            Fail(exception, stopsHost: !isIgnored && !stopping.IsCancellationRequested);
        }
    }

    /// <summary>The host would throw the failure out of <c>Run</c>, and the runtime would abort the process with a dump.</summary>
    private void Fail(Exception failure, bool stopsHost)
    {
        // A host that ignores failures keeps running without this workload, and its probes must show that.
        bool isOurs = failure is LeaderElectionException or FenceException;
        _election.Health.RequestFailed(isOurs ? failure.Message : Reason.ForHealth(failure), isFatal: true);
        hosted.Logger.DecoratedElectionFailed(
            hosted.Name, failure is LeaderElectionException refusal ? new FatalCampaignException(refusal) : failure);
        if (!stopsHost) return;

        // After exit code 0, no supervisor would start the process again.
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        _lifetime?.StopApplication();
    }

    private void Prepare()
    {
        StartupChecks.CheckBackend(hosted);
        StartupChecks.CheckWorkload(hosted);
        _startup = hosted.Services.GetRequiredService<StartupGate>();
        _startup.Expect();
        if (DocumentTool.IsRunning) hosted.Logger.WorkSkipped(hosted.Name);
    }

    private async Task RunCheckAsync(Func<Task> check)
    {
        // A build may have no database, and has run no step that creates the fence.
        if (DocumentTool.IsRunning) return;
        try
        {
            await check();
        }
        catch (Exception exception)
        {
            _startup?.Fail();
            // If a stop during the startup threw here, the process would crash, and hide the reason for the stop.
            bool isStopping = _lifetime?.ApplicationStopping.IsCancellationRequested == true;
            if (exception is not OperationCanceledException || !isStopping) throw;
        }
    }

    private async Task CheckFencesAsync(CancellationToken cancellationToken)
    {
        if (_areFencesChecked) return;
        await Task.WhenAll(
        [
            .. _fences.Select(fence => StartupChecks.CheckFenceAsync(hosted, hosted.Name, fence, cancellationToken)),
            .. from own in hosted.FurtherFences
               from fence in own
               select StartupChecks.CheckFenceAsync(hosted, own.Key, fence, cancellationToken),
        ]);
        _areFencesChecked = true;
    }
}
