using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class TimingChecks
{
    /// <summary>The election timeout must be this many round trips long, as etcd's manual says.</summary>
    public const int RoundTripsPerTimeout = 10;

    /// <summary>How many syncs of the disk make a figure.</summary>
    public const int EnoughSyncs = 100;

    private static readonly (string Metric, string Name, TimeSpan Limit)[] Syncs =
    [
        ("etcd_disk_wal_fsync_duration_seconds", "write to the log", TimeSpan.FromMilliseconds(10)),
        ("etcd_disk_backend_commit_duration_seconds", "commit of the database", TimeSpan.FromMilliseconds(25)),
    ];

    /// <summary>
    /// The election timeout is long enough for the round trips between the members. A read that a quorum confirms takes
    /// longer than one that a member serves alone. The difference is the round-trip time between the members, because both have
    /// the same way from here.
    /// </summary>
    public static IEnumerable<Finding> RoundTrips(ClusterSnapshot seen)
    {
        List<(string What, TimeSpan Time)> trips = [];
        foreach (MemberSnapshot member in seen.Responding)
        {
            if (member is { LocalReads.Value: { } local, QuorumReads.Value: { } quorum })
                trips.Add(($"a quorum confirms a read of {member.Name}", quorum.Median - local.Median));
            if (member.Metrics.Value?.SlowestHundredth("etcd_network_peer_round_trip_time_seconds", min: 100) is { } peers)
                trips.Add(($"1 in 100 messages of {member.Name} to another member takes", peers));
        }

        if (seen.Writes?.Value is { } writes) trips.Add(("a write takes", writes.Median));
        if (trips.Count == 0)
        {
            string? reason = seen.Responding.Select(member => member.QuorumReads.Problem).FirstOrDefault(problem => problem is not null);
            yield return Finding.Unknown(reason ?? "no member served reads");
            yield break;
        }

        (string what, TimeSpan slowest) = trips.MaxBy(trip => trip.Time);
        string value = $"{what}: {(slowest > TimeSpan.Zero ? slowest : TimeSpan.Zero).Text()}";
        yield return slowest * RoundTripsPerTimeout <= seen.ElectionTimeoutLimit
            ? Finding.Ok($"{value}; {Timeout(seen)}")
            : new Finding(Severity.Danger, $"{value}; {Timeout(seen)}")
            {
                Rule = $"the election timeout is at least {RoundTripsPerTimeout} round trips, or members elect a new leader without need",
                Advice = $"restart the members one after the other with {Flags(Suited(slowest))}",
                Reference = "https://etcd.io/docs/latest/tuning",
            };
        if (seen.Writes?.Problem is { } refused) yield return Finding.Unknown($"writes: {refused}");
    }

    /// <summary>No member, and not this machine, pauses for a large part of the election timeout.</summary>
    public static IEnumerable<Finding> Pauses(ClusterSnapshot seen)
    {
        (MemberSnapshot Member, TimeSpan Slowest)[] reads =
            [.. seen.Responding.Where(member => member.LocalReads.Value is not null)
                .Select(member => (member, member.LocalReads.Value!.Slowest))];
        if (reads.Length == 0)
        {
            yield return Finding.Unknown("no member served reads");
            yield break;
        }

        foreach ((MemberSnapshot member, TimeSpan slowest) in reads.Where(read => read.Slowest * 2 > seen.ElectionTimeoutLimit))
        {
            int all = member.LocalReads.Value!.Count;
            yield return new Finding(
                Severity.Danger, $"{member.Name} needed {slowest.Text()} for one of {all} small reads; {Timeout(seen)}")
            {
                Subject = member.Name,
                Rule = "no pause is longer than half of the election timeout, or a healthy leader is replaced",
                Advice = "check for a busy CPU, swapping or a paused virtual machine, there and on this machine",
            };
        }

        TimeSpan longest = reads.Max(read => read.Slowest);
        if (longest * 2 <= seen.ElectionTimeoutLimit) yield return Finding.Ok($"the slowest small read took {longest.Text()}");
    }

    /// <summary>All members have the same timeouts, or automatic ones that fit the fixed ones.</summary>
    public static IEnumerable<Finding> Timeouts(ClusterSnapshot seen)
    {
        MemberSnapshot[] reporting = [.. seen.Responding.Where(member => member.Timing.IsReported)];
        if (reporting.Length == 0)
        {
            yield return Finding.Unknown(
                "no member reports its timeouts, so the other checks assume the defaults: "
                + $"{ServerTiming.Default.Heartbeat.Text()} and {seen.ElectionTimeout.Text()}");
            yield break;
        }

        string[] values = [.. reporting.Select(member => $"{member.Name} {member.Timing.Heartbeat.Text()} and "
            + $"{member.Timing.ElectionTimeout.Text()}{(member.Timing.Ceiling is null ? "" : " (automatic)")}")];
        ServerTiming[] configured = [.. reporting.Select(member => Configured(member.Timing))];
        yield return configured.Distinct().Count() == 1 || reporting.All(member => member.Timing.Ceiling is not null)
            ? Finding.Ok($"heartbeat interval and election timeout: {values[0]}")
            : new Finding(Severity.Danger, $"the members have different heartbeat intervals and election timeouts: {Figures.Names(values)}")
            {
                Rule = "all members have the same, or the one with the shortest timeout replaces healthy leaders",
                Advice = $"give all members the same values, such as {Flags(configured.MaxBy(timing => timing.ElectionTimeout)!)}",
                Reference = "https://etcd.io/docs/latest/tuning",
            };
    }

    /// <summary>The disks are fast enough.</summary>
    public static IEnumerable<Finding> Disk(ClusterSnapshot seen)
    {
        int measured = 0, slow = 0;
        foreach (MemberSnapshot member in seen.Responding)
        {
            foreach ((string metric, string name, TimeSpan limit) in Syncs)
            {
                if (member.Metrics.Value?.SlowestHundredth(metric, EnoughSyncs) is not { } time) continue;
                measured++;
                if (time <= limit) continue;
                slow++;
                yield return new Finding(Severity.Danger, $"{member.Name}: 1 in 100 needs more than {time.Text()} for a {name}")
                {
                    Subject = member.Name,
                    Rule = $"99 in 100 need at most {limit.Text()}. A slow disk delays every write, and can cost the leader its leadership",
                    Advice = "give the data directory a faster, dedicated disk",
                    Reference = "https://etcd.io/docs/latest/faq",
                };
            }
        }

        if (measured == 0)
            yield return Finding.Unknown($"no member reports the times of at least {EnoughSyncs} syncs; --write measures whole writes");
        else if (slow == 0) yield return Finding.Ok("fast enough");
    }

    /// <summary>Under a leader with a fixed timeout, a member with an automatic one waits at least as long as by default.</summary>
    private static ServerTiming Configured(ServerTiming timing)
    {
        if (timing.Ceiling is null) return timing;
        TimeSpan heartbeat = TimeSpan.FromMilliseconds(Math.Max(timing.Heartbeat.TotalMilliseconds, 100));
        return new ServerTiming(heartbeat, 5 * heartbeat, IsReported: true);
    }

    /// <summary>Twice what the rule demands, because the next measurement will differ. Servers take no timeout above 50 s.</summary>
    private static ServerTiming Suited(TimeSpan roundTrip)
    {
        TimeSpan heartbeat = TimeSpan.FromMilliseconds(Math.Min(Math.Ceiling(2 * roundTrip.TotalMilliseconds / 10) * 10, 5000));
        return new ServerTiming(heartbeat, RoundTripsPerTimeout * heartbeat, IsReported: true);
    }

    private static string Flags(ServerTiming timing) =>
        $"`--heartbeat-interval {timing.Heartbeat.TotalMilliseconds:0} --election-timeout {timing.ElectionTimeout.TotalMilliseconds:0}`";

    private static string Timeout(ClusterSnapshot seen) =>
        $"the election timeout is {seen.ElectionTimeout.Text()}"
        + (seen.Responding.Any(member => member.Timing.IsReported) ? "" : " (assumed)")
        + (seen.ElectionTimeoutLimit > seen.ElectionTimeout ? $", and can rise to {seen.ElectionTimeoutLimit.Text()}" : "");
}
