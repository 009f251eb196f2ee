using System.Globalization;
using System.Net;
using Tenure.Protocols.Leases;
using Tenure.Takeover;

namespace Tenure;

/// <summary>How a candidate takes part in an election.</summary>
public sealed class LeaderElectionOptions : IOptionTable
{
    /// <summary>
    /// No duration needs to be this long. A configuration value that is a number alone means days, so this limit finds
    /// it.
    /// </summary>
    private static readonly TimeSpan OneDay = TimeSpan.FromDays(1);

    private string _name = $"{Environment.MachineName}-{Environment.ProcessId}";
    private bool? _fastTakeover;

    /// <summary>
    /// The candidate's name. Observers see it, and it is part of the fencing token. It must differ for each process, so
    /// do not set it in a file that processes share. By default it is the machine's name and the process id. If
    /// <see cref="Address"/> is set, the name ends with it: <c>web-1@http://10.0.0.5:8080/</c>.
    /// </summary>
    public string CandidateId
    {
        get => CandidateAddress.Join(_name, Address);
        set => _name = value;
    }

    /// <summary>
    /// Where other processes can reach this one, such as <c>http://10.0.0.5:8080</c>; by default nowhere. They read the
    /// leader's address in <see cref="LeaderInfo.Address"/>. It must differ for each process.
    /// </summary>
    public Uri? Address { get; set; }

    /// <summary>
    /// How long the coordination service waits for a silent leader before another candidate may lead; by default ten
    /// seconds. A shorter time means a faster takeover after a crash, but tolerates slow networks and paused processes
    /// less.
    /// </summary>
    public TimeSpan LeaseDuration { get; set; } = LeaseTerms.DefaultDuration;

    /// <summary>How often the leader renews its lease; by default three times in each <see cref="LeaseDuration"/>.</summary>
    public TimeSpan? RenewInterval { get; set; }

    /// <summary>
    /// How much a clock's rate may be wrong, here and at the coordination service; by default 0.01, which is 1 %. The
    /// leader stops before its lease ends, early enough to allow for this error.
    /// </summary>
    public double ClockDrift { get; set; } = LeaseTerms.DefaultDriftPerMillion / 1e6;

    /// <summary>
    /// How long a resigning leader keeps its lease while its work ends; by default thirty seconds. After that the
    /// leader neither renews nor releases the lease, and others wait until it expires.
    /// </summary>
    public TimeSpan DrainTimeout { get; set; } = LeaseTerms.DefaultDrainLimit;

    /// <summary>
    /// The longest pause before a failed campaign is retried; by default five seconds. The first pauses are
    /// shorter. All pauses are random, so that candidates do not all retry at the same moment.
    /// </summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether this candidate leads before others; by default <see cref="Preference.None"/>. If a standby leads while a
    /// preferred candidate waits, the standby's leadership ends with <see cref="LossReason.HandedOver"/>. The preferred
    /// candidate leads after the standby has resigned. Either all candidates of an election use
    /// <see cref="Preference.Preferred"/> or <see cref="Preference.Standby"/>, or all use
    /// <see cref="Preference.None"/>.
    /// </summary>
    public Preference Preference { get; set; }

    /// <summary>
    /// This candidate leads only with a token above this number; by default 0. Set it to the highest token of the
    /// election's fences when the election moves to another coordination service, or after a restore. A candidate that
    /// wins a lower token lifts the election's tokens at the service, for all candidates, and campaigns again.
    /// </summary>
    public long TokensAbove { get; set; }

    /// <summary>
    /// Whether the process runs one private takeover in the background, a second after its first campaign began; by
    /// default true. The first real takeover then does not wait for the JIT compiler. Only the local, embedded, etcd
    /// and ZooKeeper backends and a <see cref="FastTakeover"/> have a warm-up, and a natively compiled program needs none.
    /// </summary>
    public bool WarmUp { get; set; } = true;

    /// <summary>
    /// Whether a standby takes over at once when the leader's process ends, instead of waiting for the lease; by default false.
    /// The leader and the standby both need it. The process opens a TCP port, to which the standbys stay connected. A paused or
    /// unreachable leader keeps its lease. A firewall that resets the connection and refuses the next one makes a
    /// living leader lose its leadership without warning, so fence its writes.
    /// </summary>
    public bool FastTakeover
    {
        get => _fastTakeover ?? FastTakeoverEndpoint is not null;
        set => _fastTakeover = value;
    }

    /// <summary>
    /// Where this process listens for <see cref="FastTakeover"/>, such as <c>0.0.0.0:7400</c>; by default on a free port of all
    /// addresses. The port 0 represents a free one. Standbys must reach the same address and port, without translation.
    /// Setting it turns <see cref="FastTakeover"/> on, unless that is set to false.
    /// </summary>
    public IPEndPoint? FastTakeoverEndpoint { get; set; }

    internal LeaseTerms Terms =>
        new(LeaseDuration, RenewInterval ?? LeaseDuration / 3, (int)Math.Clamp(ClockDrift * 1e6, -1, 1e6), DrainTimeout);

