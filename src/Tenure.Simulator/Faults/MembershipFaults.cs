using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Faults;

/// <summary>
/// Operators that change the members while the cluster has other problems. They call the leader, and repeat their
/// request until they know the result, as with the real command.
/// </summary>
internal static class MembershipFaults
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    public static Action? Begin(Fault fault, NodeMachine victim)
    {
        switch (fault)
        {
            case MemberAddition addition when victim.IsSpare:
                byte[] context = MemberContext.Write([$"http://n{victim.Id}:2380"]);
                SendRequest(
                    victim.World,
                    addition.AsLearner ? new AddLearner(victim.Id, context) : new AddVoter(victim.Id, context),
                    () => Join(victim));
                return () => { };
            case LearnerPromotion when !victim.IsSpare:
                SendRequest(victim.World, new PromoteLearner(victim.Id), () => { });
                return () => { };
            case MemberRemoval when !victim.IsSpare && !victim.IsRemoved:
                SendRequest(victim.World, new RemoveMember(victim.Id), () => { });
                return () => { };
            default:
                return null;
        }
    }

    private static void SendRequest(SimulatedWorld world, ConfigurationChange change, Action done)
    {
        if (world.Leader?.Process is not { } leader)
        {
            RetryLater();
            return;
        }

        leader.Serve(new MembershipCall(change), reply =>
        {
            if (reply is MembershipReply or FailureReply { Failure: NodeFailure.MemberExists }) done();
            else if (reply is BrokenReply or FailureReply { Failure: NodeFailure.TimedOut }) RetryLater();
        });

        void RetryLater() => world.Scheduler.After(RetryDelay, () => SendRequest(world, change, done));
    }

    /// <summary>Starts the new member if the cluster lists it.</summary>
    private static void Join(NodeMachine spare)
    {
        if (spare.World.Configuration.Contains(spare.Id)) spare.Join();
    }
}
