using System.Net;

namespace Tenure.Takeover;

/// <summary>Keeps one connection to a beacon, and remembers the evidence of a crash until it is refuted.</summary>
internal sealed class PeerWatch
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopped = new();
    private readonly ElectionRuntime _runtime;
    private readonly CrashDetector _detector;
    private PeerStatus _status;
    private int _failures;

    public PeerWatch(BeaconAddress beacon, ElectionRuntime runtime)
    {
        Beacon = beacon;
        _runtime = runtime;
        _status = new PeerStatus(PeerState.Connecting, endpoint: null, runtime.Time);
        _detector = new CrashDetector(beacon, runtime) { Reached = OnReached };
        _ = runtime.Run(() => RunAsync(_stopped.Token));
    }

    public BeaconAddress Beacon { get; }

    public PeerStatus Status => Volatile.Read(ref _status);

    /// <summary>Checks evidence that is not new, and drops it if it no longer holds.</summary>
    public async Task<bool> ConfirmAsync(PeerStatus evidence, CancellationToken cancellationToken)
    {
        if (!await _detector.IsStillGoneAsync(evidence.Endpoint!, cancellationToken)) Refute(evidence);
        return Status == evidence;
    }

    /// <summary>
    /// Drops the evidence of a crash. The process may be alive, so the next eviction needs the whole sequence of evidence again.
    /// </summary>
    public void Refute(PeerStatus evidence)
    {
        if (evidence.State == PeerState.Crashed) Replace(evidence, PeerState.Connecting);
    }

    public void Stop() => _ = _runtime.CancelWorkAsync(_stopped);

    private async Task RunAsync(CancellationToken stopped)
    {
        for (Backoff backoff = new(MaxPause, _runtime); ; await backoff.PauseAsync(stopped))
        {
            if (await _detector.WatchAsync(stopped) is { } endpoint)
                await Replace(Status, PeerState.Crashed, endpoint).Replaced.WaitAsync(stopped);
            else if (Status.State != PeerState.Unreachable)
                Replace(Status, ++_failures < 2 ? PeerState.Connecting : PeerState.Unreachable);
        }
    }

    private void OnReached(IPEndPoint endpoint)
    {
        _failures = 0;
        if (Status.State != PeerState.Reached) Replace(Status, PeerState.Reached, endpoint);
    }

    private PeerStatus Replace(PeerStatus former, PeerState state, IPEndPoint? endpoint = null)
    {
        PeerStatus next = new(state, endpoint, _runtime.Time);
        if (Interlocked.CompareExchange(ref _status, next, former) == former) former.OnReplaced();
        return next;
    }
}
