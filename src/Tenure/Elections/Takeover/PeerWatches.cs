namespace Tenure.Takeover;

/// <summary>The watches of one process: one for each beacon, however many elections, jobs and seats need it.</summary>
internal sealed class PeerWatches(ElectionRuntime runtime)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<BeaconAddress, (PeerWatch Watch, int Users)> _watches = [];

    public static PeerWatches OfProcess { get; } = new(ElectionRuntime.Of(time: null));

    /// <summary>Waits for other processes use its clock, because a test may pause that of an election.</summary>
    public ElectionRuntime Runtime => runtime;

    /// <summary>The watch and its evidence last until each caller has called <see cref="Release"/>.</summary>
    public PeerWatch Acquire(BeaconAddress beacon)
    {
        lock (_gate)
        {
            (PeerWatch? watch, int users) = _watches.GetValueOrDefault(beacon);
            watch ??= new PeerWatch(beacon, runtime);
            _watches[beacon] = (watch, users + 1);
            return watch;
        }
    }

    public void Release(PeerWatch watch)
    {
        lock (_gate)
        {
            int users = _watches[watch.Beacon].Users - 1;
            _watches[watch.Beacon] = (watch, users);
            if (users > 0) return;
            _watches.Remove(watch.Beacon);
        }

        watch.Stop();
    }
}
