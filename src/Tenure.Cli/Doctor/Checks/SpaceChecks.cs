namespace Tenure.Cli.Doctor.Checks;

internal static class SpaceChecks
{
    /// <summary>The part of the quota that a database may fill.</summary>
    public const double FullEnough = 0.8;

    /// <summary>Below this size, free space in the file does not matter.</summary>
    public const long SmallDatabase = 100 << 20;

    private const string Alarm = "alarm:";

    private const string Defragment = "run etcdctl defrag on one member after the other, the leader last";

    /// <summary>No alarm is raised. Each member reports all alarms in its status.</summary>
    public static IEnumerable<Finding> Alarms(ClusterSight seen)
    {
        string[] alarms = [.. seen.Answering
            .SelectMany(member => (member.Later ?? member.Status)!.Errors)
            .Where(error => error.Contains(Alarm, StringComparison.Ordinal))
            .Select(error => error.Trim())
            .Distinct()];
        foreach (string alarm in alarms)
        {
            string kind = alarm[(alarm.IndexOf(Alarm, StringComparison.Ordinal) + Alarm.Length)..];
            MemberSight? raisedBy = seen.Members.FirstOrDefault(member => alarm.StartsWith($"memberID:{member.View.Id} ", StringComparison.Ordinal));
            yield return new Finding(Severity.Broken, $"{raisedBy?.Name ?? "a member"} has raised the alarm {kind}")
            {
                Subject = raisedBy?.Name,
                Rule = kind == "NOSPACE"
                    ? "the database is smaller than its quota. Until the alarm is disarmed, the cluster refuses all writes, and no election has a new leader"
                    : "all members have the same data",
                Advice = kind == "NOSPACE"
                    ? $"run etcdctl compact REVISION, then {Defragment}, then run etcdctl alarm disarm"
                    : "find the member whose data differs with etcdctl endpoint hashkv --cluster, and replace it",
                Reference = kind == "NOSPACE" ? "https://etcd.io/docs/latest/op-guide/maintenance" : "https://etcd.io/docs/latest/op-guide/data_corruption",
            };
        }

        if (alarms.Length == 0) yield return Finding.Ok("none");
    }

    /// <summary>The database is well below its quota.</summary>
    public static IEnumerable<Finding> Quota(ClusterSight seen)
    {
        (MemberSight Member, double Quota)[] limited = [.. seen.Answering.Where(member => Limit(member) > 0).Select(member => (member, Limit(member)))];
        foreach ((MemberSight member, double quota) in limited.Where(each => IsFull(each.Member, each.Quota)))
        {
            yield return new Finding(Severity.Danger, $"the database of {member.Name} has {Figures.Size(member.Status!.DbSize)} of {Figures.Size(quota)}")
            {
                Subject = member.Name,
                Rule = $"at most {FullEnough:0%} of --quota-backend-bytes. A full database refuses all writes",
                Advice = $"run etcdctl compact REVISION, then {Defragment}; set --auto-compaction-retention, or a higher quota",
                Reference = "https://etcd.io/docs/latest/op-guide/maintenance",
            };
        }

        if (limited.Length == 0)
            yield return seen.Answering.Any(member => member.IsEtcd) ? Finding.Unknown("no member tells its quota") : Finding.Ok("there is none");
        else if (!limited.Any(each => IsFull(each.Member, each.Quota)))
            yield return Finding.Ok($"at most {limited.Max(each => each.Member.Status!.DbSize / each.Quota):0%} is used");
    }

    /// <summary>Most of the database file holds data.</summary>
    public static IEnumerable<Finding> Fragmentation(ClusterSight seen)
    {
        MemberSight[] hollow = [.. seen.Answering.Where(member => member.IsEtcd && IsHollow(member.Status!.DbSize, member.Status.DbSizeInUse))];
        foreach (MemberSight member in hollow)
        {
            string size = Figures.Size(member.Status!.DbSize), used = Figures.Size(member.Status.DbSizeInUse);
            yield return new Finding(Severity.Note, $"the database of {member.Name} has {size}, and uses {used} of them")
            {
                Subject = member.Name,
                Rule = $"at least half of a file of {Figures.Size(SmallDatabase)} or more is in use. The rest counts for the quota, too",
                Advice = Defragment,
            };
        }

        if (hollow.Length == 0) yield return Finding.Ok("little");
    }

    private static bool IsHollow(long size, long used) => size >= SmallDatabase && used > 0 && used * 2 < size;

    private static bool IsFull(MemberSight member, double quota) => member.Status!.DbSize > FullEnough * quota;

    private static double Limit(MemberSight member) => member.Metrics.Value?["etcd_server_quota_backend_bytes"] ?? 0;
}
