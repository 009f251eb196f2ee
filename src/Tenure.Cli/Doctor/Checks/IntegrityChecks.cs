namespace Tenure.Cli.Doctor.Checks;

/// <summary>The findings about members whose data differs, or that do not get the leader's entries.</summary>
internal static class IntegrityChecks
{
    /// <summary>Describes the alarm CORRUPT.</summary>
    /// <param name="id">The member that the alarm names; zero if the leader could not determine which one differs.</param>
    public static Finding Corrupt(ClusterSnapshot seen, ulong id)
    {
        MemberSnapshot? member = id == 0 ? null : seen.Members.FirstOrDefault(each => each.View.Id == id);
        string who = member?.Name ?? (id == 0 ? "a member" : "a removed member");
        Finding finding = new(Severity.Broken, $"{who} has raised the alarm CORRUPT")
        {
            Subject = member?.Name,
            Rule = "all members have the same data",
            Reference = seen.Responding.Any(each => each.IsEtcd)
                ? "https://etcd.io/docs/latest/op-guide/data_corruption"
                : "docs/server/recovery.md#the-alarm-corrupt",
        };
        if (id == 0)
            return finding with
            {
                Advice =
                    "no majority has the same data: start the members that are down, and the next comparison names the one that differs",
            };
        if (member is null)
            return finding with { Advice = $"it is no longer a member, so disarm the alarm: {seen.Etcdctl("alarm disarm")}" };

        string add = $"add {AdviceCommands.Quote(member.Name)} --peer-urls {AdviceCommands.Quote(string.Join(',', member.View.PeerUrls))}";
        ClusterSnapshot others = seen.Responding.Any(each => each != member)
            ? seen with { Members = [.. seen.Members.Where(each => each != member)] }
            : seen;
        return finding with
        {
            Advice = "stop it and set its data directory aside, because it is the right one if the others have lost "
                + "their disks. Otherwise run "
                + $"{others.Member($"remove {id:x}")} and {others.Member(add)}, start it with an empty data directory "
                + "and `--initial-cluster-state existing`, "
                + $"and run {others.Etcdctl("alarm disarm")}; until then the cluster refuses writes",
        };
    }

    /// <summary>
    /// Finds members that are in contact with the leader, but lack committed entries, got none during the whole examination, and so
    /// failed their linearizable reads.
    /// </summary>
    public static IEnumerable<Finding> Stalled(ClusterSnapshot seen, MemberSnapshot leader)
    {
        MemberSnapshot[] stalled = [.. seen.Responding.Where(member => member is { Later: { Leader: not 0 } later, QuorumReads.Value: null }
            && member.Fault is null && later.RaftIndex == member.Status!.RaftIndex && later.RaftIndex < leader.Status!.RaftIndex)];
        MemberSnapshot? successor = seen.Responding.Except(stalled)
            .FirstOrDefault(member => member != leader && member is { View.IsVoter: true, Fault: null });
        foreach (MemberSnapshot member in stalled)
        {
            Finding finding = new(
                Severity.Broken,
                $"{member.Name} does not catch up: it stays at entry {member.Later!.RaftIndex}, and the leader has "
                + $"{leader.Status!.RaftIndex}")
            {
                Subject = member.Name,
                Rule = "every member gets the leader's entries. Its data directory may be an older copy, or its disk may have stalled",
            };
            string move = successor is null ? "restart the leader" : $"run {seen.Etcdctl($"move-leader {successor.View.Id:x}")}";
            yield return finding with
            {
                Advice = $"{move}, because a new leader sends it what it lacks. If that does not help, check that the network "
                    + "between them passes large packets (MTU), and only then replace the member",
            };
        }
    }
}
