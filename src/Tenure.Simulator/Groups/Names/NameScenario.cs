using Tenure.Protocols.Groups;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>What the work of one name does wherever it runs.</summary>
internal enum Defect
{
    None,

    /// <summary>It never returns after its cancellation.</summary>
    Stuck,

    Throws,
    KillsProcess,

    /// <summary>It returns at once, and so is called again and again.</summary>
    Returns,

    /// <summary>It throws after some seconds, and is sound from then on.</summary>
    ThrowsOnce,
}

/// <summary>What happens to a group of names after the faults.</summary>
internal enum Trial
{
    /// <summary>The same as in other groups.</summary>
    MembersChange,

    ListsDiffer,
    NameIsStuck,
    NameThrows,
    NameKills,
}

/// <summary>What the seed decides about the names of a group.</summary>
/// <param name="ForbiddenPermille">
/// The share of the processes that may not use the second record.
/// </param>
/// <param name="DefectDelay">How long a work runs before it throws, or kills its process.</param>
/// <param name="RestartDelay">How long the supervisor waits before it replaces that process.</param>
internal sealed record NameScenario(
    Trial Trial,
    int ForbiddenPermille,
    TimeSpan SetAsideTime,
    int? StartsPerSecond,
    TimeSpan DefectDelay,
    TimeSpan RestartDelay)
{
    public static readonly TimeSpan NamesInterval = TimeSpan.FromSeconds(2);

    /// <summary>The names that share their partition. Five are too many for a hash of each in a digest.</summary>
    public static IReadOnlyList<string> Sharing { get; } =
        [.. InOnePartition("a", count: 2), .. InOnePartition("b", count: 2), .. InOnePartition("c", count: 5)];

    /// <summary>All names that a list can have before a <see cref="TurnTrial"/>.</summary>
    public static IReadOnlyList<string> AllNames { get; } = [.. Sharing, "d", "e", "f"];

    public static NameScenario Draw(RandomStream random)
    {
        Trial trial = random.Pick(Enum.GetValues<Trial>());
        bool mustSetAside = trial == Trial.NameKills;
        return new(
            trial,
            ForbiddenPermille: mustSetAside || random.Chance(700) ? 0 : 400,
            SetAsideTime: TimeSpan.FromMinutes(mustSetAside || random.Chance(600) ? 5 : 0),
            StartsPerSecond: random.Chance(300) ? 30 : null,
            DefectDelay: TimeSpan.FromSeconds(random.Pick([0, 0.5, 3])),
            RestartDelay: TimeSpan.FromSeconds(random.Pick([0, 1, 10])));
    }

    /// <summary>Returns the names of this name's partition, including itself.</summary>
    public static IEnumerable<string> PartitionWith(string name) => AllNames.Where(other => other[0] == name[0]);

    private static IEnumerable<string> InOnePartition(string prefix, int count) => Enumerable.Range(0, 10_000)
        .Select(number => $"{prefix}{number}")
        .GroupBy(GroupLayout.Names.PartitionOf)
        .First(same => same.Count() == count);
}
