using Tenure.Cli.Output;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor.Checks;

internal static class LeaderChecks
{
    /// <summary>A cluster that elects its leader again this often is not stable.</summary>
    public const int ToleratedChanges = 3;

    /// <summary>Exactly one member leads, and all others know it.</summary>
    public static IEnumerable<Finding> Leader(ClusterSnapshot seen)
    {
        MemberSnapshot[] before = Leading(seen, member => member.Status), now = Leading(seen, Latest);
        ulong term = now.Select(member => Latest(member)!.RaftTerm).DefaultIfEmpty().Max();
        ulong followed = seen.Responding.Select(member => Latest(member)!.Leader).FirstOrDefault(leader => leader != 0);
        if (now.Length == 0 && !seen.HasLostMajority && followed != 0
            && seen.Members.FirstOrDefault(member => member.View.Id == followed) is { } hidden)
        {
            yield return new Finding(Severity.Danger, $"{hidden.Name} leads, but does not respond")
            {
                Subject = hidden.Name,
                Rule = "clients can reach the leader. Either it has just failed, or the network between it and this machine is broken",
                Advice = "run the command again in a few seconds",
            };
            yield break;
        }

        if (now.Length == 0 || seen.HasLostMajority)
        {
            yield return NobodyLeads(seen);
            yield break;
        }

        if (now.Length > 1 && before.Length > 1)
        {
            yield return new Finding(Severity.Broken, $"{Figures.Names(now.Select(member => member.Name))} all say that they lead")
            {
                Rule = "one member leads. The one with the lower term is cut off, and does not know it yet",
                Advice = "check the network between the members",
            };
        }

        foreach (MemberSnapshot lost in seen.Responding.Where(member => Latest(member)!.Leader == 0 && member.Fault is null))
        {
            yield return new Finding(Severity.Danger, $"{lost.Name} knows of no leader, but {now[0].Name} leads")
            {
                Subject = lost.Name,
                Rule = "every member follows the leader; this one serves no writes",
                Advice = "check the network between the two, and the log of this member",
            };
        }

        ulong earlier = seen.Responding.Max(member => member.Status!.RaftTerm);
        yield return term > earlier
            ? new Finding(Severity.Danger, $"the leader changed during the check: from term {earlier} to {term}")
            {
                Rule = "a leader leads until it is stopped. Every change costs an election timeout without writes",
                Advice = "see the checks round-trips, pauses and disk",
            }
            : Finding.Ok($"{now[0].Name} leads in term {term}");
    }

    /// <summary>Leaders do not change often.</summary>
    public static IEnumerable<Finding> Changes(ClusterSnapshot seen)
    {
        bool isKnown = false;
        foreach (MemberSnapshot member in seen.Responding)
        {
            if (member.Metrics.Value is not { } metrics || metrics["etcd_server_leader_changes_seen_total"] is not { } changes) continue;
            isKnown = true;
            TimeSpan age = metrics["process_start_time_seconds"] is { } start
                ? seen.Now - DateTimeOffset.UnixEpoch.AddSeconds(start)
                : TimeSpan.Zero;
            // The first leader after the start of the process counts as a change, too.
            if (changes - 1 <= Math.Max(ToleratedChanges, age.TotalDays)) continue;
            yield return new Finding(Severity.Danger, $"{member.Name} has seen {changes:0} leaders in {age.Text()}")
            {
                Subject = member.Name,
                Rule = $"at most {ToleratedChanges} changes, or one a day. Every change costs an election timeout without writes",
                Advice = "see the checks round-trips, pauses and disk; if they pass, the members need more CPU or a "
                    + "longer --election-timeout",
            };
            yield break; // All members see the same leaders.
        }

        yield return isKnown ? Finding.Ok("rare") : Finding.Unknown("no member counts them");
    }

    private static Finding NobodyLeads(ClusterSnapshot seen)
    {
        Finding finding = new(
            Severity.Broken,
            $"nobody leads: {seen.Voters.Count(member => member.View.IsReachable)} of {seen.Voters.Count()} voters respond")
        {
            Rule = "one member leads; this needs a majority of the voters. "
                + "Without a leader there are no writes, and no election has a new leader",
        };
        if (!seen.HasLostMajority && seen.Voters.Any(member => member.Fault is not null))
            return finding with { Advice = "repair the members that report a fault" };
        if (!seen.HasLostMajority) return finding with { Advice = "check the members' logs, and the network between their peer URLs" };

        // Every command that changes the members needs a majority, so the way out begins at a data directory.
        MemberSnapshot survivor = seen.Responding.OrderByDescending(member => member.View.IsVoter || !member.IsEtcd)
            .ThenByDescending(member => Latest(member)!.RaftIndex).First();
        if (!survivor.IsEtcd && seen.Responding.Skip(1).Any())
        {
            // A status has only the commit index, and confirmed writes may follow it in the log.
            return finding with
            {
                Advice = "start the members that do not respond. If they are lost for good, stop all that are left, and run "
                    + "`tenure backup DATA-DIR FILE` for each. Start the member that `tenure backup choose FILES` names once with "
                    + "`--force-new-cluster`. Then add new members",
                Reference = "docs/server/recovery.md#the-majority-is-lost",
            };
        }

        string restore = $"--name {AdviceCommands.Quote(survivor.Name)} --data-dir NEW-DIR "
            + $"--initial-cluster {AdviceCommands.Quote(string.Join(',', survivor.View.PeerUrls.Select(url => $"{survivor.Name}={url}")))} "
            + $"--initial-advertise-peer-urls {AdviceCommands.Quote(string.Join(',', survivor.View.PeerUrls))}";
        string tool = survivor.Status!.Version.StartsWith("3.4.", StringComparison.Ordinal) ? "etcdctl" : "etcdutl";
        string copy = survivor.IsEtcd
            ? $"`{tool} snapshot restore DATA-DIR/member/snap/db --skip-hash-check {restore}`"
            : $"`tenure backup DATA-DIR FILE` and `tenure restore FILE {restore}`";
        return finding with
        {
            Advice = "start the members that do not respond. If they are lost for good, stop all that are left, and "
                + $"start {survivor.Name} once with `--force-new-cluster`; "
                + $"or leave its directory as it is, run {copy}, and start it on NEW-DIR. Then add new members",
            Reference = survivor.IsEtcd
                ? "https://etcd.io/docs/latest/op-guide/recovery"
                : "docs/server/recovery.md#the-majority-is-lost",
        };
    }

    private static MemberSnapshot[] Leading(ClusterSnapshot seen, Func<MemberSnapshot, StatusResponse?> statusOf) =>
    [
        .. seen.Responding
            .Where(member => statusOf(member) is { } status && status.Leader != 0 && status.Leader == member.View.Id)
            .OrderByDescending(member => statusOf(member)!.RaftTerm),
    ];

    private static StatusResponse? Latest(MemberSnapshot member) => member.Later ?? member.Status;
}
