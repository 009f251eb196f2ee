using Tenure.Node;
using Tenure.Node.Loop;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator;

/// <summary>
/// Everything about a run that is decided before it begins: the cluster, its options, its network, and the faults.
/// </summary>
internal sealed record Scenario
{
    private const ulong ClusterId = 0x7E;

    /// <summary>Longer than a client's longest lease, including all allowances until it has ended.</summary>
    private static readonly TimeSpan LongCalm = TimeSpan.FromSeconds(7);

    public required ulong Seed { get; init; }

    public required NodeSettings Nodes { get; init; }

    public required NetworkOptions Network { get; init; }

    public required Workload Workload { get; init; }

    /// <summary>How long the phase with faults lasts.</summary>
    public required TimeSpan Unrest { get; init; }

    /// <summary>
    /// The minimum length of the calm phase after the faults. In some runs it is long enough to see leases end.
    /// </summary>
    public required TimeSpan Calm { get; init; }

    public required IReadOnlyList<Fault> Faults { get; init; }

    /// <summary>Whether connections may die silently, so that the members' keep-alives have to run.</summary>
    public bool HasKeepAlives { get; init; }

    /// <summary>Whether the run ends with an <see cref="OutageTrial"/>.</summary>
    public bool HasOutage { get; init; }

    /// <summary>The first member's options. Others differ only in their ids, and may have a fixed timeout.</summary>
    public RaftOptions Options => Nodes.RaftOptions(Nodes.Members[0].Id);

    /// <summary>The longest election timeout that a member can have.</summary>
    public TimeSpan LongestTimeout => Options.Tuning?.Max ?? Options.ElectionTimeoutMax;

    /// <summary>Whether a quorum that stays connected during a partition must keep a leader, with these options.</summary>
    public bool LeadsThroughPartitions => Options is { PreVote: true, CheckQuorum: true };

