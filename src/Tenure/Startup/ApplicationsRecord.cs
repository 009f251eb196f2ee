using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Tenure.Records;

namespace Tenure.Startup;

/// <param name="Environment">That of the first deployed host of any application; empty if there was none.</param>
/// <param name="Owners">The owner of each job's, work's and group's name.</param>
/// <param name="Marks">The environment of each application. Version 0.1.1365 stores none.</param>
internal sealed record Applications(
    string Environment, Dictionary<string, NameOwner> Owners, ImmutableDictionary<string, EnvironmentMark> Marks);

/// <param name="Former">The application that the name is moving from, or empty. It may still start, or it could not be rolled back.</param>
internal sealed record NameOwner(string Application, string Former = "");

/// <param name="Name">The environment that the records belong to; empty if they belong to none.</param>
/// <param name="Others">Those that may have shared the records before the upgrade, and that no option names yet.</param>
/// <param name="OpenUntil">Until then, more of those are admitted, because each environment upgrades in its own time.</param>
internal sealed record EnvironmentMark(string Name, string[] Others, long OpenUntil = 0);

/// <summary>
/// Who uses a backend: a line with the format, one with the environment, and one for each name and each mark. All applications share this
/// record, so one conditional write takes all names or none.
/// </summary>
internal sealed class ApplicationsRecord(LeaderElection candidate) : Document<Applications>(candidate.OpenRecord("applications"))
{
    public const string Election = "tenure";

    private const string Header = "tenure-applications 1";

    /// <summary>No name has it. So version 0.1.1365 takes a mark's line for a name that it does not use, and keeps it.</summary>
    private const char Separator = '\u001f';

    protected override Applications Missing => new("", [], []);

    protected override Applications Parse(ReadOnlySpan<byte> content)
    {
        string[][] lines = [.. Encoding.UTF8.GetString(content).Split('\n').Select(line => line.Split('\t'))];
        if (lines is not [[Header], [var environment], .. var rows] || rows.Any(row => row.Length != 3)) throw Damaged();
        ILookup<bool, string[]> byMark = rows.DistinctBy(row => row[0]).ToLookup(row => row[0].StartsWith(Separator));
        return new(
            environment,
            byMark[false].ToDictionary(row => row[0], row => new NameOwner(row[1], row[2])),
            byMark[true].ToImmutableDictionary(row => row[0][1..], row => ParseMark(row[1], row[2].Split(Separator))));
    }

    protected override byte[] Serialize(Applications state)
    {
        IEnumerable<string> names = state.Owners.Select(name => $"{name.Key}\t{name.Value.Application}\t{name.Value.Former}");
        IEnumerable<string> marks =
            from mark in state.Marks
            let upgrade = string.Join(Separator, [mark.Value.OpenUntil.ToString(CultureInfo.InvariantCulture), .. mark.Value.Others])
            select $"{Separator}{mark.Key}\t{mark.Value.Name}\t{upgrade}";
        return Encoding.UTF8.GetBytes(string.Join('\n', [Header, state.Environment, .. names, .. marks]));
    }

    private EnvironmentMark ParseMark(string name, string[] upgrade) =>
        long.TryParse(upgrade[0], CultureInfo.InvariantCulture, out long openUntil) ? new(name, upgrade[1..], openUntil) : throw Damaged();

    private LeaderElectionException Damaged() => new($"{Name} is damaged, or from a later version of Tenure", isTransient: false);
}
