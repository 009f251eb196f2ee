using Tenure.Server.Connections;
using Tenure.Store;

namespace Tenure.Server.Tests.Grpc;

/// <summary>The estimate for slow readers, against what the garbage collector really cannot free.</summary>
public sealed class OldRootTests
{
    private const int ValueBytes = 2000;
    private const int Keys = 50;

    private readonly StoreMachine _store = new();
    private readonly List<WeakReference> _values = [];

    [Theory]
    [InlineData(1, 1, 10, 0)]
    [InlineData(20, 1, 10, 0)]
    [InlineData(1, Keys, 100, 30)]
    [InlineData(3, Keys, 700, 500)]
    public void The_estimate_covers_what_is_kept_and_stops_growing(int readers, int rewrittenKeys, int putsInRound, int history)
    {
        List<StoreRoot> held = [];
        List<OldRoot> roots = [];
        List<long> estimates = [];
        Put(Keys, Keys);
        for (int round = 0; round < readers + 8; round++)
        {
            if (round < readers)
            {
                held.Add(_store.Root);
                roots.Add(new OldRoot(_store.Root, keepsLaterRoots: false));
            }

            Put(putsInRound, rewrittenKeys);
            _store.Apply(new CompactCommand(new Revision(_store.Root.Revision.Value - history)));
            _store.Sweep(int.MaxValue);
            estimates.Add(OldRoot.KeptBy(roots, _store.Root));
        }

        GC.Collect();
        long alive = _values.Count(value => value.IsAlive) * (long)ValueBytes;
        GC.KeepAlive(held);

        estimates[^1].ShouldBe(estimates[^2]);
        (estimates[^1] + _store.Root.Size).ShouldBeInRange(alive, 3 * alive);
    }

    private void Put(int times, int keys)
    {
        for (int i = 0; i < times; i++)
        {
            Bytes key = Bytes.Utf8($"{i % keys}");
            _store.Apply(new PutCommand(key, new Bytes(new byte[ValueBytes])));
            _values.Add(new WeakReference(_store.Root.Find(key)));
        }
    }
}
