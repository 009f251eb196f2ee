using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Simulator.Deployments;

/// <summary>Judges each change of the members by what really runs at the moment at which a leader begins it.</summary>
internal sealed class ChangeChecker(Site site)
{
    /// <summary>A leader need not know of a failure sooner than this.</summary>
    private static readonly TimeSpan FailureNoticed = TimeSpan.FromSeconds(1);

    /// <summary>A leader need not know a replica's list sooner than this, because its last call may have to time out.</summary>
    private static readonly TimeSpan ListNoticed = Replica.PollTimeout + TimeSpan.FromSeconds(1);

    public static bool HasMajority(Configuration configuration, Func<NodeId, bool> counts)
    {
        ClusterMember[] members = configuration.Members.ToArray();
        return IsMajority([.. members.Where(member => member.VotesInOld)]) && IsMajority([.. members.Where(member => member.VotesInNew)]);

        bool IsMajority(ClusterMember[] voters) => 2 * voters.Count(voter => counts(voter.Id)) > voters.Length;
    }

    public void Check(Replica leader, Configuration before, Configuration next)
    {
        if (before.IsJoint) return;
        NodeId id = before.Members.ToArray().Concat(next.Members.ToArray()).Select(member => member.Id).FirstOrDefault(
            member => before.Contains(member) != next.Contains(member) || before.IsLastingVoter(member) != next.IsLastingVoter(member));
        string kind = KindOf(id, before, next);
        string change = $"{kind} of {site.Clusters.NameOf(id)} by {leader}";
        site.Count(kind, site.Clusters.Describe(next));
        if (id == leader.Id) site.Count($"{kind} of the leader");
        int voters = next.Members.ToArray().Count(member => !member.IsLearner);
        if (kind == "demotion" && !leader.IsStopping && voters < leader.List.Count)
            site.Report("live-majority", $"there are fewer voters than the list has after the {change}");
        if (!leader.HasRunFor(FailureNoticed)) return;

        if (HasMajority(before, member => IsLive(leader, member)) && !HasMajority(next, member => IsLive(leader, member)))
            site.Report("live-majority", $"no live majority is left after the {change}");

        Replica[] known = [.. site.Replicas.Where(replica => replica is { Member.IsPublished: true, Presence: not Presence.Leaving }
            && before.Contains(replica.Id) && site.HaveContact(leader, replica, ListNoticed)
            && site.Now >= replica.Machine.HasLogSince + ListNoticed)];
        bool[] isListed = [.. known.Select(replica => replica.List.ContainsKey(site.Clusters.NameOf(id)))];
        if (kind == "demotion" && (isListed.Contains(true) || known.Any(replica => replica.List.Except(known[0].List).Any())))
            site.Report("common-list", $"the lists differ at the {change}");
        if (kind == "promotion" && isListed.Contains(false)) site.Report("common-list", $"a list lacks the member at the {change}");
        if (kind.StartsWith("removal", StringComparison.Ordinal) && known.Any(replica => replica.Id == id))
            site.Report("live-member", $"the member runs at the {change}");
    }

    private static string KindOf(NodeId id, Configuration before, Configuration next) => id switch
    {
        { Value: 0 } => "move",
        _ when !before.Contains(id) => "addition",
        _ when !next.Contains(id) => "removal of a learner",
        _ when !before.IsVoter(id) => "promotion",
        _ => next.IsJoint ? "removal of a voter" : "demotion",
    };

    /// <summary>A member that has only just failed counts as live.</summary>
    private bool IsLive(Replica leader, NodeId id)
    {
        if (site.Machines.FirstOrDefault(machine => machine.Name == site.Clusters.NameOf(id)) is not { } machine) return false;
        if (site.Now < machine.StoppedAt + FailureNoticed) return true;
        return machine.Replica is { } replica && replica.Id == id && !replica.IsPausedFor(FailureNoticed)
            && !site.AreSeparated(leader.Machine, machine, FailureNoticed);
    }
}
