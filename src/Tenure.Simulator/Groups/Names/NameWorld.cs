using Tenure.Protocols.Groups;
using Tenure.Records;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>The names of a group, their defects, and the second record. No checker reads that record.</summary>
internal sealed class NameWorld
{
    private readonly RecordWorld _world;
    private readonly List<VersionedContent> _history = [];

    public NameWorld(RecordWorld world)
    {
        _world = world;
        Random = RandomStream.Of(world.Seed, "names");
        Scenario = NameScenario.Draw(Random);
        Record = world.Store.Open(StoreRecord.NameOf(RecordScenario.Election, NamesFormat.Key));
        Record.Changed = OnChanged;
    }

    public RandomStream Random { get; }

    /// <summary>A process keeps the options that it has started with.</summary>
    public NameScenario Scenario { get; set; }

    public SimulatedObject Record { get; }

    /// <summary>The true list. While the faults last, each process reads it with errors.</summary>
    public SortedSet<string> List { get; } = new(NameScenario.AllNames, StringComparer.Ordinal);

    public Dictionary<string, Defect> Defects { get; } = [];

    public TimeSpan LastWrite { get; private set; }

    /// <summary>Is called when a work kills its process.</summary>
    public Action<GroupProcess>? Crashing { get; set; }

    /// <summary>Deletes the record, or restores an earlier content.</summary>
    public void LoseData() => Record.Replace(_history.Count == 0 || Random.Chance(500) ? null : Random.Pick(_history));

    private static string Text(NameId id) =>
        NameScenario.AllNames.FirstOrDefault(name => NameId.Of(name) == id) ?? $"#{id.Partition}";

    private static string Text(MemberReport report) =>
        $"{report.Seat} lists {report.Listed}"
        + string.Concat(report.Holds.Select(hold => $", holds {Text(hold)}"))
        + string.Concat(report.Missing.First.Select(name => $", misses {name}"));

    private static string Text(Suspect suspect)
    {
        if (suspect.IsSetAside) return $"{Text(suspect.Id)} is set aside";
        string state = suspect.RunsOn == 0 ? "waits" : $"in step {suspect.Step}";
        return $"{Text(suspect.Id)} {state} after crash {suspect.Crashes}";
    }

    private void OnChanged()
    {
        LastWrite = _world.Scheduler.Now;
        if (Record.Content is not { } stored) return;
        _history.Add(stored);
        NamesState state = NamesFormat.Read(RecordEnvelope.Unwrap(stored.Content, NamesFormat.Key).Span)
            ?? throw new InvalidOperationException("A damaged second record was written.");
        _world.Narrate($"names: {string.Join("; ", state.Reports.Select(Text).Concat(state.Suspects.Select(Text)))}");
    }
}
