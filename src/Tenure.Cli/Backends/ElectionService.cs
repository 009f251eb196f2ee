using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>A service that can hold elections, with its command-line options.</summary>
/// <param name="name">The service's name for <c>--backend</c>.</param>
/// <param name="where">The options that name the servers. Several services may share an option.</param>
internal abstract class ElectionService(string name, params Option[] where)
{
    /// <summary>
    /// The timeout of commands that hold no lease. They make one attempt, and a busy machine must not make it fail.
    /// </summary>
    protected static readonly TimeSpan OneShotTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The option of every service that is reached by a connection string.</summary>
    public static readonly Option<string?> Connection = CommonOptions.Value(
        "--connection",
        "TEXT",
        "The backend's connection string, such as Host=db;Database=app;Username=app; by default its "
            + "variable, such as $TENURE_POSTGRES.",
        CommonOptions.NotEmpty);

    protected static readonly Option<string?> KeyPrefix = new("--key-prefix")
    {
        Description = "The start of the election's key; by default 'tenure:' in Redis, 'tenure/elections/' in Consul, "
            + "and 'tenure/' in object stores.",
        HelpName = "TEXT",
        CustomParser = result =>
        {
            string text = CommonOptions.Text(result);
            if (text.Any(char.IsControl)) result.AddError("--key-prefix: it must not contain control characters");
            return text;
        },
    };

    public string Name => name;

    public IReadOnlyList<Option> Where => where;

    /// <summary>
    /// Whether the candidates themselves are the cluster, so that the election needs a majority of them.
    /// </summary>
    public virtual bool IsOfCandidates => false;

    /// <summary>
    /// Whether a value of <c>--connection</c> can only be meant for this service, such as a URL with its scheme. Then
    /// <c>--backend</c> is optional.
    /// </summary>
    public virtual bool Recognizes(string connection) => false;

    /// <summary>Opens an election on the service.</summary>
    /// <param name="options">The candidate's options; null for a command that only reads.</param>
    /// <param name="loggers">Where the library logs; null for warnings on standard error.</param>
    public abstract LeaderElection Open(
        ParseResult parsed, string election, LeaderElectionOptions? options, ILoggerFactory? loggers = null);

    /// <summary>The place of the election, for the end of the sentence "nobody leads 'X' …".</summary>
    public virtual string Place(ParseResult parsed) => $"on {Name} at {string.Join(", ", Address(parsed))}";

    /// <summary>
    /// Queries the service's members for the reason of an outage. Null if only the address that was used does not respond.
    /// </summary>
    public virtual Task<string?> OutageAsync(ParseResult parsed, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    /// <summary>
    /// The lock file of this machine for the commands of an election. All candidates of the election on this machine
    /// use the same file. It is in the user's state folder, because a login, a timer or the system may have started
    /// the other candidates of this user.
    /// </summary>
    public virtual string MachineLock(ParseResult parsed, string election)
    {
        string folder = new LocalOptions().Directory;
        if (folder.Length == 0)
        {
            throw new UsageException(
                "there is no folder for this machine's locks: neither XDG_STATE_HOME nor a home directory is known; "
                + "set XDG_STATE_HOME to a folder that you can write to");
        }

        byte[] identity = Encoding.UTF8.GetBytes(string.Join('\n', [Name, .. Address(parsed), election]));
        return Path.Combine(folder, ".running", Convert.ToHexStringLower(SHA256.HashData(identity)) + ".lock");
    }

    /// <summary>
    /// Texts that are equal for two candidates that use the same service. Messages show them, so they must not contain
    /// a secret.
    /// </summary>
    protected abstract IEnumerable<string> Address(ParseResult parsed);

    /// <summary>The values of an option that accepts several.</summary>
    protected static string[]? Given(ParseResult parsed, Option<string[]> option) =>
        parsed.GetValue(option) is { Length: > 0 } typed ? typed : null;

    /// <summary>
    /// Reads a variable with a secret or a setting. An empty value counts as not set, because scripts use it in that
    /// way. Variables that name the service use <see cref="PlaceVariable"/> instead.
    /// </summary>
    internal static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}

/// <summary>A service with its own options class in the library.</summary>
internal abstract class ElectionService<TOptions>(string name, ElectionService<TOptions>.Factory create, params Option[] where)
    : ElectionService(name, where)
{
    /// <summary>The library's method that creates a candidate on the service.</summary>
    public delegate LeaderElection Factory(
        string name, TOptions service, LeaderElectionOptions? options, TimeProvider? timeProvider, ILoggerFactory? loggerFactory);

    public override LeaderElection Open(ParseResult parsed, string election, LeaderElectionOptions? options, ILoggerFactory? loggers = null)
    {
        try
        {
            loggers ??= new ErrorLog(Console.Error);
            return create(election, Read(parsed, options), options ?? ClockFlag.OptionsOf(parsed), timeProvider: null, loggers);
        }
        catch (OptionsValidationException exception)
        {
            throw new UsageException($"--backend {Name}: {string.Join("; ", exception.Failures.Select(Typed))}");
        }
    }

    protected sealed override IEnumerable<string> Address(ParseResult parsed) => Address(Read(parsed, null));

    /// <summary>Reads the service's options from the command line and the environment.</summary>
    protected abstract TOptions Read(ParseResult parsed, LeaderElectionOptions? options);

    /// <summary>The environment variables or flags that set the options, for messages.</summary>
    protected virtual IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>();

    /// <inheritdoc cref="ElectionService.Address"/>
    protected abstract IEnumerable<string> Address(TOptions service);

    /// <summary>
    /// Translates the option names at the beginning of an error message into the flags and variables that the user has
    /// set.
    /// </summary>
    private string Typed(string rule)
    {
        int head = rule.IndexOf(": ", StringComparison.Ordinal);
        return head < 0
            ? rule
            : string.Join(", ", rule[..head].Split(", ").Select(option => Variables.GetValueOrDefault(option, option))) + rule[head..];
    }
}
