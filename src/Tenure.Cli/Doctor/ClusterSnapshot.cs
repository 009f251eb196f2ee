using Tenure.Cli.Clients;
using Tenure.Node;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>Everything that was seen of a cluster. The checks are functions of it.</summary>
internal sealed record ClusterSnapshot(IReadOnlyList<MemberSnapshot> Members)
{
    /// <summary>This machine's time.</summary>
    public DateTimeOffset Now { get; init; }

    public Reading<KeySnapshot> Keys { get; init; } = Reading<KeySnapshot>.Missing("they were not read");

    public Reading<LeaseSnapshot> Leases { get; init; } = Reading<LeaseSnapshot>.Missing("they were not read");

    public Reading<JobLoad> Jobs { get; init; } = Reading<JobLoad>.Missing("they were not read");

    /// <summary>Null if the user did not allow writes.</summary>
    public Reading<RoundTrips>? Writes { get; init; }

    public IReadOnlyList<FoundCertificate> Certificates { get; init; } = [];

    /// <summary>How many more voters may fail; negative if fewer than a majority respond.</summary>
    public int SpareVoters => Voters.Count(member => member.View.IsReachable) - ((Voters.Count() / 2) + 1);

    /// <summary>
    /// Whether too few voters respond, and no quorum backs those that do. Otherwise the silent ones may only be out
    /// of this machine's reach. A leader's own word proves nothing, because it notices the loss only after a while.
    /// </summary>
    public bool HasLostMajority => Voters.Any() && SpareVoters < 0
        && Responding.All(member => (member.Later ?? member.Status)!.Leader == 0 || member.QuorumReads is { Value: null, IsDenied: false });

    public IEnumerable<MemberSnapshot> Responding => Members.Where(member => member.View.IsReachable);

    public IEnumerable<MemberSnapshot> Voters => Members.Where(member => member.View.IsVoter);

    /// <summary>The member that says that it leads in the highest term.</summary>
    public MemberSnapshot? Leader => Members.Where(member => member.View.IsLeader).MaxBy(member => member.Status!.RaftTerm);

    /// <summary>The slowest read that a quorum confirmed; zero if there was none.</summary>
    public TimeSpan SlowestRead => Responding.Select(member => member.QuorumReads.Value?.Slowest ?? TimeSpan.Zero).DefaultIfEmpty().Max();

    /// <summary>The longest election timeout of the members, or the default of etcd and Tenure if no member reports it.</summary>
    public TimeSpan ElectionTimeout =>
        Responding.Select(member => member.Timing.ElectionTimeout).DefaultIfEmpty(ServerTiming.Default.ElectionTimeout).Max();

    /// <summary>The longest election timeout that the members can reach: an automatic one rises with their delays.</summary>
    public TimeSpan ElectionTimeoutLimit =>
        Responding.Any() && Responding.All(member => member.Timing.Ceiling is not null)
            ? Responding.Max(member => member.Timing.Ceiling!.Value)
            : ElectionTimeout;
}

/// <summary>What was seen of one member.</summary>
internal sealed record MemberSnapshot(MemberView View)
{
    public string Name => View.Name.Length > 0 ? View.Name : View.Id != 0 ? $"{View.Id:x}" : View.Response.Url;

    /// <summary>The first status that the member reported.</summary>
    public StatusResponse? Status => View.Response.Status;

    /// <summary>The status that it reported at the end.</summary>
    public StatusResponse? Later { get; init; }

    /// <inheritdoc cref="MemberResponse.Fault"/>
    public ConditionText? Fault => (View.Response with { Status = Later ?? Status }).Fault;

    /// <inheritdoc cref="MemberResponse.WriteProblem"/>
    public ConditionText? WriteProblem => (View.Response with { Status = Later ?? Status }).WriteProblem;

    /// <summary>Reads that the member serves alone.</summary>
    public Reading<RoundTrips> LocalReads { get; init; } = Reading<RoundTrips>.Missing("it was not asked");

    /// <summary>Reads that the member serves after a quorum has confirmed its leader.</summary>
    public Reading<RoundTrips> QuorumReads { get; init; } = Reading<RoundTrips>.Missing("it was not asked");

    public Reading<Metrics> Metrics { get; init; } = Reading<Metrics>.Missing("it was not asked");

    public ServerTiming Timing { get; init; } = ServerTiming.Default;

    /// <summary>Whether the member shows that it compacts the history by itself. etcd shows only its command line.</summary>
    public bool Compacts { get; init; }

    public ClockOffset? Clock { get; init; }

    /// <summary>Whether this is etcd itself. Another server with etcd's API reports the version of that API.</summary>
    public bool IsEtcd =>
        Metrics.Value is not { } metrics || (metrics["etcd_server_version"] is not null && metrics["tenure_raft_term"] is null);
}

/// <summary>A value that was looked for, or the reason why it was not found.</summary>
internal readonly record struct Reading<T>(T? Value, string? Problem)
    where T : class
{
    /// <summary>Whether the member responded, but the user lacks a permission.</summary>
    public bool IsDenied { get; init; }

    public static Reading<T> Found(T value) => new(value, null);

    public static Reading<T> Missing(string problem) => new(null, problem);
}

/// <summary>How long small requests took.</summary>
internal sealed record RoundTrips(TimeSpan Median, TimeSpan Slowest, int Count)
{
    public static RoundTrips Of(IReadOnlyCollection<TimeSpan> times)
    {
        TimeSpan[] sorted = [.. times.Order()];
        return new RoundTrips(sorted[sorted.Length / 2], sorted[^1], sorted.Length);
    }
}

/// <param name="Count">How many keys there are, besides the records of jobs and groups.</param>
/// <param name="First">The first of them, without values.</param>
/// <param name="HotKeys">The keys with the most writes; missing if there are too many keys to sort.</param>
/// <param name="WritesPerSecond">How fast the first of these keys was written while it was watched.</param>
internal sealed record KeySnapshot(
    long Count, IReadOnlyList<KeyValue> First, Reading<IReadOnlyList<KeyValue>> HotKeys, double WritesPerSecond);

/// <param name="Count">How many leases there are.</param>
/// <param name="Durations">The granted durations of some of them. Leases of elections come first.</param>
internal sealed record LeaseSnapshot(int Count, IReadOnlyDictionary<long, TimeSpan> Durations)
{
    /// <summary>The numbers of all leases.</summary>
    public IReadOnlySet<long> Ids { get; init; } = new HashSet<long>();
}
