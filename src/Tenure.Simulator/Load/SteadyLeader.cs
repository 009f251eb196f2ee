using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Protocols;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Load;

/// <summary>A candidate of the library that knows only one member. It wins an election of its own, and must keep leading.</summary>
internal sealed class SteadyLeader(SimulatedWorld world, ClientTransport transport, Availability availability, NodeMachine member)
{
    public bool HasWon { get; private set; }

    public void Start()
    {
        string name = $"s{member.Id}";
        RandomStream random = RandomStream.Of(world.Seed, $"candidate {name}");
        ProcessTasks tasks = new(world.Scheduler, random);
        SimulatedTime time = new(world.Scheduler, new ProcessClock(new MonotonicTime(0)), tasks);
        CandidateRuntime runtime = new(time, tasks, new Random((int)random.Next()));
        EtcdClient client = new([new SimulatedChannel(transport, member)], new EtcdOptions().AttemptTimeout, runtime, NullLogger.Instance);
        LeaderElectionOptions options = new() { CandidateId = name, LeaseDuration = HeldLease.TimeToLive };
        LeaderElection election = new EtcdCluster(client, runtime, NullLogger.Instance).CreateElection(name, options);
        tasks.Start(() => LeadAsync(election));
    }

    private async Task LeadAsync(LeaderElection election)
    {
        Leadership leadership = await election.CampaignAsync();
        HasWon = true;
        leadership.Lost.Register(() =>
        {
            if (!availability.MustServe(member.Id, since: world.Scheduler.Now - HeldLease.TimeToLive)) return;
            world.Observations.Report(
                new Violation(HeldLease.Survival, $"the candidate at member {member.Id} has lost its leadership: {leadership.LossReason}"));
        });
    }
}
