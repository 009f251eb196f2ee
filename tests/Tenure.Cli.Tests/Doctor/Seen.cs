using Google.Protobuf;
using Tenure.Cli.Clients;
using Tenure.Cli.Doctor;
using Tenure.Cli.Doctor.Checks;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Tests.Doctor;

/// <summary>Makes up what the doctor has seen. Without changes, three members of etcd are well.</summary>
internal static class Seen
{
    public static readonly DateTimeOffset Now = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    public static ClusterSnapshot Cluster(params MemberSnapshot[] members) =>
        new(members.Length > 0 ? members : [Member(1), Member(2), Member(3)])
        {
            Now = Now,
            Keys = Reading<KeySnapshot>.Found(Keys([])),
            Jobs = Reading<JobLoad>.Found(new JobLoad([], IsPartial: false, KeptDays: null)),
            Leases = Reading<LeaseSnapshot>.Found(new LeaseSnapshot(0, new Dictionary<long, TimeSpan>())),
        };

    /// <param name="id">The member's id; its name is n and this number.</param>
    /// <param name="leader">The member that it follows.</param>
    /// <param name="problem">Why it does not respond; null if it does.</param>
    /// <param name="metrics">Lines for its metrics.</param>
    public static MemberSnapshot Member(
        ulong id,
        ulong leader = 1,
        ulong term = 5,
        bool isVoter = true,
        string? problem = null,
        string metrics = "",
        Action<StatusResponse>? status = null)
    {
        StatusResponse? said = problem is null
            ? new StatusResponse
            {
                Header = new ResponseHeader { MemberId = id },
                Version = "3.6.12",
                Leader = leader,
                RaftTerm = term,
                RaftIndex = 9000,
                RaftAppliedIndex = 9000,
                DbSize = 1 << 20,
                DbSizeInUse = 1 << 20,
            }
            : null;
        if (said is not null) status?.Invoke(said);
        return new MemberSnapshot(
            new MemberView(id, $"n{id}", new MemberResponse($"http://127.0.0.1:{id}", said, TimeSpan.Zero, problem), isVoter))
        {
            Later = said,
            LocalReads = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(1), Milliseconds(4), 100)),
            QuorumReads = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(2), Milliseconds(8), 100)),
            Metrics = Reading<Metrics>.Found(Metrics.Read($"""
                etcd_server_version{"{"}server_version="3.6.12"{"}"} 1
                etcd_server_quota_backend_bytes 2.147483648e+09
                etcd_server_leader_changes_seen_total 1
                process_start_time_seconds {Now.AddDays(-2).ToUnixTimeSeconds()}
                {Histogram("etcd_disk_wal_fsync_duration_seconds", (0.001, 500), (0.002, 1000))}
                {metrics}
                """)),
            Timing = ServerTiming.Default with { IsReported = true },
            Clock = new ClockOffset(Milliseconds(-900), Milliseconds(900)),
        };
    }

    public static KeySnapshot Keys(IReadOnlyList<KeyValue> keys, double writesPerSecond = 0) =>
        new(keys.Count, keys, Reading<IReadOnlyList<KeyValue>>.Found([.. keys.OrderByDescending(key => key.Version)]), writesPerSecond);

    public static KeyValue Key(string name, long lease = 0, long created = 1, long writes = 1) =>
        new() { Key = ByteString.CopyFromUtf8(name), Lease = lease, CreateRevision = created, Version = writes };

    public static string Histogram(string name, params (double Limit, int Count)[] buckets) => string.Join(
        '\n', buckets.Select(bucket => $"{name}_bucket{{le=\"{bucket.Limit}\"}} {bucket.Count}")
            .Append($"{name}_bucket{{le=\"+Inf\"}} {buckets[^1].Count}"));

    public static TimeSpan Milliseconds(double time) => TimeSpan.FromMilliseconds(time);

    /// <summary>Runs all checks, and returns only what is not well, as "severity check: what was seen".</summary>
    public static string[] Problems(this ClusterSnapshot seen) => [.. CheckList.Run(seen)
        .Where(finding => finding.Severity >= Severity.Note)
        .Select(finding => $"{finding.Severity} {finding.Check}: {finding.Seen}")];
}
