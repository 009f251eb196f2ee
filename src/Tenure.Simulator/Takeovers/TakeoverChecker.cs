using Tenure.Records;
using Tenure.Simulator.Checkers;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Takeovers;

/// <summary>Checks who is evicted, how soon a crashed leader is followed, and how soon a living one steps down.</summary>
internal sealed class TakeoverChecker
{
    /// <summary>The longest poll interval that a candidate draws.</summary>
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Several slow turns of a process, and the drift of its clock.</summary>
    private static readonly TimeSpan ReactionTime = TimeSpan.FromMilliseconds(250);

    /// <summary>After a fault or a change of the leader: a request's timeout, the pause before its retry, and a poll.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(4);

    private readonly RecordWorld _world;
    private readonly Dictionary<string, TakeoverCandidate> _senders = [];

    /// <summary>The position of each token among all that the store has granted.</summary>
    private readonly Dictionary<long, int> _order = [];

    private FencingToken? _fence;
    private long _token;
    private TimeSpan _heldSince;

    /// <summary>The bounds on time apply from then on, if no further fault occurs.</summary>
    private TimeSpan _recoveredAt;
    private int _faults;

    public TakeoverChecker(RecordWorld world)
    {
        _world = world;
        world.Store.Lease.Changed += OnLeaseChanged;
        // A request can be six seconds late.
        if (world.Scenario.FaultPermille > 0) _recoveredAt = world.Scenario.Unrest + (Recovery * 3);
    }

    /// <summary>The process that the record names.</summary>
    public TakeoverCandidate? Holder { get; private set; }

    /// <summary>Called in the first line of a leader's work.</summary>
    public Action<TakeoverCandidate>? WorkBegan { get; set; }

    private TimeSpan Now => _world.Scheduler.Now;

    private TimeSpan RoundTrip => _world.Scenario.MaxLatency * 2;

    public void Sent(ReadOnlyMemory<byte> content, TakeoverCandidate sender) => _senders[SimulatedObject.VersionOf(content)] = sender;

    public void BeforeFault(string kind, TakeoverCandidate victim, TimeSpan duration)
    {
        _faults++;
        if (kind == "kill" && victim == Holder && victim.Beacon is { IsWatched: true } && Now > _heldSince + Recovery)
        {
            // The successor may have resigned by the time of the check.
            int leaderships = _order.Count;
            Expect(
                "slow-takeover",
                SimulatedBeacon.MaxLinger + (RoundTrip * 8),
                () => _order.Count > leaderships,
                $"nobody follows {victim.Name}");
        }

        // A firewall affects no request to the store.
        TimeSpan end = Now + (kind is "kill" or "reset" ? TimeSpan.Zero : duration) + Recovery;
        if (kind != "false evidence" && end > _recoveredAt) _recoveredAt = end;
    }

    /// <summary>The standbys may have to poll for the consent, and the former leader pauses for up to a second.</summary>
    public void KilledInFirstLine(TakeoverCandidate victim)
    {
        int leaderships = _order.Count;
        TimeSpan within = SimulatedBeacon.MaxLinger + MaxPollInterval + TimeSpan.FromSeconds(1) + (RoundTrip * 10);
        Expect("slow-takeover", within, () => _order.Count > leaderships, $"nobody follows {victim.Name} from its first line");
    }

    /// <summary>A write through a model of the fence. It must fail once a later leadership has written.</summary>
    public void Write(FencingToken token)
    {
        if (new FenceStatus(token.Scope, _fence).Refusal(token) is not null)
        {
            _world.Reach("fence refuses a write");
            return;
        }

        if (_fence is { } last && _order[token.Number] < _order[last.Number])
            _world.Report(FenceOrder.Name, $"{token} writes after its successor {last}");
        _fence = token;
    }

    private void OnLeaseChanged()
    {
        ElectionRecord record = _world.Store.Record!;
        TakeoverCandidate sender = _senders[_world.Store.Lease.Content!.Version];
        if (record.Holder is null && Holder is { } leader && leader != sender && record.Token == _token) OnEvicted(leader, sender);
        if (record.Holder is not null && _order.TryAdd(record.Token, _order.Count)) _heldSince = Now;
        (Holder, _token) = (record.Holder is null ? null : sender, record.Token);
    }

    private void OnEvicted(TakeoverCandidate leader, TakeoverCandidate standby)
    {
        _world.Narrate($"{standby.Name} evicts {leader.Name}");
        _world.Reach(leader.IsDead ? "crashed leader evicted" : "living leader evicted");
        if (leader.Beacon is null || !(leader.IsDead || leader.Beacon.HasMisled(standby)))
            _world.Report("false-eviction", $"{standby.Name} evicts {leader.Name} without evidence");
        if (leader.IsDead) return;

        // From now on, only the fence separates this leader from its successor.
        long token = _token;
        _world.Store.Deposed.Add(token);
        leader.Observe();
        TimeSpan notice = _world.Scenario is { Notifies: true, FaultPermille: 0 } ? TimeSpan.Zero : MaxPollInterval;
        Expect("loss-signal", notice + (RoundTrip * 3), () => leader.Token != token, $"the evicted {leader.Name} still works");
    }

    /// <summary>Demands the condition after the time, unless another fault may delay it.</summary>
    private void Expect(string checker, TimeSpan within, Func<bool> condition, string failure)
    {
        if (Now < _recoveredAt) return;
        int faults = _faults;
        _world.Scheduler.After(within + ReactionTime, () =>
        {
            if (faults != _faults) return;
            _world.Reach($"{checker} checked");
            if (!condition()) _world.Report(checker, $"{failure} after {(within + ReactionTime).TotalMilliseconds:0} ms");
        });
    }
}
