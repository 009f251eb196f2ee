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
        LoadCandidate candidate = new(world, transport, name, name, HeldLease.TimeToLive, [member]);
        candidate.Tasks.Start(() => LeadAsync(candidate.Election));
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
