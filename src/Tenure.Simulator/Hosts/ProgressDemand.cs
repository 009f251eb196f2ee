using Tenure.Raft;
using Tenure.Simulator.Faults;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// Checks that the cluster makes progress. After the faults there must be a leader within three election timeouts, or a
/// little later if votes are split or lost. Every member with a good disk must run, and serve writes and linearizable
/// reads. The same is true for a quorum that stays connected during a partition.
/// </summary>
internal sealed class ProgressDemand(SimulatedWorld world, Scenario scenario)
{
    private const string Name = "progress";

    /// <summary>A split vote is bad luck and costs one election timeout. This many in a row are no longer bad luck.</summary>
    private const int MaxSplitVotes = 3;

    /// <summary>
    /// All vote requests and responses of a quorum of three, including pre-votes. Nobody repeats them within an election.
    /// </summary>
    private const int MessagesOfAnElection = 8;

    /// <summary>Fewer than one run in a million may fail only because of bad luck.</summary>
    private const double Chance = 1e-6;

    private static readonly TimeSpan TimeToServe = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(20);

    /// <summary>Without pre-votes, candidates may disturb each other for a while.</summary>
    private readonly TimeSpan _timeToLead = (scenario.Options.PreVote ? 3 : 10) * scenario.LongestTimeout;

    /// <summary>Starts the checks now, and returns how long they take.</summary>
    public TimeSpan Begin()
    {
        if (!IsQuorumSound()) return TimeSpan.Zero;
        DemandLeader(_timeToLead, HighestTerm(), MaxSplitVotes);
        world.Scheduler.After(_timeToLead, () =>
        {
            Configuration configuration = world.Configuration;
            foreach (NodeMachine machine in world.Machines.Where(machine => configuration.IsLastingVoter(machine.Id) && MustRun(machine)))
                DemandService(machine, "after the faults");
            world.Scheduler.After(TimeToServe, DemandSettledMembership);
        });
        return _timeToLead + TimeToServe + TimeSpan.FromMilliseconds(100);
    }

    /// <summary>
    /// Schedules the checks for partitions that are the only fault, at members that a connected quorum can serve. If
    /// the network loses so many messages that all elections may fail during the partition, the checks would prove
    /// nothing.
    /// </summary>
    public void ScheduleForPartitions(IEnumerable<Fault> faults)
    {
        if (!scenario.LeadsThroughPartitions) return;
        int failures = MaxFailures();
        if (_timeToLead + (failures * scenario.LongestTimeout) > FaultPlan.LonelyLength) return;
        foreach (NetworkPartition partition in faults.OfType<NetworkPartition>().Where(partition => partition.IsAlone))
        {
            world.Scheduler.At(partition.At, () =>
            {
                DemandLeader(_timeToLead, HighestTerm(), failures);
                // A single request may be lost forever, and this check does not repeat it.
                if (scenario.Network.LossPermille > 0) return;
                NodeMachine served = Served(partition);
                world.Scheduler.After(_timeToLead, () => DemandService(served, $"behind {partition.Kind}"));
            });
        }
    }

    /// <summary>
    /// Returns a member that must be served. In a bridge this is the victim, because everybody can reach it. In all
    /// other shapes, the victim's neighbours have a quorum.
    /// </summary>
    private NodeMachine Served(NetworkPartition partition)
    {
        int victim = (partition.Victim.IsLeader ? world.Leader?.Number : null) ?? partition.Victim.Number;
        return world.Machines[partition.Shape == PartitionShape.Bridge ? victim : (victim + 1) % scenario.Nodes.Members.Count];
    }

    /// <summary>
    /// Whether there are enough voters with good disks. If one of them does not run, the check itself must find the
    /// reason.
    /// </summary>
    private bool IsQuorumSound()
    {
        Configuration configuration = world.Configuration;
        // If no member runs, nobody knows the configuration.
        if (configuration.Members.Length == 0) return world.Machines.All(machine => !machine.IsDiskDamaged);
        var sound = default(VoterSet);
        for (int member = 0; member < configuration.Members.Length; member++)
            if (MustRun(world.MachineOf(configuration.Members[member].Id))) sound = sound.With(member);
        return configuration.IsQuorum(sound);
    }

    /// <summary>A member with a damaged disk need not run. But if it runs, it must respond.</summary>
    private static bool MustRun(NodeMachine machine) => machine.IsRunning || !machine.IsDiskDamaged;

    /// <summary>How many elections in a row may fail because of split votes or lost messages.</summary>
    private int MaxFailures()
    {
        if (scenario.Network.LossPermille == 0) return MaxSplitVotes;
        double lost = 1 - Math.Pow(1 - (scenario.Network.LossPermille / 1000.0), MessagesOfAnElection);
        return Math.Max(MaxSplitVotes, (int)Math.Ceiling(Math.Log(Chance) / Math.Log(lost)));
    }

    /// <param name="timeout">How long it may take from now on.</param>
    /// <param name="before">The highest term now. If it has risen and nobody leads, a vote was split.</param>
    /// <param name="failuresLeft">How many more elections may fail because of bad luck.</param>
    private void DemandLeader(TimeSpan timeout, Term before, int failuresLeft) => world.Scheduler.After(timeout, () =>
    {
        if (world.Machines.Any(Leads)) return;
        Term now = HighestTerm();
        // A lost pre-vote does not raise the term.
        bool isChance = now > before || world.Peers.Options.LossPermille > 0;
        if (isChance && failuresLeft > 0) DemandLeader(scenario.LongestTimeout, now, failuresLeft - 1);
        else world.Observations.Report(
            new Violation(Name, $"no leader after {_timeToLead.TotalMilliseconds:0} ms, nor after elections that failed by chance"));
    });

    private Term HighestTerm() => world.Machines
        .Where(machine => machine.Process is not null)
        .Select(machine => machine.Process!.Core.Term)
        .DefaultIfEmpty(Term.Zero)
        .Max();

    private void DemandSettledMembership()
    {
        if (world.Configuration.IsJoint)
            world.Observations.Report(new Violation(Name, "the configuration is still joint after the faults"));
    }

    private static bool Leads(NodeMachine machine) => machine.Process is { Core.Role: Role.Leader };

    private void DemandService(NodeMachine machine, string when)
    {
        if (machine.Process is not { } process)
        {
            world.Observations.Report(new Violation(Name, $"member {machine.Id} does not run {when}"));
            return;
        }

        Demand(process, "a write", new ProposeCall(new PutCommand(Bytes.Utf8("progress"), Bytes.Utf8($"{machine.Id}"))));
        Demand(process, "a read", new ReadCall(new RangeQuery(KeyRange.Single(Bytes.Utf8("progress"))), IsLinearizable: true));

        void Demand(NodeProcess served, string what, NodeCall call)
        {
            bool isServed = false;
            bool isLate = false;
            SendRequest();
            world.Scheduler.After(TimeToServe, () =>
            {
                isLate = true;
                if (!isServed)
                    world.Observations.Report(
                        new Violation(Name, $"member {machine.Id} did not serve {what} within {TimeToServe.TotalSeconds} s {when}"));
            });

            // Repeat the request, as any client does, if nobody can know its result. Its entry may be inside a
            // snapshot.
            void SendRequest() => served.Serve(call, reply =>
            {
                isServed |= reply is CommandReply;
                if (!isServed && !isLate) world.Scheduler.After(RetryPause, SendRequest);
            });
        }
    }
}
