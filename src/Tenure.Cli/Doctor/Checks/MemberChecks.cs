using Tenure.Cli.Output;
using Tenure.Node;

namespace Tenure.Cli.Doctor.Checks;

internal static class MemberChecks
{
    /// <summary>How many entries of the log a member may be behind.</summary>
    public const long ToleratedLag = 1000;

    /// <summary>Every member responds.</summary>
    public static IEnumerable<Finding> Silent(ClusterSnapshot seen)
    {
        int spare = seen.SpareVoters;
        foreach (MemberSnapshot member in seen.Members.Where(member => !member.View.IsReachable))
        {
            bool isLastStraw = member.View.IsVoter && spare <= 0;
            Finding finding = new(
                isLastStraw ? Severity.Broken : Severity.Danger,
                $"{member.Name} does not respond: {member.View.Response.Problem}")
            {
                Subject = member.Name,
                Rule = seen.HasLostMajority ? "every member responds; the cluster has lost its majority"
                    : spare == 0 ? "every member responds; if one more voter fails, the cluster stops"
                    : "every member responds",
            };
            string urls = string.Join(',', member.View.PeerUrls);
            string add = $"add {AdviceCommands.Quote(member.View.Name.Length > 0 ? member.Name : "NAME")} --peer-urls "
                + $"{AdviceCommands.Quote(urls)}";
            yield return member.View.Id == 0
                ? finding with { Rule = "every endpoint belongs to a member of the cluster", Advice = "correct the endpoint" }
                : seen.HasLostMajority ? finding with
                {
                    Advice = "start it again; it cannot be replaced without a majority, so if it is lost, see the check leader",
                }
                : !member.View.HasJoined ? finding with
                {
                    Advice = $"it has never joined: start it, or read in its log why it cannot. If its peer URL {urls} is mistyped, run "
                        + $"{seen.Member($"update {member.View.Id:x} --peer-urls URL")}, and start it with "
                        + "`--initial-cluster-state existing`",
                }
                : spare < 0 ? finding with { Advice = "start it again; if it runs, check the network between it and this machine" }
                : finding with
                {
                    Advice =
                        $"start it again; if its data is lost, run {seen.Member($"remove {member.View.Id:x}")} and {seen.Member(add)}, "
                            + "and start it with an empty data directory and `--initial-cluster-state existing`",
                };
        }

        if (seen.Responding.Count() == seen.Members.Count)
            yield return Finding.Ok($"{Figures.Count(seen.Members.Count, "member")} responded");
    }

    /// <summary>No member reports that it cannot write.</summary>
    public static IEnumerable<Finding> Condition(ClusterSnapshot seen)
    {
        if (seen.Responding.All(member => member.WriteProblem is null)) yield return Finding.Ok("no member reports a fault");
        foreach (MemberSnapshot member in seen.Responding)
        {
            if (member.WriteProblem is not { } fault) continue;
            Finding finding = new(Severity.Broken, $"{member.Name} {fault.Predicate}")
            {
                Subject = member.Name,
                Rule = "every member can write to its disk; this one does not count for the majority",
            };
            yield return fault.Condition switch
            {
                MemberCondition.DiskFull => finding with
                {
                    Advice = "enlarge the volume, or delete files outside the data directory; the member then continues by itself",
                    Reference = "docs/server/recovery.md#a-disk-is-full",
                },
                MemberCondition.DiskStalled => finding with
                {
                    Advice = "check the volume and the kernel's log; the member continues when the disk does. Otherwise replace it",
                    Reference = "docs/server/recovery.md#a-disk-stalls",
                },
                MemberCondition.NoCommit => finding with
                {
                    Rule = "a majority stores the leader's entries; until then no write succeeds, and no lease expires",
                    Advice = "repair the members that report a fault",
                    Reference = "docs/server/recovery.md#a-disk-stalls",
                },
                MemberCondition.CannotForward => finding with
                {
                    Rule = "a follower passes its clients' writes to the leader; this one is not ready until it can",
                    Advice = "check the network between the two: see the check links, and the log of this member",
                    Reference = LinkChecks.Reference,
                },
                _ => finding with { Advice = "read the reason in its log" },
            };
        }
    }

