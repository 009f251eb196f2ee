using Tenure.Simulator.Clients;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>
/// One follower falls far behind. Around that moment the leaders of several elections resign or fail, and each standby must take
/// over in time. Simulated members do not end their watches when they lag, so the library has to notice it.
/// </summary>
internal sealed class StandbyTrial(LoadedCluster cluster, NodeMachine leader, RandomStream random)
{
    public const string Name = "standby";

    private const int Elections = 16;
    private const int Values = 64;
    private const int ValueBytes = 16 << 10;

    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AfterFailure = Lease + TimeSpan.FromSeconds(5);

    /// <summary>The standby's next renewal, the timeout of its read, and the requests of a takeover.</summary>
    private static readonly TimeSpan AfterResignation = (Lease / 3) + new EtcdOptions().AttemptTimeout + TimeSpan.FromSeconds(0.5);

    /// <summary>How long the follower's link needs for the values. A standby that waits for it misses its deadline.</summary>
    private static readonly TimeSpan LagTime = 2 * Lease;

    private readonly SimulatedWorld _world = cluster.World;
    private readonly NodeMachine _slow = random.Pick(cluster.Others(leader));

    public void Run()
    {
        cluster.RestBystanders();
        TimeSpan lagBegins = cluster.Now + Lease + (Lease / 2);
        for (int number = 0; number < Elections; number++) StartElection($"standby{number}", lagBegins);
        cluster.RunUntil(lagBegins);

        cluster.LimitDownlink(_slow, (int)(Values * ValueBytes / LagTime.TotalSeconds));
        _world.Observations.Publish(new LoadNoted(_slow.Id, "has a slow link"));
        Bytes value = Bytes.Utf8(new string('v', ValueBytes));
        cluster.Commit(Enumerable.Range(0, Values).Select(number => new PutCommand(Texts.Key($"{RefusedWrites.Prefix}{number}"), value)));
        cluster.RunUntil(lagBegins + LagTime);
        cluster.Demand(
            Name, $"member {_slow.Id} does not catch up", LagTime, () => _slow.Process!.Core.Applied == leader.Process!.Core.Applied);
    }

    private void StartElection(string election, TimeSpan lagBegins)
    {
        LoadCandidate first = new(_world, cluster.Transport, election, $"{election}a", Lease, _world.Machines);
        LoadCandidate standby = new(_world, cluster.Transport, election, $"{election}b", Lease, _world.Machines)
        {
            IsRefusedOnce = random.Chance(300),
        };
        // A read of the reserves' record would lead the standby away from the slow member before its renewal does.
        standby.Election.MayHaveReserves = false;
        Leadership? former = null, next = null;
        first.Tasks.Start(async () => former = await first.Election.CampaignAsync());
        cluster.Demand("progress", "a candidate does not win", Lease, () => former is not null);

        // The standbys renew at different moments. The worst one is just before the lag begins.
        _world.Scheduler.After(
            random.Between(TimeSpan.Zero, Lease / 3), () => standby.Tasks.Start(async () => next = await standby.Election.CampaignAsync()));
        bool resigns = random.Chance(500);
        TimeSpan end = lagBegins + random.Between(resigns ? TimeSpan.Zero : -Lease, Lease / 3);
        _world.Scheduler.At(end, () =>
        {
            if (resigns) first.Tasks.Start(async () => await former!.ResignAsync());
            else first.Tasks.End();
            TimeSpan since = resigns ? end : first.LastRenewal;
            DemandTakeover(election, resigns, since, () => next is not null);
        });
    }

    private void DemandTakeover(string election, bool hasResigned, TimeSpan since, Func<bool> hasWon)
    {
        string cause = hasResigned ? "a resignation" : "a failure";
        TimeSpan keyIsGone = hasResigned ? since : since + Lease;
        _world.Scheduler.At(keyIsGone + TimeSpan.FromSeconds(2), () =>
        {
            if (!hasWon()) _world.Observations.Publish(new SituationReached($"standby waits for its renewal after {cause}"));
        });

        TimeSpan limit = hasResigned ? AfterResignation : AfterFailure;
        _world.Scheduler.At(since + limit, () =>
        {
            if (hasWon()) return;
            _world.Observations.Report(new Violation(Name, $"nobody leads {election} {limit.TotalSeconds:0.0} s after {cause}"));
        });
    }
}
