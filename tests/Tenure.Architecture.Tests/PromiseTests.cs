using System.Xml.Linq;

namespace Tenure.Architecture.Tests;

/// <summary>Queries, alerts and project files that were written for the previous release go on working.</summary>
public sealed class PromiseTests
{
    /// <summary>An event may go with its cause, but a query for it must never find another one.</summary>
    [Fact]
    public void A_log_event_of_the_previous_release_keeps_its_number_and_its_name()
    {
        string[] released = Kept("events.txt");
        string[] present = [.. LogEvent.All.Select(each => $"{each.Id} {each.Name}")];
        HashSet<string> removed = [.. released.Except(present).SelectMany(line => line.Split(' '))];

        present.Except(released).Where(line => removed.Overlaps(line.Split(' '))).ShouldBeEmpty();
    }

    /// <summary>Other tests compare these pages with the code.</summary>
    [Fact]
    public void Every_metric_of_the_previous_release_still_has_its_name()
    {
        string[] pages = ["docs/reference/health-and-metrics.md", "docs/reference/server.md"];

        Kept("metrics.txt")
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
        Dictionary<string, string> before = Kept("dependencies.txt")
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

    private static string[] Kept(string name) => Lines($"tests/Released/{Lines("tests/Released/upgrade-from")[0]}/{name}");

    private static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Repository.Root, file));
}
