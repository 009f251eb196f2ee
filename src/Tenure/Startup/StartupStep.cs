using System.Text;

namespace Tenure.Startup;

/// <summary>One registered step. Like a <see cref="Registration"/>, it keeps no state of a running host.</summary>
internal abstract class StartupStep
{
    /// <summary>With this limit, the versions of a <see cref="VersionRecord"/> fit into one record.</summary>
    private const int MaxVersionBytes = 100;

    private const int MaxNameLength = 64;

    private static readonly TimeSpan DefaultWaitTimeout = TimeSpan.FromMinutes(10);

    /// <exception cref="ArgumentException">An argument breaks its rule.</exception>
    protected StartupStep(string owner, string name, string? version, TimeSpan? waitTimeout)
    {
        ArgumentNullException.ThrowIfNull(name);
        // A slash would make the step's election a part of another in etcd.
        if (name.Length is 0 or > MaxNameLength || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'))
        {
            throw new ArgumentException(
                $"'{OneLine.Of(name)}' cannot name a startup step: use 1 to {MaxNameLength} ASCII letters, digits, '-' and '_'.",
                nameof(name));
        }

        if (version is not null && !IsVersion(version))
        {
            throw new ArgumentException(
                $"The version of the startup step '{name}' needs 1 to {MaxVersionBytes} bytes of UTF-8, without control characters.",
                nameof(version));
        }

        if (waitTimeout <= TimeSpan.Zero || waitTimeout > TimeSpan.FromDays(1))
        {
            throw new ArgumentException(
                $"The wait timeout of the startup step '{name}' must be positive, and at most a day.", nameof(waitTimeout));
        }

        Owner = owner;
        Name = name;
        Version = version;
        WaitTimeout = waitTimeout ?? DefaultWaitTimeout;
        FencingToken.ThrowIfNotName(Election, nameof(name));
    }

    /// <summary>The application whose backend and fence the step uses.</summary>
    public string Owner { get; }

    public string Name { get; }

    /// <summary>Null if the step runs at each start.</summary>
    public string? Version { get; }

    public TimeSpan WaitTimeout { get; }

    /// <summary>The step's own election, because a replica of the previous deployment may lead the owner's.</summary>
    public string Election => ElectionIn(Owner);

    public string ElectionIn(string application) => FenceCatalog.StepPrefix(application) + Name;

    /// <summary>Returns why the step could never run in this host, or null.</summary>
    public virtual string? FindProblem(HostedElection hosted) => null;

    /// <summary>Returns the fence in the database that the steps write to, as far as that is known.</summary>
    public static DatabaseFence? FindDatabase(HostedElection hosted) => hosted.RegisteredFences.OfType<DatabaseFence>().FirstOrDefault();

    /// <summary>Reads without a lease, so that a replica with nothing to do waits for nobody.</summary>
    public abstract Task<StepState> ReadAsync(HostedElection hosted, LeaderElection candidate, CancellationToken cancellationToken);

    /// <summary>Runs the user's code, unless the version has succeeded meanwhile, and stores its success.</summary>
    public abstract Task<WorkOutcome> ExecuteAsync(StepAttempt attempt);

    /// <summary>Runs on each replica before its next step, whichever replica has run this one.</summary>
    public virtual Task OnSucceededAsync(HostedElection hosted, CancellationToken cancellationToken) => Task.CompletedTask;

    private static bool IsVersion(string text)
    {
        byte[] stored = Encoding.UTF8.GetBytes(text);
        return FencingToken.IsName(text) && stored.Length <= MaxVersionBytes && Encoding.UTF8.GetString(stored) == text;
    }
}

/// <param name="IsDone">Whether the step's version is known to have succeeded.</param>
/// <param name="HighestToken">The highest token that the step's fence has accepted.</param>
internal readonly record struct StepState(bool IsDone, long HighestToken = 0);

/// <summary>What a step has while this replica holds its lease.</summary>
/// <param name="Hosted">The step's owner.</param>
/// <param name="Candidate">The candidate in the step's election.</param>
/// <param name="Run">Runs the user's code.</param>
/// <param name="OnRunning">To be called before the user's code.</param>
internal sealed record StepAttempt(HostedElection Hosted, LeaderElection Candidate, WorkRun Run, Action OnRunning);