    /// <summary>The number of voters is odd, and at least three.</summary>
    public static IEnumerable<Finding> Voters(ClusterSnapshot seen)
    {
        int voters = seen.Voters.Count();
        const string Rule = "3 voters can lose one of them, 5 can lose two; an even number can lose no more than the odd number below it";
        Finding finding = voters switch
        {
            0 => Finding.Unknown("no member could list them"),
            1 => new Finding(Severity.Danger, "there is 1 voter, so the cluster stops when that one stops") { Rule = Rule },
            2 => new Finding(Severity.Danger, "there are 2 voters, so the cluster stops when either of them stops") { Rule = Rule },
            _ when voters % 2 == 0 => new Finding(Severity.Note, $"there are {voters} voters") { Rule = Rule },
            _ => Finding.Ok($"{voters}"),
        };
        // A learner does not count for the majority, so a new member that fails to start cannot stop the cluster.
        yield return finding.Rule is null || seen.SpareVoters < 0 ? finding : finding with
        {
            Advice = $"add {(voters == 1 ? "two members, one after the other" : "a member")}: "
                + $"run {seen.Member("add NAME --learner --peer-urls URL")}, "
                + $"start it with the flags that this prints, and run {seen.Member("promote NAME")}",
        };
    }

    /// <summary>Learners become voters.</summary>
    public static IEnumerable<Finding> Learners(ClusterSnapshot seen)
    {
        MemberSnapshot[] learners = [.. seen.Members.Where(member => member.View is { IsVoter: false, Id: not 0 })];
        if (learners.Length == 0 || !seen.Voters.Any()) yield return Finding.Ok("none");
        else
        {
            foreach (MemberSnapshot learner in learners)
            {
                Finding finding = new(Severity.Danger, $"{learner.Name} is a learner: it has no vote")
                {
                    Subject = learner.Name,
                    Rule = "a new member becomes a voter when it has caught up; until then it does not help when another member fails",
                };
                yield return seen.SpareVoters < 0
                    ? finding
                    : finding with { Advice = $"when it has caught up, run {seen.Member($"promote {learner.View.Id:x}")}" };
            }
        }
    }

    /// <summary>Every member soon applies what the leader has committed.</summary>
    public static IEnumerable<Finding> Lag(ClusterSnapshot seen)
    {
        if (seen.Leader?.Status is not { } leader)
        {
            yield return Finding.Unknown("nobody leads");
            yield break;
        }

        if (LinkChecks.Dropping(seen).Any(link => link.From == seen.Leader))
        {
            // The advice below would have a sound member replaced.
            yield return Finding.Unknown("a link of the leader drops large packets");
            yield break;
        }

        Finding[] stalled = [.. IntegrityChecks.Stalled(seen, seen.Leader)];
        foreach (Finding finding in stalled) yield return finding;

        // We compare the member's last status with the leader's first one. So the entries had time to arrive.
        (MemberSnapshot Member, long Entries)[] behind =
            [.. seen.Responding.Where(member => member.Later is not null && member.Fault is null)
                .Select(member => (member, (long)leader.RaftIndex - (long)member.Later!.RaftAppliedIndex))];
        foreach ((MemberSnapshot member, long entries) in behind.Where(each => each.Entries > ToleratedLag))
        {
            yield return new Finding(Severity.Danger, $"{member.Name} is {entries} entries of the log behind the leader")
            {
                Subject = member.Name,
                Rule = $"at most {ToleratedLag}. A member that lags returns stale values, and cannot take over soon",
                Advice = "check its disk and CPU, and the network to it",
            };
        }

        if (stalled.Length == 0 && behind.All(each => each.Entries <= ToleratedLag))
            yield return Finding.Ok(
                $"no {(seen.Responding.Any(member => member.Fault is not null) ? "other " : "")}member is behind the leader");
    }
}
