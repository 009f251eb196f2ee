using System.Text.RegularExpressions;
using Tenure.Lab.Learn;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Learn;

/// <summary>
/// Runs the command of each page of the guide as its reader would type it, and looks for the lines that the page shows.
/// The simulator gives the same numbers each time. With real processes, times, tokens and other numbers may differ.
/// </summary>
[Trait("Category", "All")]
public sealed partial class GuideTests
{
    private const string Folder = "docs/guide";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    public static TheoryData<int> Pages => [.. Enumerable.Range(1, GuidePage.Count)];

    [Fact]
    public void Every_page_has_a_question_a_solution_and_a_command()
    {
        GuidePage.All.Select(page => page.Number).ShouldBe(Enumerable.Range(1, GuidePage.Count));
        GuidePage.All.ShouldAllBe(page => page.Question.EndsWith('?') && page.Solution.Count > 0);
        string overview = Read("README.md");
        GuidePage.All.ShouldAllBe(page => overview.Contains($"({page.File})", StringComparison.Ordinal));
    }

    /// <summary>The terminal shows the responses as they are.</summary>
    [Fact]
    public void Solutions_have_no_markup() =>
        GuidePage.All.SelectMany(page => page.Solution.Append(page.Question))
            .ShouldAllBe(text => !text.Contains("](") && !text.Contains('*') && !text.Contains('`'));

    [SkippableTheory]
    [MemberData(nameof(Pages))]
    public async Task The_command_of_a_page_shows_what_the_page_says(int number)
    {
        GuidePage page = GuidePage.All[number - 1];
        if (page.CommandLine.Contains("services", StringComparison.Ordinal)) RequireServices();
        using var home = new TempFolder();

        CommandOutput shown = await Command.RunAsync(
            "sh",
            ["-c", $"tenure() {{ {TenureCommand.Program} '{TenureCommand.File}' \"$@\"; }}\n{page.CommandLine}"],
            environment: new Dictionary<string, string> { ["XDG_STATE_HOME"] = home.FullName },
            within: WaitTimeout);

        shown.ExitCode.ShouldBe(0, $"{shown.Text}\n{shown.ErrorText}");
        Queue<string> claimed = new(Claims(Read(page.File)));
        claimed.Count.ShouldBeGreaterThan(1);
        foreach (string line in shown.Lines)
            if (claimed.TryPeek(out string? next) && Shape(line, IsSimulated(page)) == Shape(next, IsSimulated(page))) claimed.Dequeue();
        claimed.ShouldBeEmpty($"{page.File} shows these lines, and the command does not, or in another order:\n{shown.Text}");
    }

    private static void RequireServices()
    {
        Installed.Program("etcd", "etcd-server");
        ZooKeeperServer.Require();
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(SourceTree.Root, Folder, page));

    /// <summary>The lines of the output that the page shows.</summary>
    private static IEnumerable<string> Claims(string page) =>
        Output().Match(page).Groups["lines"].Value.Split('\n').Where(line => !string.IsNullOrWhiteSpace(line));

    private static bool IsSimulated(GuidePage page) => page.Arguments is ["compare", not "services", ..];

    /// <summary>The line without numbers that may differ, and without the spaces that depend on them.</summary>
    private static string Shape(string line, bool areNumbersFixed) =>
        Spaces().Replace(areNumbersFixed ? line : Number().Replace(line, "#"), " ").Trim();

    [GeneratedRegex("^```text\n(?<lines>.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Output();

    [GeneratedRegex("[0-9]+([.,][0-9]+)*")]
    private static partial Regex Number();

    [GeneratedRegex(" +")]
    private static partial Regex Spaces();
}
