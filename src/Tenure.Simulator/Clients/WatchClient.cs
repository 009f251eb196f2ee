using Tenure.Node.Watches;
using Tenure.Simulator.Histories;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Clients;

/// <summary>
/// Watches the keys with a prefix. If a connection breaks or nothing arrives any more, it continues where it was.
/// Sometimes it requests its progress, or starts again, even with changes that it has already seen.
/// </summary>
internal sealed class WatchClient(SimulatedWorld world, ClientTransport transport, string name, string prefix, RandomStream random)
    : ISimulatedClient
{
    private WatchCall? _call;
    private NodeMachine _member = random.Pick(world.Machines);
    private string _watch = "";
    private long _next;
    private int _watches;
    private TimeSpan _lastReceived;
    private bool _isEstablished;
    private bool _rests;

    public string Name => name;

    /// <summary>It requests its progress so often that it should always get a message soon.</summary>
    public TimeSpan? WaitingSince => _lastReceived;

    public void Start()
    {
        Open();
        Tend();
    }

    public void Rest() => _rests = true;

    private void Open()
    {
        // Behave like a client that has lost its position. All missed changes arrive at once, or are already forgotten.
        if (_next > 1 && random.Chance(250)) _next = 1 + random.Below((int)_next);
        _member = random.Pick(world.Endpoints);
        _lastReceived = world.Scheduler.Now;
        _isEstablished = false;
        WatchCall call = new(new WatchRequest(0, KeyRange.Prefix(Bytes.Utf8(prefix)), new Revision(_next)) { WantsProgress = true });
        _call = call;
        string watch = $"{name}.{++_watches}";
        transport.Call(_member, call, reply =>
        {
            if (ReferenceEquals(_call, call)) Receive(watch, reply);
        });
    }

    private void Receive(string watch, NodeReply reply)
    {
        _lastReceived = world.Scheduler.Now;
        switch (reply)
        {
            case WatchReply { Response: WatchCreated created }:
                if (_next == 0) _next = created.At.Value + 1;
                (_watch, _isEstablished) = (watch, true);
                Publish(new WatchBegan(watch, prefix, _next));
                break;
            case WatchReply { Response: WatchChanges changes }:
                Publish(new WatchSent(watch, [.. changes.Events.Select(Change)]));
                _next = changes.Through.Value + 1;
                break;
            case WatchReply { Response: WatchProgress progress }:
                Publish(new WatchProgressed(watch, progress.At.Value));
                _next = Math.Max(_next, progress.At.Value + 1);
                break;
            case WatchReply { Response: WatchCompacted compacted }:
                Publish(new WatchCompactedAt(watch, compacted.CompactRevision.Value));
                _next = 0;
                Reopen();
                break;
            default:
                Reopen();
                break;
        }
    }

    /// <summary>Checks the watch from time to time.</summary>
    private void Tend() => world.Scheduler.After(random.Between(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(900)), () =>
    {
        if (world.Scheduler.Now - _lastReceived > TimeSpan.FromSeconds(2) || (!_rests && random.Chance(30))) Reopen();
        else if (_call is not null && _isEstablished) transport.Call(_member, new ProgressCall(_call), _ => { });
        Tend();
    });

    private void Reopen()
    {
        if (_call is not null) transport.Cancel(_member, _call);
        if (_isEstablished) Publish(new WatchEnded(_watch));
        _call = null;
        _isEstablished = false;
        world.Scheduler.After(random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(100)), () =>
        {
            if (_call is null) Open();
        });
    }

    private static KeyChange Change(WatchEvent happened) => new(
        happened.Change.ModRevision.Value,
        happened.Change.Key.ToString(),
        happened.Change.IsTombstone ? null : happened.Change.Value.ToString());

    private void Publish(Observation observation) => world.Observations.Publish(observation);
}