    string IOptionTable.Title => "an election";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(nameof(CandidateId), value => CandidateId = value),
        Setting.Url(nameof(Address), value => Address = value),
        Setting.Duration(nameof(LeaseDuration), value => LeaseDuration = value),
        Setting.Duration(nameof(RenewInterval), value => RenewInterval = value),
        Setting.Duration(nameof(DrainTimeout), value => DrainTimeout = value),
        Setting.Duration(nameof(RetryDelay), value => RetryDelay = value),
        Setting.Number(nameof(ClockDrift), value => ClockDrift = value),
        Setting.Choice<Preference>(nameof(Preference), value => Preference = value),
        Setting.WholeNumber(nameof(TokensAbove), value => TokensAbove = value),
        Setting.Switch(nameof(WarmUp), value => WarmUp = value),
        Setting.Switch(nameof(FastTakeover), value => FastTakeover = value),
        Setting.Endpoint(nameof(FastTakeoverEndpoint), value => FastTakeoverEndpoint = value),
    ];

    /// <summary>Returns a copy for an auxiliary election, such as the preference election, whose tokens no fence sees.</summary>
    internal LeaderElectionOptions WithoutTokensAbove()
    {
        var copy = (LeaderElectionOptions)MemberwiseClone();
        copy.TokensAbove = 0;
        return copy;
    }

    string IOptionTable.Subject(string election) => $"Election '{election}'";

    IEnumerable<string> IOptionTable.Problems() => Problems();

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    internal IEnumerable<string> Problems()
    {
        string[] problems = [.. ProblemsOfEach()];
        return problems.Length == 0 && Terms.Problem() is not null ? [ProblemOfRenewals()] : problems;
    }

    private IEnumerable<string> ProblemsOfEach()
    {
        if (Address is not null && !CandidateAddress.IsValid(Address))
            yield return $"{nameof(Address)}: it must be an absolute URL without a user, a query or a fragment, such "
                + "as http://10.0.0.5:8080.";
        else if (Address is not null && CandidateAddress.IsWildcard(Address))
            yield return $"{nameof(Address)}: nobody can connect to {Address.Host}; use the name or the IP address of this replica.";
        if (!FencingToken.IsName(_name) || !FencingToken.IsName(CandidateId))
            yield return $"{nameof(CandidateId)}: '{CandidateId}' must have 1 to {FencingToken.MaxNameLength} printable characters.";
        foreach ((string key, TimeSpan? duration) in Durations()
            .Where(each => each.Duration <= TimeSpan.Zero && each.Key != nameof(DrainTimeout)))
            yield return $"{key}: {duration} must be positive.";
        if (DrainTimeout < TimeSpan.Zero)
            yield return $"{nameof(DrainTimeout)}: {DrainTimeout} must not be negative.";
        if (ClockDrift is not (>= 0 and < 1))
            yield return string.Create(CultureInfo.InvariantCulture, $"{nameof(ClockDrift)}: {ClockDrift} must be at least 0 and below 1.");
        foreach ((string key, TimeSpan? duration) in Durations().Where(each => each.Duration >= OneDay))
            yield return $"{key}: {duration} must be shorter than a day; for thirty seconds write 00:00:30, not 30.";
        if (TokensAbove is < 0 or > TokenOffset.Max)
            yield return string.Create(
                CultureInfo.InvariantCulture, $"{nameof(TokensAbove)}: {TokensAbove} must be from 0 to {TokenOffset.Max}.");
        if (FastTakeoverEndpoint is { } endpoint && !BeaconAddress.IsRoutable(endpoint.Address))
            yield return $"{nameof(FastTakeoverEndpoint)}: {endpoint.Address} must not be a link-local or an IPv4-mapped address.";
        if (!Enum.IsDefined(Preference))
            yield return $"{nameof(Preference)}: {Preference} must be {Preference.None}, {Preference.Preferred} or {Preference.Standby}.";
    }

    /// <summary>Each option is valid by itself, but the lease would end with a single lost renewal.</summary>
    private string ProblemOfRenewals()
    {
        TimeSpan longest = TimeSpan.FromMilliseconds(Math.Floor(Terms.Validity(LeaseDuration).TotalMilliseconds / 2));
        return longest > TimeSpan.Zero
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{nameof(RenewInterval)}: {Terms.RenewEvery:g} must be at most {longest:g}, "
                + $"or one lost renewal would expire a lease with the {nameof(LeaseDuration)} {LeaseDuration:g}.")
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{nameof(LeaseDuration)}: {LeaseDuration:g} is too short for a {nameof(ClockDrift)} of {ClockDrift}; "
                + $"the default is {LeaseTerms.DefaultDuration:g}.");
    }

    private (string Key, TimeSpan? Duration)[] Durations() =>
    [
        (nameof(LeaseDuration), LeaseDuration),
        (nameof(RenewInterval), RenewInterval),
        (nameof(DrainTimeout), DrainTimeout),
        (nameof(RetryDelay), RetryDelay),
    ];
}
