using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.InMemory;

namespace Tenure;

// Creates candidates for the backends of this package.
public sealed partial class LeaderElection
{
    /// <summary>Creates a candidate of an election in the memory of this process.</summary>
    /// <param name="elections">Candidates compete if they share this object.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateInMemory(
        string name,
        InMemoryElections elections,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        options ??= new LeaderElectionOptions();
        ThrowIfBroken(name, options.Problems());
        return Connect(
            ElectionContext.Create(name, options, timeProvider, loggerFactory),
            context => new InMemoryElectionBackend(elections.Of(context.Name), context.Options));
    }

    /// <summary>Creates a candidate of an election in a directory, among the processes of this machine.</summary>
    /// <param name="local">Which directory to use; by default the user's own.</param>
    /// <inheritdoc cref="Create"/>
    public static LeaderElection CreateLocal(
        string name,
        LocalOptions? local = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        local ??= new LocalOptions();
        return CreateOnService(name, local, local.Connect, options, timeProvider, loggerFactory);
    }

    /// <summary>Creates a candidate of an election on the given backend.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="backend">The backend for this candidate alone. It is disposed of with the candidate.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <param name="board">Needed only if the candidate has a preference (see
    /// <see cref="LeaderElectionOptions.Preference"/>): a backend for a second election, for this candidate alone. The
    /// second election has this election's name with <c>.preferred</c> at the end.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        IElectionBackend backend,
        LeaderElectionOptions options,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null,
        IElectionBackend? board = null)
    {
        ThrowIfBroken(name, options.Problems());
        if (board is null && options.Preference != Preference.None)
            ThrowIfBroken(
                name, [$"{nameof(options.Preference)}: also pass a backend for the second election '{PreferenceElection.NameOf(name)}'."]);
        ElectionContext context = ElectionContext.Create(name, options, timeProvider, loggerFactory);
        CustomBackend? preferenceBackend = board is null ? null : new(board, context.Runtime);
        return new LeaderElection(context, new CustomBackend(backend, context.Runtime), preferenceBackend)
        {
            WarmUpTakeover = TakeoverWarmUp.RunAsync,
        };
    }

    /// <summary>
    /// Creates a candidate for the service that the options describe. It checks all options before it connects.
    /// </summary>
    internal static LeaderElection CreateOnService(
        string name,
        IServiceOptions service,
        BackendFactory connect,
        LeaderElectionOptions? options,
        TimeProvider? timeProvider,
        ILoggerFactory? loggerFactory)
    {
        options = (options ?? new LeaderElectionOptions()).On(service);
        ThrowIfBroken(
            name,
            [.. options.Problems(), .. service.Problems(), .. service.ProblemsOf(PreferenceElection.LongestName(name, options), options)]);

        return Connect(ElectionContext.Create(name, options, timeProvider, loggerFactory), connect);
    }

    /// <summary>Creates a candidate with all of this one's options in another election. Dispose of it before this one.</summary>
    internal LeaderElection OpenAs(string name) => Connect(Context.For(name), _connect!);

    /// <summary>Connects to the election, and to its preference election if the candidate has a preference.</summary>
    /// <param name="backend">The connection to the election itself, if the caller has one.</param>
    internal static LeaderElection Connect(ElectionContext context, BackendFactory connect, IElectionBackend? backend = null)
    {
        backend ??= connect(context);
        bool hasPreference = context.Options.Preference != Preference.None;
        IElectionBackend? preferenceBackend = hasPreference ? connect(context.For(PreferenceElection.NameOf(context.Name))) : null;
        return new LeaderElection(context, backend, preferenceBackend, connect) { WarmUpTakeover = TakeoverWarmUp.RunAsync };
    }

    internal static void ThrowIfBroken(string name, IEnumerable<string> problems)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        string[] broken = [.. problems];
        if (broken.Length > 0) throw new OptionsValidationException(name, typeof(LeaderElectionOptions), broken);
    }
}
