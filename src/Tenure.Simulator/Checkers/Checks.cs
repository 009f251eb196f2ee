using Tenure.Protocols.Leases;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers;

/// <summary>The checkers that are active in every run.</summary>
internal static class Checks
{
    /// <summary>How long a healthy cluster may need to notice that a lease has ended, and to delete it.</summary>
    private static readonly TimeSpan TimeToExpire = TimeSpan.FromSeconds(2);

    /// <param name="queueTime">How long the revocation of a lease may wait behind other entries.</param>
    public static IReadOnlyList<IChecker> All(NodeSettings nodes, TimeSpan queueTime = default) =>
    [
        new ConsensusChecker([.. nodes.Members.Select(member => member.Id)]),
        new StoreChecker(new LeaseRules(
            LeaseTerms.DefaultDriftPerMillion,
            nodes.RaftOptions(nodes.Members[0].Id).ElectionTimeoutMax,
            TimeToExpire + queueTime)),
        new HolderChecker(),
    ];
}
