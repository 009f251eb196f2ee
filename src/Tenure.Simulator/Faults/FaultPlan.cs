using Tenure.Simulator.Clients;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Faults;

/// <summary>
/// Chooses a random schedule of faults. A run has only a few kinds of faults, but many of each. This is swarm testing
/// (Groce et al., "Swarm testing", ISSTA 2012). It reaches states that an even mixture never reaches.
/// </summary>
internal sealed class FaultPlan(RandomStream random, int machines, int spares, Workload workload, TimeSpan end)
{
    private static readonly TimeSpan QuietBefore = TimeSpan.FromSeconds(2);

    /// <summary>How long a partition lasts if it is the only fault.</summary>
    public static readonly TimeSpan LonelyLength = TimeSpan.FromSeconds(4);


    /// <summary>The shapes that leave a connected quorum, whoever the victim is.</summary>
    private static readonly PartitionShape[] WithQuorum =
        [PartitionShape.Bridge, PartitionShape.Bridge, PartitionShape.Isolate, PartitionShape.OneWayIn, PartitionShape.OneWayOut];

    /// <summary>The shortest time before the first fault. Usually a leader is elected in this time.</summary>
    private static readonly TimeSpan Prelude = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Whether clocks leave the limit that leases rely on. After that, nothing that depends on time is guaranteed. So
    /// in most runs the clocks stay within the limit.
    /// </summary>
    private readonly bool _clocksGoWild = random.Chance(250);

    private readonly List<Func<TimeSpan, Fault>> _kinds = [];

    public IReadOnlyList<Fault> Draw()
    {
        if (machines >= 3 && random.Chance(60)) return [LonelyPartition()];

        Choose();
        TimeSpan pause = random.Between(TimeSpan.FromMilliseconds(150), TimeSpan.FromMilliseconds(2500));
        List<Fault> faults = [];
        for (TimeSpan at = Prelude + random.Between(TimeSpan.Zero, pause); at < end; at += random.Between(TimeSpan.Zero, 2 * pause))
            faults.Add(random.Pick(_kinds)(at));
        if (workload.Candidates > 0) AddCandidates(faults);
        return faults;
    }

    /// <summary>Chooses faults in which leaders lose the leadership and get it back soon, again and again.</summary>
    public static IEnumerable<Fault> Returns(RandomStream random, int machines, TimeSpan end)
    {
        for (TimeSpan at = Prelude; at < end; at += random.Between(TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(1500)))
            yield return new TransferAndReturn(
                at,
                random.Between(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(400)),
                new Victim(false, random.Below(machines)));
    }

