using System.Globalization;
using System.Net;
using Tenure.Protocols.Leases;
using Tenure.Takeover;

namespace Tenure;

/// <summary>How a candidate takes part in an election.</summary>
public sealed class LeaderElectionOptions : IOptionTable
{
    private string _name = $"{Environment.MachineName}-{Environment.ProcessId}";
    private TimeSpan? _leaseDuration;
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
    /// Where other processes can reach this one, such as <c>http://10.0.0.5:8080</c>. They read the leader's address in
    /// <see cref="LeaderInfo.Address"/>. It must differ for each process. By default it is the web server's address if the host
    /// serves the endpoints of a leader or an owner, and otherwise there is none.
    /// </summary>
    public Uri? Address { get; set; }

    /// <summary>
    /// How long the backend waits for a silent leader before another candidate may lead; by default ten
    /// seconds, and thirty on Consul. A shorter time means a faster takeover after a crash, but tolerates slow networks and
    /// paused processes less.
    /// </summary>
    public TimeSpan LeaseDuration
    {
        get => _leaseDuration ?? DefaultLease ?? LeaseTerms.DefaultDuration;
        set => _leaseDuration = value;
    }

    /// <summary>
    /// How often the leader renews its lease; by default three times in each <see cref="LeaseDuration"/>, and on Consul at least
    /// three times in ten seconds.
    /// </summary>
    public TimeSpan? RenewInterval { get; set; }

    /// <summary>
    /// How much a clock's rate may be wrong, here and at the backend; by default 0.01, which is 1 %. The
    /// leader stops before its lease ends, early enough to allow for this error.
    /// </summary>
    public double ClockDrift { get; set; } = LeaseTerms.DefaultDriftPerMillion / 1e6;

    /// <summary>
    /// Whether this machine's clock is compared with those of the backend and the SQL fences; by default true. While they differ
    /// by more than five minutes, this process starts no tick and changes no job. Set it to false if the server's clock is the
    /// wrong one.
    /// </summary>
    public bool CheckClock { get; set; } = true;

    /// <summary>
    /// How long a resigning leader keeps its lease while its work ends; by default thirty seconds. After that the
    /// leader neither renews nor releases the lease, and others wait until it expires. After a lost lease, a leader
    /// that nobody has replaced may write to its database for this long.
    /// </summary>
    public TimeSpan DrainTimeout { get; set; } = LeaseTerms.DefaultDrainLimit;

    /// <summary>
    /// The longest pause before a failed campaign is retried; by default five seconds. The first pauses are
    /// shorter. All pauses are random, so that candidates do not all retry at the same moment. A leader whose work
    /// keeps failing pauses for up to twelve times as long, and for a minute at most.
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
    /// election's fences when the election moves to another backend, or after a restore. A candidate that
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

    /// <inheritdoc cref="IServiceOptions.DefaultLease"/>
    internal TimeSpan? DefaultLease { get; set; }

    /// <summary>A backend with a default of its own needs the lease to outlast an outage, so fewer renewals must not use it up.</summary>
    internal TimeSpan RenewEvery =>
        RenewInterval ?? (DefaultLease is null ? LeaseDuration : LeaseDuration.AtMost(LeaseTerms.DefaultDuration)) / 3;

    internal LeaseTerms Terms => new(LeaseDuration, RenewEvery, (int)Math.Clamp(ClockDrift * 1e6, -1, 1e6), DrainTimeout);

    /// <summary>Whether the host is a developer's, where the sudden end of a process says nothing about its work.</summary>
    internal bool IsInDevelopment { get; set; }

    /// <summary>Null without a host. All candidates of a registration share it, also the seats of a group.</summary>
    internal SeenTables? Seen { get; set; }

    internal bool IsDebugged => DebugMark.IsIn(_name);

    /// <summary>The duration that a backend requests. It follows from the name, by which other candidates judge the lease.</summary>
    internal TimeSpan StoredLease => IsDebugged ? LeaseDuration + DebugLease.Extension : LeaseDuration;

    string IOptionTable.Title => "an election";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(CandidateId, value => CandidateId = value).Must(
            id => FencingToken.IsName(_name) && FencingToken.IsName(id),
            $"have 1 to {FencingToken.MaxNameLength} printable characters"),
        Setting.Url(Address, value => Address = value).Check(AddressProblem),
        Setting.Duration(LeaseDuration, value => LeaseDuration = value).MustBePositive().MustBeShorterThanADay(),
        Setting.Duration(RenewInterval, value => RenewInterval = value).MustBePositive().MustBeShorterThanADay(),
        Setting.Duration(DrainTimeout, value => DrainTimeout = value)
            .Must(time => time >= TimeSpan.Zero, "not be negative").MustBeShorterThanADay(),
        Setting.Duration(RetryDelay, value => RetryDelay = value).MustBePositive().MustBeShorterThanADay(),
        Setting.Number(ClockDrift, value => ClockDrift = value)
            .Must(drift => drift is >= 0 and < 1, "be at least 0 and below 1"),
        Setting.Switch(CheckClock, value => CheckClock = value),
        Setting.Choice<Preference>(Preference, value => Preference = value).MustBeDefined(),
        Setting.WholeNumber<long>(TokensAbove, value => TokensAbove = value)
            .Must(token => token is >= 0 and <= TokenOffset.Max, $"be from 0 to {TokenOffset.Max}"),
        Setting.Switch(WarmUp, value => WarmUp = value),
        Setting.Switch(FastTakeover, value => FastTakeover = value),
        Setting.Endpoint(FastTakeoverEndpoint, value => FastTakeoverEndpoint = value).Check(EndpointProblem),
    ];

    /// <summary>Returns a copy for an auxiliary election, such as the preference election, whose tokens no fence sees.</summary>
    internal LeaderElectionOptions WithoutTokensAbove()
    {
        var copy = (LeaderElectionOptions)MemberwiseClone();
        copy.TokensAbove = 0;
        return copy;
    }

    /// <summary>Returns the options with the service's defaults. The caller may also use its own object for another service.</summary>
    internal LeaderElectionOptions On(IServiceOptions service)
    {
        if (service.DefaultLease == DefaultLease) return this;
        var copy = (LeaderElectionOptions)MemberwiseClone();
        copy.DefaultLease = service.DefaultLease;
        return copy;
    }

    internal void MarkAsDebugged()
    {
        bool fits = FencingToken.IsName(_name) && FencingToken.IsName(CandidateId + DebugMark.Own)
            && LeaseDuration < OptionRules.OneDay - DebugLease.Extension;
        if (fits && !IsDebugged) _name += DebugMark.Own;
    }

    string IOptionTable.Subject(string election) => $"Election '{election}'";

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        bool isEachValid = !((IOptionTable)this).Settings.Any(row => row.Problems().Any());
        if (isEachValid && Terms.Problem() is not null) yield return ProblemOfRenewals();
    }

    private static string? AddressProblem(Uri? address)
    {
        if (address is null) return null;
        if (!CandidateAddress.IsValid(address))
            return "it must be an absolute URL without a user, a query or a fragment, such as http://10.0.0.5:8080";
        return CandidateAddress.IsWildcard(address)
            ? $"nobody can connect to {address.Host}; use the name or the IP address of this replica"
            : null;
    }

    private static string? EndpointProblem(IPEndPoint? endpoint) =>
        endpoint is null || BeaconAddress.IsRoutable(endpoint.Address)
            ? null
            : $"{endpoint.Address} must not be a link-local or an IPv4-mapped address";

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
}
