using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

// A decorator of all hosted services hides this one's lifecycle methods and its failure from the host. This part replaces them.
internal sealed partial class WorkloadService
{
    private bool _isDecorated;

    /// <summary>Makes the checks of <see cref="StartingAsync"/>, which must precede the start of any service.</summary>
    public void OnDecorated()
    {
        _isDecorated = true;
        Prepare();
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        bool isLifecycleHidden = _isDecorated && !_hasLifecycle;
        if (isLifecycleHidden)
        {
            hosted.Logger.LifecycleHidden(hosted.Name);
            // Only here can a fence still fail the start. But a later service may be the migration that creates it.
            if (!PrecedesApplicationService()) await RunCheckAsync(() => CheckFencesAsync(cancellationToken));
            _lifetime?.ApplicationStarted.Register(() => _ = WatchAsync(StartedAsync(_lifetime.ApplicationStopping), stopsHost: true));
        }

        await base.StartAsync(cancellationToken);
        if (_isDecorated) _ = WatchAsync(ExecuteTask!, FailureStopsHost);
    }

    private bool PrecedesApplicationService() => hosted.Services.GetServices<IHostedService>()
        .Select(outer => InnerService.FindIn(outer).Select(inner => inner.Service).Append(outer))
        .Reverse()
        .TakeWhile(layers => !layers.Contains(this))
        .Any(layers => !layers.Any(layer => layer is WorkloadService || layer.GetType().Namespace?.Split('.')[0] == "Microsoft"));

    private async Task WatchAsync(Task task, bool stopsHost)
    {
        await task.SuppressThrowing();
        if (task.Exception?.InnerException is not { } failure) return;
        _election.Health.RequestFailed(failure.Message, isFatal: true);
        hosted.Logger.DecoratedElectionFailed(hosted.Name, failure);
        if (!stopsHost) return;
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        _lifetime?.StopApplication();
    }
}