    /// <summary>
    /// Chooses logs that go back, one after another. The last may end with the faults, so that no election repairs it.
    /// </summary>
    public static IEnumerable<Fault> Rollbacks(RandomStream random, int machines, TimeSpan end)
    {
        for (TimeSpan at = Prelude; at < end; at += random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)))
        {
            TimeSpan length = random.Between(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));
            yield return new LogRollback(at, length, new Victim(random.Chance(200), random.Below(machines)));
            at += length;
        }
    }

    /// <summary>Chooses faults in which connections die without a sign, one by one or all at once.</summary>
    public static IEnumerable<Fault> Silences(RandomStream random, int machines, TimeSpan end)
    {
        for (TimeSpan at = Prelude; (at += random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3))) < end;)
        {
            yield return random.Chance(200)
                ? new FirewallReset(at)
                : new SilentConnection(
                    at,
                    new Victim(random.Chance(500), random.Below(machines)),
                    random.Below(machines),
                    (SilentLoss)(1 + random.Below(3)));
        }
    }

    /// <summary>Chooses disks that stall, some for longer than their deadlines. Several may stall at once.</summary>
    public static IEnumerable<Fault> Stalls(RandomStream random, int machines, TimeSpan end)
    {
        for (TimeSpan at = Prelude; (at += random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(7))) < end;)
        {
            TimeSpan length = random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(7));
            yield return new StalledDisk(at, length, new Victim(random.Chance(600), random.Below(machines)), random.Chance(150));
        }
    }

    /// <summary>Adds the candidates' faults. They are independent of the members' faults.</summary>
    private void AddCandidates(List<Fault> faults)
    {
        Func<TimeSpan, Fault>[] kinds = [.. CandidateKinds().Where(_ => random.Chance(400))];
        if (kinds.Length == 0) return;
        TimeSpan pause = random.Between(TimeSpan.FromMilliseconds(300), TimeSpan.FromMilliseconds(2500));
        for (TimeSpan at = Prelude + random.Between(TimeSpan.Zero, pause); at < end; at += random.Between(TimeSpan.Zero, 2 * pause))
            faults.Add(random.Pick(kinds)(at));
    }

    /// <summary>Chooses a single partition. A connected quorum must have a leader as long as it lasts.</summary>
    private NetworkPartition LonelyPartition()
    {
        PartitionShape shape = random.Pick(WithQuorum);
        return new(QuietBefore, LonelyLength, new Victim(random.Chance(700), random.Below(machines)), shape, IsAlone: true);
    }

    /// <summary>Chooses the kinds of faults. Each has a probability of one half, and there is at least one.</summary>
    private void Choose()
    {
        List<Func<TimeSpan, Fault>> all = [.. Kinds()];
        foreach (Func<TimeSpan, Fault> kind in all)
            if (random.Chance(350)) _kinds.Add(kind);
        if (_kinds.Count == 0) _kinds.Add(random.Pick(all));
    }

    private IEnumerable<Func<TimeSpan, Fault>> Kinds()
    {
        yield return at => new Pause(at, Length(10, 2500), AnyVictim());
        yield return at => new Kill(at, Length(1, 2000), AnyVictim());
        yield return at => new PowerLoss(at, Length(1, 2000), AnyVictim());
        yield return at => new Blackout(at, Length(1, 1000));
        if (machines > 1)
        {
            foreach (PartitionShape shape in Enum.GetValues<PartitionShape>())
                yield return at => new NetworkPartition(at, Length(100, 6000), AnyVictim(), shape);
            yield return at => new BrokenConnection(at, AnyVictim(), random.Below(machines));
            yield return at => new FalseRefusal(at, Length(1, 1000), AnyVictim());
            yield return at => new Transfer(at, new Victim(false, random.Below(machines)));
        }

        yield return at => new ClientCut(at, Length(100, 3000), random.Below(workload.Clients));
        yield return at => new ClockDrift(at, Length(500, 5000), AnyVictim(), random.Below(20_000) - 10_000);
        if (_clocksGoWild)
        {
            yield return at => new ClockJump(at, AnyVictim(), Length(1, 3000));
            yield return at => new ClockStrobe(at, Length(500, 3000), AnyVictim(), Length(20, 400));
            yield return at => new ClockDrift(at, Length(500, 5000), AnyVictim(), random.Below(1_500_000) - 700_000);
        }

        yield return at => new SlowDisk(at, Length(100, 3000), AnyVictim(), 2 + random.Below(100));
        yield return at => new SyncError(at, AnyVictim());
        yield return at => new FullDisk(at, Length(50, 1500), AnyVictim());
        yield return at => new Compaction(at, new Victim(false, random.Below(machines)));
        if (spares > 0)
        {
            yield return at => new MemberAddition(at, AnySpare(), random.Chance(500));
            yield return at => new MemberAddition(at, AnySpare(), random.Chance(500));
            yield return at => new LearnerPromotion(at, AnySpare());
            yield return at => new MemberRemoval(at, new Victim(random.Chance(300), random.Below(machines + spares)));
        }

        // Only so many disks are damaged that the cluster can tolerate the loss: the last machines, fewer than half of
        // them, and none if members are added or removed.
        if (machines >= 3 && spares == 0)
            yield return at =>
                new DiskDamage(at, Length(1, 1000), new Victim(false, machines - 1 - random.Below((machines - 1) / 2)), random.Chance(300));
    }

    private IEnumerable<Func<TimeSpan, Fault>> CandidateKinds()
    {
        yield return at => new CandidatePause(at, Length(10, 6000), AnyCandidate());
        yield return at => new CandidateKill(at, Length(1, 3000), AnyCandidate());
        yield return at => new CandidateClockJump(at, AnyCandidate(), Length(10, 3000), IsWall: false);
        yield return at => new CandidateClockJump(at, AnyCandidate(), Length(10, 3000) * (random.Chance(500) ? 1 : -1), IsWall: true);
        if (_clocksGoWild)
            yield return at => new CandidateClockDrift(at, Length(1000, 6000), AnyCandidate(), random.Below(1_000_000) - 900_000);
        yield return at => new CandidateCut(at, Length(1000, 6000), AnyCandidate(), TimeSpan.Zero);
        yield return at => new CandidateCut(at, Length(1500, 6000), AnyCandidate(), DeafFor: Length(100, 600));
    }

    private int AnyCandidate() => random.Below(workload.Candidates);

    private Victim AnySpare() => new(false, machines + random.Below(spares));

    private Victim AnyVictim() => new(random.Chance(500), random.Below(machines));

    private TimeSpan Length(int minMilliseconds, int maxMilliseconds)
    {
        // Most faults are short. Each doubling of the length has the same probability.
        double span = Math.Log2((double)maxMilliseconds / minMilliseconds);
        double exponent = random.Below(1001) / 1000.0 * span;
        return TimeSpan.FromMilliseconds(Math.Round(minMilliseconds * Math.Pow(2, exponent), 3));
    }
}
