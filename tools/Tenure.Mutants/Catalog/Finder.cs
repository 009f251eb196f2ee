namespace Tenure.Mutants.Catalog;

/// <summary>The proof that must find a mutant. These are all kinds.</summary>
internal abstract record Finder
{
    /// <summary>Reads the finder from a mutant's file. Returns null if there is no such finder.</summary>
    public static Finder? Parse(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["simulator"] => new SimulatorFinder(),
        ["simulator", "load"] => new LoadSimulatorFinder(),
        ["simulator", "records"] => new RecordSimulatorFinder(),
        ["simulator", "schedules"] => new ScheduleSimulatorFinder(),
        ["simulator", "audits"] => new AuditSimulatorFinder(),
        ["simulator", "groups"] => new GroupSimulatorFinder(),
        ["simulator", "takeovers"] => new TakeoverSimulatorFinder(),
        ["search", var what] when SearchFinder.Searches.Contains(what) => new SearchFinder(what),
        ["crash-points"] => new CrashPointsFinder(),
        ["tests", var project, var part] => new TestsFinder(project, part),
        _ => null,
    };
}

/// <summary>The simulator, with one seed after the other.</summary>
internal sealed record SimulatorFinder : Finder
{
    public override string ToString() => "simulator";
}

/// <summary>The simulator of a cluster under load, with one seed after the other.</summary>
internal sealed record LoadSimulatorFinder : Finder
{
    public override string ToString() => "simulator load";
}

/// <summary>The simulator of the election on a versioned record, with one seed after the other.</summary>
internal sealed record RecordSimulatorFinder : Finder
{
    public override string ToString() => "simulator records";
}

/// <summary>The simulator of a scheduled job, with one seed after the other.</summary>
internal sealed record ScheduleSimulatorFinder : Finder
{
    public override string ToString() => "simulator schedules";
}

/// <summary>The audit of the ticks that an application was owed, with one seed after the other.</summary>
internal sealed record AuditSimulatorFinder : Finder
{
    public override string ToString() => "simulator audits";
}

/// <summary>The simulator of a group of partitions, with one seed after the other.</summary>
internal sealed record GroupSimulatorFinder : Finder
{
    public override string ToString() => "simulator groups";
}

/// <summary>The simulator of the fast takeover, with one seed after the other.</summary>
internal sealed record TakeoverSimulatorFinder : Finder
{
    public override string ToString() => "simulator takeovers";
}

/// <summary>An exhaustive search.</summary>
internal sealed record SearchFinder(string What) : Finder
{
    /// <summary>
    /// The searches of the simulator. The simulator is loaded only when a hunt begins, so a test compares this list
    /// with the simulator's.
    /// </summary>
    public static IReadOnlyList<string> Searches { get; } = ["raft", "leases", "groups", "raft-answers", "raft-everything"];

    public override string ToString() => $"search of {What}";
}

/// <summary>The search that crashes the node at every disk operation.</summary>
internal sealed record CrashPointsFinder : Finder
{
    public override string ToString() => "crash points";
}

/// <summary>The tests of a project whose full names contain a text. They are for code that uses the real machine.</summary>
internal sealed record TestsFinder(string Project, string NamePart) : Finder
{
    public override string ToString() => $"tests of {Project} named {NamePart}";
}
