using System.Xml.Linq;

namespace Tenure.Architecture.Tests;

/// <summary>Programs that were written for a release go on working. What each had is in tests/Released.</summary>
public sealed class PromiseTests
{
    private const string Kept = "tests/Released";

    public static TheoryData<string> Releases =>
        [.. Directory.GetDirectories(Path.Combine(Repository.Root, Kept)).Select(folder => Path.GetFileName(folder))];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_public_member_of_a_release_is_still_there(string release) =>
        Members($"{Kept}/{release}/api").Except(Members("tests/Tenure.Architecture.Tests/Approved")).ShouldBeEmpty();

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_log_event_of_a_release_still_has_its_number_and_its_name(string release) =>
        Lines($"{Kept}/{release}/events.txt")
            .Except(LogEvent.All.Select(each => $"{each.Id} {each.Name}"))
            .ShouldBeEmpty();

    /// <summary>Other tests compare these pages with the code.</summary>
    [Fact]
    public void Every_metric_of_a_release_still_has_its_name()
    {
        string[] pages = ["docs/reference/health-and-metrics.md", "docs/reference/server.md"];

        KeptFiles("metrics.txt").SelectMany(Lines)
            .Except(pages.SelectMany(Lines).SelectMany(ManualTable.CodeIn))
            .ShouldBeEmpty();
    }

    /// <summary>
    /// A lower version takes API from a program that does not name the dependency. A higher one fails the restore of a
    /// program that does. <c>PackageTests</c> checks that the packages require the versions in <c>Lowest</c>.
    /// </summary>
    [Fact]
    public void A_dependency_keeps_the_version_of_the_previous_release_or_has_an_upgrade_note()
    {
        Dictionary<string, string> before = Lines($"{Kept}/{Lines($"{Kept}/upgrade-from")[0]}/dependencies.txt")
            .Select(line => line.Split(' '))
            .ToDictionary(words => words[0], words => words[1]);
        Dictionary<string, string> now = XDocument.Parse(Repository.Read("Directory.Packages.props")).Descendants()
            .Where(each => each.Attribute("Lowest") is not null)
            .ToDictionary(each => each.Attribute("Include")!.Value, each => each.Attribute("Lowest")!.Value);

        IEnumerable<string> changes =
            from name in before.Keys.Union(now.Keys)
            where before.GetValueOrDefault(name) != now.GetValueOrDefault(name)
            select $"| {name} | {before.GetValueOrDefault(name, "none")} | {now.GetValueOrDefault(name, "none")} |";

        string newestEntry = Repository.Read("CHANGELOG.md").Split("\n## ")[1];
        changes.Where(row => !newestEntry.Contains(row, StringComparison.Ordinal))
            .ShouldBeEmpty("Keep the version, or add these rows to the upgrade notes in CHANGELOG.md.");
    }

    private static string[] KeptFiles(string name) =>
        Directory.GetFiles(Path.Combine(Repository.Root, Kept), name, SearchOption.AllDirectories);

    private static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Repository.Root, file));

    /// <summary>Each type, without what it is derived from, and each member with its type's name.</summary>
    private static IEnumerable<string> Members(string folder)
    {
        foreach (string file in Directory.GetFiles(Path.Combine(Repository.Root, folder)))
        {
            string type = "";
            foreach (string line in File.ReadLines(file))
            {
                if (!line.StartsWith(' ')) type = line.Split(" : ")[0].Split(' ')[^1];
                yield return line.StartsWith(' ') ? $"{type}: {line.Trim()}" : type;
            }
        }
    }
}
