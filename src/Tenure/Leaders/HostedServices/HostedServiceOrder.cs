using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>The methods of an <see cref="IHostedLifecycleService"/>, in the order in which a host calls them.</summary>
internal enum LifecyclePhase
{
    Starting,
    Start,
    Started,
    Stopping,
    Stop,
    Stopped,
}

/// <summary>
/// One service's position among the hosted services of a leadership. As in a host, they start one after the other, and stop in
/// the reverse order. After its disposal, no other service waits for this one.
/// </summary>
internal sealed class HostedServiceOrder : IDisposable
{
    /// <summary>A service may do all its work in <c>StartAsync</c>, which must not keep the others from running.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private static readonly LifecyclePhase[] Phases = Enum.GetValues<LifecyclePhase>();

    private readonly TaskCompletionSource[] _calls;
    private readonly HostOptions _host;
    private readonly Leadership _leadership;
    private readonly TimeSpan _maxWaitToStop;
    private readonly CancellationToken _lost;
    private readonly int _count;
    private readonly int _index;

    public HostedServiceOrder(HostedElection hosted, HostedServiceSource source, Leadership leadership, CancellationToken lost)
    {
        HostedServiceSource[] all = HostedServiceWork.In(hosted.Registration);
        _count = all.Length;
        _index = Array.IndexOf(all, source);
        _host = hosted.Services.GetRequiredService<IOptions<HostOptions>>().Value;
        _leadership = leadership;
        _lost = lost;
        // The waits of the three phases must leave time for the service's own stop.
        _maxWaitToStop = MaxWait.AtMost(hosted.Election.Options.DrainTimeout / 4);
        // All services of the leadership share the first one's calls.
        _calls = leadership.Token.Host(leadership).Features.GetOrAdd(Enumerable.Range(0, _count * Phases.Length)
            .Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).ToArray());
    }

    /// <summary>Makes a call when the earlier ones have ended. It is null if the service has no method for the phase.</summary>
    public async Task CallAsync(LifecyclePhase phase, Func<Task>? call)
    {
        // A service that is replaced stops while the others go on.
        bool isOrdered = !IsStop(phase) || _lost.IsCancellationRequested;
        try
        {
            if (call is not null && isOrdered) await WaitForTurnAsync(phase);
            if (call is not null) await call();
            if (isOrdered) Complete(phase);
        }
        catch (Exception) when (isOrdered && IsStop(phase))
        {
            // The others go on after a failed stop, but not after a failed start.
            Complete(phase);
            throw;
        }
    }

    public void Dispose()
    {
        foreach (LifecyclePhase phase in Phases) Complete(phase);
    }

    private static bool IsStop(LifecyclePhase phase) => phase >= LifecyclePhase.Stopping;

    private void Complete(LifecyclePhase phase) => _calls[PositionOf(phase)].TrySetResult();

    private int PositionOf(LifecyclePhase phase) => ((int)phase * _count) + (IsStop(phase) ? _count - 1 - _index : _index);

    private async Task WaitForTurnAsync(LifecyclePhase phase)
    {
        bool isConcurrent = IsStop(phase) ? _host.ServicesStopConcurrently : _host.ServicesStartConcurrently;
        int first = IsStop(phase) ? (int)LifecyclePhase.Stopping * _count : 0;
        int end = isConcurrent ? (int)phase * _count : PositionOf(phase);
        Task earlier = Task.WhenAll(_calls[first..end].Select(call => call.Task));
        if (IsStop(phase))
        {
            // After a loss, a service that waited would run beside the next leader's.
            await earlier.WaitAsync(_maxWaitToStop, _leadership.Lost).SuppressThrowing();
            return;
        }

        await earlier.WaitAsync(MaxWait, _lost).SuppressThrowing();
        _lost.ThrowIfCancellationRequested();
    }
}
