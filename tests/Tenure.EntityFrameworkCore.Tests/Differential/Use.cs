namespace Tenure.EntityFrameworkCore.Tests.Differential;

[Flags]
internal enum Engines { None = 0, Postgres = 1, MariaDb = 2, Sqlite = 4, All = Postgres | MariaDb | Sqlite }

/// <summary>Where a use runs on a host with Tenure. A request is an ordinary scope, and a routed one is served by the leader.</summary>
internal enum Mode { Request, RoutedRequest, LeaderWork, Job, AtomicJob }

/// <summary>Why a run may have another result. A new member needs a sentence in the manual.</summary>
internal enum Reason
{
    /// <summary>The database's clock stays at the start of the transaction.</summary>
    TimeStays,

    /// <summary>Other sessions do not see the job's rows before it commits.</summary>
    OthersSeeNothing,

    /// <summary>The job does not see what other sessions commit after its start.</summary>
    Snapshot,

    /// <summary>The job's connections see each other's rows, also those of a transaction that is still open.</summary>
    OneTransaction,

    /// <summary>A deferred constraint is checked at the job's commit.</summary>
    DeferredCheck,

    /// <summary>The job replaces the execution strategy, which so has no objection to a transaction.</summary>
    NoRetries,

    /// <summary>The injected connection is a wrapper, and nothing can see a test of its type. This is a limit of all runs.</summary>
    TypeTest,

    /// <summary>On SQLite, a transaction counts as a write, so its database gets Tenure's tables. This is a limit of all runs.</summary>
    TransactionWrites,

    /// <summary>The driver reports a command of its own connection late, or not at all. Nothing is promised.</summary>
    DriverWithoutHook,
}

/// <summary>A small piece of an application, which returns what it has observed. Unless it is marked, each mode must serve it.</summary>
internal sealed record Use(string Name, Func<Code, Task<string>> Run)
{
    public Engines Engines { get; private init; } = Engines.All;

    public Setup Setup { get; private init; } = Setup.Usual;

    /// <summary>Where it ends with an exception without Tenure. Elsewhere, that means that the use itself is wrong.</summary>
    public Engines ThrowsOn { get; private init; }

    /// <summary>Statements that are to run through each <see cref="Way"/>.</summary>
    public Step[]? Steps { get; init; }

    public (Reason Reason, Engines Engines, string? Value)? Difference { get; private init; }

    private Engines AtomicRefusals { get; init; }

    private Engines FencedRefusals { get; init; }

    public Use On(Engines engines) => this with { Engines = engines };

    public Use With(Setup setup) => this with { Setup = setup };

    public Use Throws(Engines engines = Engines.All) => this with { ThrowsOn = engines };

    public Use AtomicMayRefuse(Engines engines = Engines.All) => this with { AtomicRefusals = engines };

    /// <summary>Only an ordinary request must serve it.</summary>
    public Use AnyRunMayRefuse(Engines engines = Engines.All) => this with { FencedRefusals = engines };

    /// <summary>An atomic job may return this value instead. Its tables must still be the same.</summary>
    public Use AtomicReturns(object value, Reason reason, Engines engines = Engines.All) =>
        this with { Difference = (reason, engines, Outcome.Show(value)) };

    /// <summary>The outcome may be any other.</summary>
    public Use Differs(Reason reason, Engines engines = Engines.All) => this with { Difference = (reason, engines, null) };

    public Use WithoutHook(Engines engines) => Differs(Reason.DriverWithoutHook, engines);

    public bool MayBeRefused(Engines engine, Mode mode) => mode switch
    {
        Mode.Request => false,
        Mode.AtomicJob => (AtomicRefusals | FencedRefusals).HasFlag(engine),
        _ => FencedRefusals.HasFlag(engine),
    };

    /// <summary>Returns this use, or one for each way if it is a script.</summary>
    public IEnumerable<Use> Expand() => Steps is not { } steps
        ? [this]
        : Enum.GetValues<Way>().Select(way => this with { Name = $"{Name}, by {way}", Run = code => Step.RunAsync(code, way, steps) });
}
