using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Tenure.Cli.Parsing;
using Tenure.Raft;
using Tenure.Server;
using Tenure.Server.Access;

namespace Tenure.Cli.Serve;

/// <summary>The flags of a member, with the names of etcd's flags, and their variables.</summary>
internal sealed class ServeOptions
{
    private static readonly string[] LogLevels = ["debug", "info", "warn", "error", "panic", "fatal"];

    private readonly Option<string> _name = new("--name")
    {
        Description = "The member's name.",
        DefaultValueFactory = _ => "default",
        CustomParser = result => CommonOptions.Name(result, "--name"),
    };

    private readonly Option<string?> _dataDirectory = CommonOptions.Value(
        "--data-dir", helpName: null, "The directory for the member's data; by default NAME.tenure.", CommonOptions.NotEmpty);

    private readonly Option<ServerUrl[]> _listenClient =
        CommonOptions.OwnUrls(
            "--listen-client-urls",
            "The URLs where the member listens for clients; by default http://localhost:2379.",
            allowsSockets: true);

    private readonly Option<ServerUrl[]> _listenHttp =
        CommonOptions.OwnUrls("--listen-client-http-urls", "More URLs for clients, which are not advertised.", allowsSockets: true);

    private readonly Option<ServerUrl[]> _advertiseClient =
        CommonOptions.OwnUrls(
            "--advertise-client-urls",
            "The URLs where clients can reach the member; by default those of --listen-client-urls.",
            allowsSockets: true);

    private readonly Option<ServerUrl[]> _listenPeer =
        CommonOptions.OwnUrls(
            "--listen-peer-urls", "The URLs where the member listens for other members; by default http://localhost:2380.");

    private readonly Option<ServerUrl[]> _advertisePeer =
        CommonOptions.OwnUrls(
            "--initial-advertise-peer-urls",
            "The URLs where other members can reach this one; by default those of --listen-peer-urls.");

    private readonly Option<IReadOnlyList<InitialMember>?> _initialCluster = new("--initial-cluster")
    {
        Description = "All members of a new cluster, including this one; by default only this one. It applies only at the first start.",
        HelpName = "NAME=URL,…",
        CustomParser = result =>
        {
            if (InitialCluster.TryParse(CommonOptions.Text(result), out IReadOnlyList<InitialMember> members, out string problem))
                return members;
            result.AddError($"--initial-cluster: {problem}");
            return null;
        },
    };

    private readonly Option<string?> _token = CommonOptions.Value(
        "--initial-cluster-token",
        helpName: null,
        "The cluster's token, which must differ between clusters that use the same addresses; by default tenure-cluster.",
        CommonOptions.Name);

    private readonly Option<string> _state = CommonOptions.Choice(
        "--initial-cluster-state",
        "new for a new cluster; existing if you have added this member to a running cluster.",
        "new",
        "new",
        "existing");

    private readonly Option<string?> _force = TlsOptions.Switch(
        "--force-new-cluster",
        "Keep this member's data, and become a cluster of one. Use it for one start, after the majority is lost for good.");

    private readonly Option<int> _snapshotCount =
        CommonOptions.Number("--snapshot-count", "The minimum of log entries between two snapshots.", 1, 100_000_000, 100_000);

    private readonly TimingOptions _timing = new();

    private readonly Option<string> _authToken = new("--auth-token")
    {
        Description =
            "The kind of token that users get when they log in: simple, or jwt,sign-method=METHOD,pub-key=FILE,priv-key=FILE,ttl=TIME.",
        HelpName = "KIND",
        DefaultValueFactory = _ => "simple",
        CustomParser = ReadAuthToken,
    };

    private readonly Option<int> _authTokenTtl =
        CommonOptions.Seconds("--auth-token-ttl", "How long a simple token stays valid while nobody uses it.", 1, 1_000_000, 300);

    private readonly Option<string> _logLevel = new("--log-level")
    {
        Description = "The lowest level of messages in the log, on standard error.",
        HelpName = string.Join('|', LogLevels),
        DefaultValueFactory = _ => "info",
        CustomParser = ReadLogLevel,
    };