    public static Scenario Draw(ulong seed)
    {
        RandomStream random = RandomStream.Of(seed, "scenario");
        int size = DrawSize(random);
        Member[] members = NodeSettings.NumberedMembers(size);
        RaftOptions options = DrawOptions(random, members);
        TimeSpan unrest = random.Between(TimeSpan.FromSeconds(6), TimeSpan.FromSeconds(14));
        // Members join and leave only in some runs. Runs in which disks lose durable data must be others.
        int spares = random.Chance(300) ? 1 + random.Below(2) : 0;
        Workload workload = Workload.Draw(RandomStream.Of(seed, "workload"));
        IReadOnlyList<Fault> faults = new FaultPlan(RandomStream.Of(seed, "faults"), size, spares, workload, unrest).Draw();
        if (RandomStream.Of(seed, "leases").Chance(500) && faults.All(fault => LeavesClocksWithin(options.ClockDriftPerMillion, fault)))
            options = WithLeaseReads(options);
        return WithUrgentConnections(WithOutage(WithTuning(WithSilences(WithIntegrityChecks(WithEchoes(new Scenario
        {
            Seed = seed,
            Nodes = new NodeSettings
            {
                ClusterId = ClusterId,
                Members = members,
                RaftOptions = id => options with { Id = id },
                Spares = spares,
                HasUsers = workload.Users > 0,
                Snapshots = DrawSnapshots(random, hasLargeStore: HasLargeStore(seed)),
                MaxCost = HasLargeStore(seed) ? 1 : LongEntry.MinCost,
                SegmentBytes = 1 << (10 + random.Below(6)),
                MaxSync = random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(15)),
            },
            Network = DrawNetwork(random),
            Workload = workload,
            Unrest = unrest,
            Calm = workload.Leases > 0 && random.Chance(300) ? LongCalm : TimeSpan.Zero,
            Faults = faults,
        }))))));
    }

    /// <summary>
    /// In half of the runs, applying takes time until the faults end, and a batch applies only a few entries. Some long
    /// entries take seconds. This uses its own random numbers.
    /// </summary>
    public WorkTimes WorkOf(NodeId member)
    {
        if (!RandomStream.Of(Seed, "work").Chance(500)) return WorkTimes.None;
        RandomStream random = RandomStream.Of(Seed, $"work of {member}");
        TimeSpan entry = random.Between(TimeSpan.FromMicroseconds(50), TimeSpan.FromMilliseconds(6));
        return new WorkTimes(entry, entry * (1 + random.Below(3)))
        {
            LongEntry = () => random.Between(TimeSpan.Zero, random.Chance(30) ? TimeSpan.FromSeconds(3) : 4 * entry),
        };
    }

    /// <summary>In some runs the store stands for a large one: an entry with two keys is long, and snapshots wait for the log.</summary>
    private static bool HasLargeStore(ulong seed) => RandomStream.Of(seed, "large store").Chance(200);

    /// <summary>
    /// In most runs urgent frames have their own connections, and in half of these the other frames are often late. This
    /// uses its own random numbers.
    /// </summary>
    private static Scenario WithUrgentConnections(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "urgent connections");
        if (!random.Chance(700)) return scenario with { Network = scenario.Network with { HasUrgentConnections = false } };
        return scenario with { Network = scenario.Network with { BulkTailPermille = random.Chance(500) ? random.Below(300) : 0 } };
    }

    /// <summary>Some runs end with an outage, and in half of them disks stall before. This uses its own random numbers.</summary>
    private static Scenario WithOutage(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "outages");
        if (!random.Chance(150)) return scenario;
        bool stalls = random.Chance(500) && !scenario.Faults.Any(fault => fault is NetworkPartition { IsAlone: true });
        IEnumerable<Fault> more = stalls ? FaultPlan.Stalls(random, scenario.Nodes.Members.Count, scenario.Unrest) : [];
        return scenario with { HasOutage = true, Faults = [.. scenario.Faults, .. more] };
    }

    /// <summary>
    /// In some runs the election timeouts are automatic, in a third of them only at the members with odd ids. The ceiling is
    /// low, to keep the runs short. This uses its own random numbers, so that all other runs stay the same.
    /// </summary>
    private static Scenario WithTuning(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "tuning");
        if (!random.Chance(150)) return scenario;
        bool isMixed = random.Chance(333);
        TimeSpan heartbeat = TimeoutTuning.DefaultHeartbeatInterval;
        RaftOptions options = scenario.Options with { Tuning = new TimeoutTuning(heartbeat, 5 * heartbeat, TimeSpan.FromSeconds(1)) };
        return scenario with
        {
            Nodes = scenario.Nodes with
            {
                RaftOptions = id => options with { Id = id, Tuning = isMixed && id.Value % 2 == 0 ? null : options.Tuning },
            },
        };
    }

    /// <summary>
    /// In some runs members compare hashes and mark the ends of their logs, and in some of these, logs go back. This uses
    /// its own random numbers, so that all other runs stay the same.
    /// </summary>
    private static Scenario WithIntegrityChecks(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "integrity");
        if (!random.Chance(300)) return scenario;
        int size = scenario.Nodes.Members.Count;
        bool goesBack = random.Chance(600) && size >= 3 && scenario.Nodes.Spares == 0
            && !scenario.Faults.Any(fault => fault is DiskDamage or NetworkPartition { IsAlone: true });
        return scenario with
        {
            Nodes = scenario.Nodes with { ChecksIntegrity = true },
            Faults = goesBack ? [.. scenario.Faults, .. FaultPlan.Rollbacks(random, size, scenario.Unrest)] : scenario.Faults,
        };
    }

    /// <summary>
    /// In some runs, the leadership moves back and forth, and old messages arrive again when their sender or receiver
    /// leads for the second time. This uses its own random numbers, so that all other runs stay the same.
    /// </summary>
    private static Scenario WithEchoes(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "echoes");
        int size = scenario.Nodes.Members.Count;
        if (size < 3 || !random.Chance(100)
            || scenario.Faults.OfType<NetworkPartition>().Any(partition => partition.IsAlone)) return scenario;
        return scenario with
        {
            Network = scenario.Network with { IsOrdered = false, CutsHold = false, EchoPermille = 10 + random.Below(200) },
            Faults = [.. scenario.Faults, .. FaultPlan.Returns(random, size, scenario.Unrest)],
        };
    }

    /// <summary>In some runs, connections die silently. This also uses its own random numbers.</summary>
    private static Scenario WithSilences(Scenario scenario)
    {
        RandomStream random = RandomStream.Of(scenario.Seed, "silences");
        int size = scenario.Nodes.Members.Count;
        if (size < 2 || !scenario.Network.IsOrdered || !random.Chance(200)
            || scenario.Faults.OfType<NetworkPartition>().Any(partition => partition.IsAlone)) return scenario;
        return scenario with { HasKeepAlives = true, Faults = [.. scenario.Faults, .. FaultPlan.Silences(random, size, scenario.Unrest)] };
    }

    /// <summary>Usually one of the sizes that people use.</summary>
    private static int DrawSize(RandomStream random) => random.Below(100) switch
    {
        < 5 => 1,
        < 10 => 2,
        < 65 => 3,
        < 70 => 4,
        _ => 5,
    };

    private static RaftOptions DrawOptions(RandomStream random, Member[] members) => WithByteLimit(new()
    {
        Id = members[0].Id,
        PreVote = !random.Chance(150),
        CheckQuorum = !random.Chance(150),
        ActOnRefusedConnections = !random.Chance(200),
        MaxAppendBytes = random.Chance(300) ? 256 : 1 << 20,
        MaxInflightAppends = random.Chance(300) ? 2 : 256,
    });

    private static RaftOptions WithByteLimit(RaftOptions options) => options with { MaxInflightBytes = 4L * options.MaxAppendBytes };

    /// <summary>
    /// Options with which a leader serves reads by its own clock. Everything that excludes this is off, and everything
    /// that it needs is on.
    /// </summary>
    private static RaftOptions WithLeaseReads(RaftOptions options) =>
        options with { LeaseReads = true, CheckQuorum = true, ActOnRefusedConnections = false };

    /// <summary>
    /// Whether all clocks stay within the drift in the options. If not, nobody guarantees that such reads are
    /// linearizable.
    /// </summary>
    private static bool LeavesClocksWithin(int driftPerMillion, Fault fault) => fault switch
    {
        ClockJump or ClockStrobe => false,
        ClockDrift drift => Math.Abs(drift.Ppm) <= driftPerMillion,
        _ => true,
    };

    /// <summary>Usually after so few entries that a run has several snapshots. Sometimes the log's memory is the limit.</summary>
    private static SnapshotPolicy DrawSnapshots(RandomStream random, bool hasLargeStore)
    {
        if (!random.Chance(700)) return SnapshotPolicy.Default;
        ulong entries = (ulong)(5 + random.Below(60));
        if (hasLargeStore) return new SnapshotPolicy(entries, 2048) { SmallStoreBytes = 0 };
        return new SnapshotPolicy(entries, entries % 4 == 0 ? 4096 : 1 << 20);
    }

    private static NetworkOptions DrawNetwork(RandomStream random)
    {
        bool isOrdered = random.Chance(700);
        return new NetworkOptions
        {
            IsOrdered = isOrdered,
            MaxDelay = random.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(10)),
            TailPermille = random.Chance(500) ? random.Below(60) : 0,
            LossPermille = random.Chance(500) ? random.Below(isOrdered ? 20 : 100) : 0,
            DuplicatePermille = isOrdered || random.Chance(500) ? 0 : random.Below(300),
            CutsHold = isOrdered && random.Chance(500),
        };
    }
}
