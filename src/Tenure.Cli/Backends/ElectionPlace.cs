using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>
/// The options that choose the service for an election. Without them, the processes of this machine hold the election,
/// and need no server.
/// </summary>
internal sealed class ElectionPlace
{
    public const string About = "--backend chooses the service that holds the election. By default the other options decide. "
        + $"Without them it is etcd if {CommonOptions.EndpointsVariable} is set, and local otherwise. "
        + "If another variable of a backend is set, you must choose.";

    /// <summary>The options and variables of each service, for <c>tenure help backends</c>.</summary>
    public static readonly (string Name, string Text)[] Summaries =
    [
        ("local", "--directory: a directory of this machine"),
        ("etcd", "--endpoints URL,… or ETCDCTL_ENDPOINTS; also ETCDCTL_USER (NAME:PASSWORD), ETCDCTL_PASSWORD, ETCDCTL_CACERT, "
            + "ETCDCTL_CERT and ETCDCTL_KEY"),
        ("zookeeper", "--endpoints HOST:PORT,…[/PATH]"),
        ("postgres", "--connection or TENURE_POSTGRES: Npgsql's connection string. Settings that it does not contain come from the "
            + "variables of psql: PGHOST, PGDATABASE, PGUSER, PGPASSWORD, PGSSLMODE, … The password may also be in ~/.pgpass. "
            + "--schema and --table choose the table of elections"),
        ("redis", "--connection or TENURE_REDIS: a connection string of StackExchange.Redis, or a redis:// or rediss:// URL; "
            + "also --key-prefix and --wait-if-missing. Valkey works too"),
        ("mysql", "--connection or TENURE_MYSQL: MySqlConnector's connection string, also for MariaDB; --table"),
        ("sqlite", "--connection or TENURE_SQLITE, such as \"Data Source=elections.db\"; --table"),
        ("consul", "--endpoints URL,… or CONSUL_HTTP_ADDR; also CONSUL_HTTP_TOKEN and --key-prefix"),
        ("kubernetes", "--kubeconfig, --context and --namespace; by default the settings of kubectl, or a pod's service account. "
            + "--lease-name chooses the Lease"),
        ("embedded", "--peers, --name and --data-dir: the processes of `tenure run` are the cluster, and there is no other service. "
            + "It begins when all of them run, and works as long as a majority does. Beyond loopback, they need the same "
            + "TENURE_EMBEDDED_SECRET. Only its members can ask who leads"),
        ("azure-blobs", "--container, and --connection or AZURE_STORAGE_CONNECTION_STRING; --key-prefix"),
        ("s3", "--bucket and --key-prefix; for a store other than Amazon's --endpoints URL or AWS_ENDPOINT_URL. "
            + "The region and the credentials are those of the AWS SDK: AWS_REGION, AWS_ACCESS_KEY_ID, …"),
    ];

    private static readonly Option<string[]> Endpoints = new("--endpoints")
    {
        Description = "The addresses of the backend's servers, separated by commas; by default the backend's usual port on this machine.",
        HelpName = "ADDRESS,…",
        CustomParser = result => CommonOptions.List(CommonOptions.NotEmpty(result, "--endpoints")),
    };

    /// <summary>If several services share an option and --backend is missing, the first service in this list is used.</summary>
    private static readonly ElectionService[] Services =
    [
        new LocalService(),
        new EtcdService(Endpoints),
        new ZooKeeperService(Endpoints),
        new PostgresService(),
        new ConsulService(Endpoints),
        new KubernetesService(),
        new EmbeddedService(),
        new AzureBlobsService(),
        new S3Service(Endpoints),
        new RedisService(),
        new MySqlService(),
        new SqliteService(),
    ];

    /// <summary>The variables with a service's address or credentials.</summary>
    private static readonly Dictionary<string, string[]> Variables = new()
    {
        ["etcd"] = [CommonOptions.EndpointsVariable, "ETCDCTL_DISCOVERY_SRV", "ETCDCTL_USER", "ETCDCTL_CACERT", "ETCDCTL_CERT"],
        ["zookeeper"] = ["TENURE_ZOOKEEPER_AUTH", "TENURE_ZOOKEEPER_TLS", "TENURE_ZOOKEEPER_CACERT", "TENURE_ZOOKEEPER_CERT"],
        ["postgres"] = ["TENURE_POSTGRES", "PGHOST", "PGHOSTADDR", "PGSERVICE"],
        ["consul"] = ["CONSUL_HTTP_ADDR", "CONSUL_HTTP_TOKEN", "CONSUL_HTTP_TOKEN_FILE"],
        ["kubernetes"] = ["KUBECONFIG"],
        ["azure-blobs"] = ["AZURE_STORAGE_CONNECTION_STRING"],
        ["s3"] = ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"],
        ["redis"] = ["TENURE_REDIS"],
        ["mysql"] = ["TENURE_MYSQL"],
        ["sqlite"] = ["TENURE_SQLITE"],
    };

