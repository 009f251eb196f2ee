using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class SpaceChecks
{
    /// <summary>The part of the quota that a database may fill.</summary>
    public const double FullEnough = 0.8;

    /// <summary>Below this size, free space in the file does not matter.</summary>
    public const long SmallDatabase = 100 << 20;

    private const string Alarm = "alarm:";

    /// <summary>No alarm is raised. Each member reports all alarms in its status.</summary>
    public static IEnumerable<Finding> Alarms(ClusterSnapshot seen)
    {
        string[] alarms = [.. seen.Responding
            .SelectMany(member => (member.Later ?? member.Status)!.Errors)
            .Where(error => error.Contains(Alarm, StringComparison.Ordinal))
            .Select(error => error.Trim())
            .Distinct()];
        // An alarm that names its member has the better advice, so it comes first.
        foreach (string alarm in alarms.OrderBy(alarm => MemberOf(alarm) == 0))
        {
            string kind = alarm[(alarm.IndexOf(Alarm, StringComparison.Ordinal) + Alarm.Length)..];
            MemberSnapshot? raisedBy = seen.Members.FirstOrDefault(member => member.View.Id == MemberOf(alarm));
            yield return kind == "CORRUPT"
                ? IntegrityChecks.Corrupt(seen, MemberOf(alarm))
                : new Finding(Severity.Broken, $"{raisedBy?.Name ?? "a member"} has raised the alarm {kind}")
                {
                    Subject = raisedBy?.Name,
                    Rule = "the database is smaller than its quota. Until the alarm is disarmed, the cluster refuses "
                        + "puts and new leases, and no election has a new leader",
                    Advice = $"{FreeSpace(seen)}, then disarm the alarm: {seen.Etcdctl("alarm disarm")}. "
                        + "If the history is compacted already, or the alarm returns, delete keys and run the doctor "
                        + $"again, or {RaiseQuota(seen)}",
                    Reference = Manual(seen),
                };
        }

        if (alarms.Length == 0) yield return Finding.Ok("none");
    }

    /// <summary>The database is well below its quota.</summary>
    public static IEnumerable<Finding> Quota(ClusterSnapshot seen)
    {
        (MemberSnapshot Member, double Quota)[] limited =
            [.. seen.Responding.Where(member => Limit(member) > 0).Select(member => (member, Limit(member)))];
        foreach ((MemberSnapshot member, double quota) in limited.Where(each => IsFull(each.Member, each.Quota)))
        {
            yield return new Finding(
                Severity.Danger,
                $"the database of {member.Name} has {Figures.Size(member.Status!.DbSize)} of {Figures.Size(quota)}")
            {
                Subject = member.Name,
                Rule = $"at most {FullEnough:0%} of --quota-backend-bytes. A full database refuses puts and new leases",
                Advice = $"{FreeSpace(seen)}. Set --auto-compaction-{(member.IsEtcd ? "retention" : "by-size")} to keep it small; "
                    + $"if the present keys need the space, {RaiseQuota(seen)}",
                Reference = Manual(seen),
            };
        }

        MemberSnapshot[] large = [.. seen.Responding.Where(member => member.Status!.DbSize > Budget(member))];
        foreach (MemberSnapshot member in large)
        {
            string size = Figures.Size(member.Status!.DbSize), budget = Figures.Size(Budget(member));
            yield return new Finding(
                Severity.Danger,
                $"the database of {member.Name} has {size}, but its memory is sized for a quota of {budget}")
            {
                Subject = member.Name,
                Rule = "the data fits into the member's memory budget. Otherwise the member may run out of memory under load",
                Advice = $"drop the history with {seen.Compact()}, and start the members with "
                    + "`--auto-compaction-by-size`; or give them more memory",
            };
        }

        if (large.Length > 0) yield break;
        if (limited.Length == 0)
            yield return seen.Responding.Any(member => member.IsEtcd)
                ? Finding.Unknown("no member reports its quota")
                : Finding.Ok("there is none");
        else if (!limited.Any(each => IsFull(each.Member, each.Quota)))
            yield return Finding.Ok($"at most {limited.Max(each => each.Member.Status!.DbSize / each.Quota):0%} is used");
    }

    /// <summary>Most of the database file holds data.</summary>
    public static IEnumerable<Finding> Fragmentation(ClusterSnapshot seen)
    {
        MemberSnapshot[] hollow = [.. seen.Responding.Where(
            member => member.IsEtcd && IsHollow(member.Status!.DbSize, member.Status.DbSizeInUse))];
        foreach (MemberSnapshot member in hollow)
        {
            string size = Figures.Size(member.Status!.DbSize), used = Figures.Size(member.Status.DbSizeInUse);
            yield return new Finding(Severity.Note, $"the database of {member.Name} has {size}, and uses {used} of them")
            {
                Subject = member.Name,
                Rule = $"at least half of a file of {Figures.Size(SmallDatabase)} or more is in use. The rest counts for the quota, too",
                Advice = $"shrink the file, which pauses the member: {AdviceCommands.Defragment([member])}",
            };
        }

        if (hollow.Length == 0) yield return Finding.Ok("little");
    }

    /// <summary>How much more data a member can take; null if it reports neither a quota nor a memory budget.</summary>
    public static double? FreeBytes(MemberSnapshot member)
    {
        double limit = Limit(member) > 0 ? Limit(member) : Budget(member);
        return limit < double.MaxValue ? limit - member.Status!.DbSizeInUse : null;
    }

    /// <summary>Tenure keeps its data in memory, so a higher quota alone would end in a lack of memory.</summary>
    private static string RaiseQuota(ClusterSnapshot seen) =>
        seen.Responding.Any(member => member.IsEtcd)
            ? "raise --quota-backend-bytes"
            : "give the members more memory, and raise --quota-backend-bytes if it is set";

    private static string Manual(ClusterSnapshot seen) =>
        seen.Responding.Any(member => member.IsEtcd)
            ? "https://etcd.io/docs/latest/op-guide/maintenance"
            : "docs/server/recovery.md#the-alarm-nospace";

    private static string FreeSpace(ClusterSnapshot seen) =>
        $"drop the history with {seen.Compact()} and {AdviceCommands.Defragment(seen.Responding)}";

    /// <summary>Reads the id in "memberID:ID alarm:KIND"; zero if there is none.</summary>
    private static ulong MemberOf(string alarm) =>
        alarm.Split(' ', ':') is ["memberID", var id, ..] && ulong.TryParse(id, out ulong member) ? member : 0;

    private static bool IsHollow(long size, long used) => size >= SmallDatabase && used > 0 && used * 2 < size;

    private static bool IsFull(MemberSnapshot member, double quota) => member.Status!.DbSize > FullEnough * quota;

    private static double Budget(MemberSnapshot member) => member.Metrics.Value?["tenure_store_budget_bytes"] ?? double.MaxValue;

    private static double Limit(MemberSnapshot member) => member.Metrics.Value?["etcd_server_quota_backend_bytes"] ?? 0;
}
