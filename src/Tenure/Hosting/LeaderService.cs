using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Groups;

namespace Tenure;

/// <summary>
/// Campaigns in one election as long as the host runs, and runs the election's works during each leadership; or keeps
/// the host in the election's group. The works may need any other hosted service, such as a message bus or a migration.
/// So the first campaign begins after all of them have started, and the last leadership ends before any of them stops.
/// </summary>
internal sealed class LeaderService : BackgroundService, IHostedLifecycleService
{
    /// <summary>
    /// Another service may wait in its <c>StartAsync</c> for the leader's work. The campaign then begins after this
    /// time.
    /// </summary>
    private static readonly TimeSpan MaxStartupWait = TimeSpan.FromSeconds(10);

    private readonly IServiceProvider _services;
    private readonly LeaderElection _election;

    /// <summary>The container's election, which the application may have decorated.</summary>
    private readonly ILeaderElection _candidate;

    private readonly HostOptions _host;
    private readonly IHostApplicationLifetime? _lifetime;
    private readonly ILogger _logger;
    private readonly LeaderWork[] _works;
    private readonly HostedGroup? _group;
    private readonly IFence[] _fences;
    private readonly GroupExclusion _exclusion;

    /// <summary>Null if the caller knows only <see cref="IHostedService"/>, and so will never report the end of the startup.</summary>
    private TaskCompletionSource? _started;

    public LeaderService(string election, IServiceProvider services)
    {
        _services = services;
        _election = services.Election(election);
        _candidate = services.GetRequiredKeyedService<ILeaderElection>(election);
        _host = services.GetRequiredService<IOptions<HostOptions>>().Value;
        _lifetime = services.GetService<IHostApplicationLifetime>();
        _logger = services.GetRequiredService<ILogger<LeaderElection>>();
        _works = [.. services.GetKeyedServices<LeaderWork>(election)];
        _group = services.GetKeyedService<HostedGroup>(election);
        _fences = [.. services.AllFencesOf(election)];
        _exclusion = new GroupExclusion(_election);
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        LeaderStartupCheck.CheckBackend(_election.Name, _services);
        LeaderStartupCheck.CheckWorks(_election.Name, [.. _works.Select(work => work.Problem), _group?.Problem], _services);
        _started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return Task.CompletedTask;
    }

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(
            _fences.Select(fence => LeaderStartupCheck.CheckFenceAsync(_election.Name, fence, _services, cancellationToken)));
        _started?.TrySetResult();
    }

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        // A host stops its services one after the other. This signals all elections at once, so that their works end together.
        _lifetime?.StopApplication();
        return StopAsync(cancellationToken);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_works.Length == 0 && _group is null) return;
        TimeSpan drainTimeout = _election.Options.DrainTimeout;
        if (_host.ShutdownTimeout < drainTimeout) _logger.DrainCutShort(_election.Name, _host.ShutdownTimeout, drainTimeout);
        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        await using CancellationTokenRegistration early =
            (_lifetime?.ApplicationStopping ?? default).Register(() => _ = stopping.CancelAsync());
        try
        {
            if (_started is not null)
                await _started.Task.WaitAsync(MaxStartupWait, stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // After a failed start, the host disposes of its services, and an error about them would hide the real one.
            stopping.Token.ThrowIfCancellationRequested();
            await (_group?.RunAsync(_services, _fences, stopping.Token) ?? LeadAsync(stopping.Token));
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host has not stopped this service yet, and would treat the exception as a failure.
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            // The host stops because of this exception, but the process would end with exit code 0. Then no supervisor
            // would start it again.
            bool stopsHost = _host.BackgroundServiceExceptionBehavior == BackgroundServiceExceptionBehavior.StopHost;
            if (stopsHost && Environment.ExitCode == 0) Environment.ExitCode = 1;
            if (exception is LeaderElectionException failure) throw new FatalCampaignException(failure);
            throw;
        }
    }

    private Task LeadAsync(CancellationToken stoppingToken) => CampaignLoop.RunAsync(
        _election,
        () => CampaignAsync(stoppingToken),
        async leadership =>
        {
            if (await _exclusion.AdmitAsync(leadership, stoppingToken))
                await new LeadershipRun(_election, leadership, _services, _logger).RunAsync(_fences, _works, stoppingToken);
        },
        stoppingToken);

    /// <summary>Logs once in a wait who leads, so that nobody thinks that this process does nothing.</summary>
    private async Task<Leadership> CampaignAsync(CancellationToken stoppingToken)
    {
        _election.Monitor.LeaderPolled += LogOnce;
        try
        {
            return await FencedElection.CampaignForHostAsync(_candidate, stoppingToken);
        }
        finally
        {
            _election.Monitor.LeaderPolled -= LogOnce;
        }

        void LogOnce(LeaderInfo leader)
        {
            _election.Monitor.LeaderPolled -= LogOnce;
            _election.Journal.Waiting(leader);
            _exclusion.WarmUp();
        }
    }
}

/// <summary>One call of <c>WithFence</c>. The container has these under the name of their election.</summary>
internal sealed record ElectionFence(IFence Fence);

/// <summary>One call of <c>AddFencedDirectory</c>. The directory's fence names its election.</summary>
internal sealed record HostedDirectory(FencedDirectory Directory);