    private readonly Option<string?> _configFile = CommonOptions.Value(
        ConfigFile.Flag, "FILE", "A configuration file of etcd, in YAML. With it, all other flags and variables are ignored.");

    private readonly Option<string?> _ledger = CommonOptions.Ledger();

    private readonly Option<ServerUrl[]> _metrics =
        CommonOptions.OwnUrls("--listen-metrics-urls", "Additional URLs that serve only the health and metrics endpoints.");

    private readonly MaintenanceOptions _maintenance = new();

    private readonly Option<uint> _streams = new("--max-concurrent-streams")
    {
        Description = $"The maximum number of open calls on one client connection; further ones wait. [1-{uint.MaxValue}]",
        HelpName = "N",
        DefaultValueFactory = _ => 10_000,
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint max) && max > 0) return max;
            result.AddError($"--max-concurrent-streams '{text}': it must be a whole number from 1 to {uint.MaxValue}");
            return 1;
        },
    };

    private readonly Option<int> _connections = CommonOptions.Number(
        "--max-client-connections",
        "The maximum number of client connections, if ulimit -n leaves room for them.",
        1,
        10_000_000,
        EtcdServerOptions.DefaultMaxConnections);

    private readonly KeepAliveOptions _keepAlive = new();

    private readonly TlsOptions _tls = new();

    private readonly CorruptionCheckOptions _corruption = new();

    private readonly FeatureGates _gates = new();

    private readonly LeaseCheckpointOptions _checkpoints = new();

    private readonly Option<string?> _strict = TlsOptions.Switch(
        "--strict-reconfig-check", "Refuse a change of the members that would leave no live majority; by default true.");

    private readonly IReadOnlyList<Option<string?>> _others = OtherEtcdFlags.Create();

    private Option[] Served => [
        _name, _dataDirectory, _listenClient, _listenHttp, _advertiseClient, _listenPeer, _advertisePeer, _configFile,
        _initialCluster, _token, _state, _force, _snapshotCount, .. _timing.All, _authToken, _authTokenTtl,
        _logLevel, _ledger, _metrics, _streams, _strict,
        _connections, .. _maintenance.All, .. _corruption.All, .. _gates.All, _checkpoints.Interval, .. _keepAlive.All, .. _tls.All];

    public void AddTo(Command command)
    {
        foreach (Option option in Served.Concat(_others)) command.Add(option);
    }

    /// <summary>Reads flags that another command has got for a member. Variables do not count.</summary>
    /// <exception cref="CommandFailedException">A flag is not valid. The message names the rule.</exception>
    public static ServeSettings ReadFlags(params string[] flags)
    {
        var options = new ServeOptions();
        var command = new Command("serve");
        options.AddTo(command);
        ParseResult parsed = command.Parse(flags);
        return parsed.Errors.Count == 0
            ? options.Read(parsed, new Dictionary<string, string>())
            : throw new UsageException(parsed.Errors[0].Message);
    }

    /// <param name="typed">The command line.</param>
    /// <param name="variables">The variables whose names begin with ETCD_.</param>
    /// <exception cref="CommandFailedException">A variable is not valid, or a setting requires something that this
    /// server cannot do.</exception>
    public ServeSettings Read(ParseResult typed, IReadOnlyDictionary<string, string> variables)
    {
        var arguments = ServeArguments.Of(typed, variables, Served, _others, _configFile);
        string name = arguments.Get(_name)!;
        ServerUrl[] listenFirst = Urls(arguments, _listenClient) ?? [new("localhost", 2379)];
        ServerUrl[] listenClient = [.. listenFirst.Union(Urls(arguments, _listenHttp) ?? [])];
        ServerUrl[] listenPeer = Urls(arguments, _listenPeer) ?? [new("localhost", 2380)];
        ServerUrl[]? advertisePeer = Urls(arguments, _advertisePeer);
        ServerUrl[] advertiseClient = Urls(arguments, _advertiseClient) ?? listenFirst;
        ServerUrl[] reachable = [.. advertiseClient.Select(url => OwnAddress.InPlaceOf(url, listenClient))];
        ServerUrl[] metrics = Urls(arguments, _metrics) ?? [];
        TlsChoice tls = _tls.Read(arguments, listenClient, listenPeer);
        if (metrics.Any(url => url.IsSecure) && !listenClient.Any(url => url.IsSecure))
            throw new UsageException(
                "--listen-metrics-urls can use https only if --listen-client-urls does, because it has no certificate of its own");
        (int heartbeat, int election, TimeoutTuning? tuning) = _timing.Read(arguments);
        return new ServeSettings
        {
            Name = name,
            DataDirectory = arguments.Get(_dataDirectory) ?? $"{name}.tenure",
            ListenClientUrls = listenClient,
            AdvertiseClientUrls = reachable,
            ListenPeerUrls = listenPeer,
            GivenPeerUrls = advertisePeer,
            GivenCluster = arguments.Get(_initialCluster),
            GivenToken = arguments.Get(_token),
            IsJoining = arguments.Get(_state) == "existing",
            ForcesNewCluster = arguments.Get(_force) == PortFlags.On,
            SnapshotCount = arguments.Get(_snapshotCount),
            HeartbeatMilliseconds = heartbeat,
            ElectionMilliseconds = election,
            Tuning = tuning,
            Tokens = TokenFlag.Read(arguments.Get(_authToken)!, TimeSpan.FromSeconds(arguments.Get(_authTokenTtl)), TimeProvider.System),
            LogLevel = arguments.Get(_logLevel)!,
            Ledger = arguments.Get(_ledger),
            ListenMetricsUrls = metrics,
            Maintenance = _maintenance.Read(arguments),
            HashChecks = _corruption.Read(arguments, _gates),
            LeaseCheckpointInterval = _checkpoints.Read(arguments, _gates),
            ChecksReconfiguration = arguments.Get(_strict) is null or PortFlags.On,
            MaxConcurrentStreams = (int)Math.Min(arguments.Get(_streams), int.MaxValue),
            MaxClientConnections = arguments.Get(_connections),
            KeepAlive = _keepAlive.Read(arguments),
            Tls = tls,
            Warnings = [.. arguments.Warnings(), .. _maintenance.Warnings(arguments), .. _gates.Warnings(arguments),
                .. _checkpoints.Warnings(arguments, _gates),
                .. tls.Warnings(listenClient, listenPeer), .. Unreachable(name, advertiseClient, reachable, advertisePeer ?? listenPeer)],
        };
    }

    /// <summary>
    /// Warns of URLs that other machines cannot use. A member always keeps its first peer URL, because its id is
    /// calculated from it. So the server can only warn here.
    /// </summary>
    private static IEnumerable<string> Unreachable(
        string name, ServerUrl[] advertiseClient, ServerUrl[] reachable, ServerUrl[] advertisePeer)
    {
        if (!advertiseClient.SequenceEqual(reachable))
            yield return $"other machines cannot use {advertiseClient.First(url => url.IsAnywhere)}, so clients get the address "
                + $"{string.Join(",", reachable.AsEnumerable())} instead; use --advertise-client-urls to set another one";
        if (advertisePeer.FirstOrDefault(url => url.IsAnywhere) is { } nowhere)
            yield return $"other members cannot reach this one at {nowhere}; before you add members, "
                + $"run 'tenure member update {name} --peer-urls URL', and set --initial-advertise-peer-urls to the same URL";
    }

    private static string ReadLogLevel(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        string level = text.ToLowerInvariant() switch { "warning" => "warn", "dpanic" => "panic", var other => other };
        if (!LogLevels.Contains(level)) result.AddError($"--log-level '{text}': it must be one of {string.Join(", ", LogLevels)}");
        return level;
    }

    private static string? ReadAuthToken(ArgumentResult result)
    {
        string value = CommonOptions.Text(result);
        try
        {
            TokenFlag.Read(value, LoginTokens.DefaultLifetime, TimeProvider.System);
            return value;
        }
        catch (FormatException exception)
        {
            result.AddError($"--auth-token: {exception.Message}");
            return null;
        }
    }

    private static ServerUrl[]? Urls(ServeArguments arguments, Option<ServerUrl[]> option) =>
        arguments.Get(option) is { Length: > 0 } urls ? urls : null;
}