    private static readonly string Names = string.Join(", ", Services.Select(service => service.Name));

    private static readonly Option<string?> Backend = CommonOptions.Checked(
        "--backend",
        "NAME",
        "Where the election is held. For the names, see `tenure help backends`.",
        text => Named(text) is not null,
        $"it must be one of {Names}");

    /// <summary>The options of all services. The help shows them on a page of their own.</summary>
    public static IReadOnlyList<Option> Places { get; } = [.. Services.SelectMany(service => service.Where).Distinct()];

    /// <summary>Adds these options to a command, and checks that they belong to the same service.</summary>
    /// <param name="forAllServices">An option of one service that this command also accepts with the others.</param>
    public static void AddTo(Command command, Option? forAllServices = null)
    {
        command.Add(Backend);
        foreach (Option place in Places) command.Add(place);
        command.Validators.Add(result =>
        {
            if (Of(result.GetResult) is not { } chosen) return;
            IEnumerable<Option> others = Places.Except(chosen.Where).Where(place => place != forAllServices);
            foreach (Option other in others.Where(place => IsGiven(result.GetResult(place))))
                result.AddError($"{other.Name} is for --backend {Users(other)}, but this election uses {chosen.Name}");
        });
    }

    /// <summary>Creates a command that opens an election without being its candidate.</summary>
    /// <param name="run">Also gets whether to write JSON.</param>
    public static Command CreateCommand(
        string name,
        string description,
        Func<LeaderElection, ElectionService, ParseResult, bool, CancellationToken, Task<int>> run,
        params Option[] options)
    {
        Argument<string> election = CommonOptions.Election();
        Option<bool> json = CommonOptions.Json();
        Command command = new(name, description) { election };
        foreach (Option option in options.Append(json)) command.Add(option);
        AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using LeaderElection opened = Of(parsed).Open(parsed, parsed.GetValue(election)!, options: null);
            return await run(opened, Of(parsed), parsed, parsed.GetValue(json), cancellationToken);
        });
        return command;
    }

    /// <summary>The service that the options choose.</summary>
    /// <exception cref="CommandFailedException">The service is only a default, and a variable points to another one. That
    /// variable cannot choose, because it may be meant for another program.</exception>
    public static ElectionService Of(ParseResult parsed)
    {
        ElectionService chosen = Of(parsed.GetResult)!;
        Option[] given = [.. Places.Append(Backend).Where(option => IsGiven(parsed.GetResult(option)))];
        if (given.Contains(Endpoints) || given.Contains(ElectionService.Connection) || SetVariable(chosen) is not null) return chosen;
        // No service has --backend among its options, so that always decides.
        return Services.FirstOrDefault(other => given.All(other.Where.Contains) && SetVariable(other) is not null) is { } meant
            ? throw new UsageException($"{SetVariable(meant)} is set, but --backend is not: add --backend {meant.Name} to use it, "
                + $"or --backend {chosen.Name} if it is meant for another program")
            : chosen;
    }

    /// <summary>Whether any option or variable chooses the service.</summary>
    public static bool IsSpecified(ParseResult parsed) =>
        parsed.GetResult(Backend) is { Tokens: [_, ..] } || Implied(parsed.GetResult) is not null;

    /// <summary>Returns null if --backend names an unknown service.</summary>
    private static ElectionService? Of(Func<Option, OptionResult?> resultOf) =>
        resultOf(Backend) is { Tokens: [var named, ..] } ? Named(named.Value) : Implied(resultOf) ?? Named(LocalService.BackendName);

    /// <summary>The service that the other options or the environment imply.</summary>
    private static ElectionService? Implied(Func<Option, OptionResult?> resultOf) =>
        Recognized(resultOf(ElectionService.Connection))
            ?? BestMatch(resultOf)
            ?? (PlaceVariable.IsSet(CommonOptions.EndpointsVariable) ? Named(EtcdService.BackendName) : null);

    /// <summary>The first of the services that accept the most of the given options.</summary>
    private static ElectionService? BestMatch(Func<Option, OptionResult?> resultOf)
    {
        return Services.Where(service => Matches(service) > 0).MaxBy(Matches);

        int Matches(ElectionService service) => service.Where.Count(place => IsGiven(resultOf(place)));
    }

    private static ElectionService? Recognized(OptionResult? connection) => connection is { Tokens: [var text, ..] }
        ? Services.FirstOrDefault(service => service.Recognizes(text.Value))
        : null;

    private static string? SetVariable(ElectionService service) =>
        Variables.GetValueOrDefault(service.Name)?.FirstOrDefault(PlaceVariable.IsSet);

    private static ElectionService? Named(string name) => Services.FirstOrDefault(service => service.Name == name);

    private static string Users(Option place) =>
        string.Join(" or ", Services.Where(service => service.Where.Contains(place)).Select(service => service.Name));

    private static bool IsGiven(OptionResult? option) => option is { Implicit: false };
}
