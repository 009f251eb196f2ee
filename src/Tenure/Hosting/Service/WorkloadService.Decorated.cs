using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

// A decorator of all hosted services hides this one's lifecycle methods from the host. This part replaces them.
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
            _lifetime?.ApplicationStarted.Register(() => _ = WatchAsync(StartedAsync(_lifetime.ApplicationStopping)));
        }

        await base.StartAsync(cancellationToken);
    }

    private bool PrecedesApplicationService() => hosted.Services.GetServices<IHostedService>()
        .Select(outer => InnerService.FindIn(outer).Select(inner => inner.Service).Append(outer))
        .Reverse()
        .TakeWhile(layers => !layers.Contains(this))
        .Any(layers => !layers.Any(layer => layer is WorkloadService || layer.GetType().Namespace?.Split('.')[0] == "Microsoft"));

    private async Task WatchAsync(Task check)
    {
        await check.SuppressThrowing();
        if (check.Exception?.InnerException is { } failure) Fail(failure, stopsHost: true);
    }
}
