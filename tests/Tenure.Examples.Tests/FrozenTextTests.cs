namespace Tenure.Examples.Tests;

/// <summary>This project contains each example of the previous release, unless a step of docs/upgrading.md changes it.</summary>
public sealed class FrozenTextTests
{
    /// <summary>Each changed example, as examples.txt names it, with the heading of its step.</summary>
    private static readonly Dictionary<string, string> Steps = [];

    [Fact]
    public void Only_an_example_with_an_upgrade_step_differs_from_its_frozen_text()
    {
        string project = Path.Combine(SourceTree.Root, "tests/Tenure.Examples.Tests");
        string code = string.Concat(
            Directory.GetFiles(project, "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText).Select(Unindented));
        string[] examples = $"\n{File.ReadAllText(Released.Previous["examples.txt"])}".Split("\n## ")[1..];

        IEnumerable<string> changed =
            from example in examples
            let nameAndText = example.Split('\n', count: 2)
            where !nameAndText[1].Split("\n\n").All(paragraph => code.Contains(Unindented(paragraph), StringComparison.Ordinal))
            select nameAndText[0];

        examples.ShouldNotBeEmpty();
        changed.ShouldBe(Steps.Keys, ignoreOrder: true, $"Keep the example, or write an upgrade step and add it to {nameof(Steps)}.");
    }

    [Fact]
    public void Each_step_is_in_the_newest_section_of_the_upgrade_guide()
    {
        string newest = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/upgrading.md")).Split("\n## From ")[1].Split("\n## ")[0];

        Steps.Values.Where(step => !newest.Contains($"\n### {step}\n", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    private static string Unindented(string code) => $"\n{string.Join('\n', code.Trim().Split('\n').Select(line => line.Trim()))}\n";
}
