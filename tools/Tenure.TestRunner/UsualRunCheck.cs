using System.Text.RegularExpressions;

namespace Tenure.TestRunner;

/// <summary>
/// Tests that the usual run has kept what it must have. It judges by the run's own results, so it needs no second idea
/// of which tests the traits and filters select.
/// </summary>
/// <param name="root">The repository's folder.</param>
/// <param name="countsSkipped">Outside CI, a test is also skipped if the machine lacks its server.</param>
internal sealed partial class UsualRunCheck(string root, IReadOnlyList<TestResult> results, bool countsSkipped)
{
    private const string Guarantees = "docs/dev/promise-tests.md";

    /// <summary>The share of the mutants whose finder must be in the usual run.</summary>
    private const double MinMutantShare = 0.9;

    private readonly TestResult[] _ran = [.. results.Where(result => countsSkipped || result.Outcome != Outcome.Skipped)];

    public IReadOnlyList<TestResult> Run(TextWriter output) => [CheckPromises(), CheckMutants(output)];

    private TestResult CheckPromises()
    {
        HashSet<string> ran = [.. _ran.Select(result => result.Method)];
        List<string> problems = [];
        // Each section of the page is one promise.
        foreach (string section in File.ReadAllText(Path.Combine(root, Guarantees)).Split("\n## ").Skip(1))
        {
            string[] tests = [.. TestName().Matches(section).Select(name => name.Value)];
            if (tests.Length == 0) problems.Add($"\"{section.Split('\n')[0]}\" in {Guarantees} names no test.");
            problems.AddRange(tests.Except(ran).Select(test => $"{Guarantees} names {test}, which ./test has not run."));
        }

        return Result("Each_promise_has_its_tests_in_the_usual_run", problems);
    }

    private TestResult CheckMutants(TextWriter output)
    {
        string[] mutants = Directory.GetFiles(Path.Combine(root, "tests/mutants"), "*.mutant", SearchOption.AllDirectories);
        string[] left = [.. mutants.Where(mutant => !HasFinder(mutant)).Select(mutant => Path.GetFileNameWithoutExtension(mutant))];
        int covered = mutants.Length - left.Length;
        output.WriteLine($"The finders of {covered} of {mutants.Length} mutants are in this run.");
        return Result(
            "Nine_of_ten_mutants_have_their_finder_in_the_usual_run",
            covered >= MinMutantShare * mutants.Length ? [] : ["Only ./test all has the finders of:", .. left.Order()]);
    }

    private bool HasFinder(string mutant)
    {
        string finder = File.ReadLines(mutant).First(line => line.StartsWith("finder:", StringComparison.Ordinal));
        (string project, string namePart) = finder.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..] switch
        {
            ["tests", var named, var part] => (named, part),
            ["simulator", ..] => ("Tenure.Simulator.Tests", "or_find_a_mutant"),
            ["search", ..] => ("Tenure.Simulator.Tests", ".Search."),
            _ => ("Tenure.Simulator.Tests", ".CrashPoints."),
        };
        return _ran.Any(result => result.Project == project && result.Name.Contains(namePart, StringComparison.OrdinalIgnoreCase));
    }

    private static TestResult Result(string name, List<string> problems) =>
        new(nameof(UsualRunCheck), Class: "", Method: "", name, problems.Count == 0 ? Outcome.Passed : Outcome.Failed)
        {
            Message = string.Join('\n', problems),
        };

    [GeneratedRegex("(?<=`)[A-Z][A-Za-z]*(_[A-Za-z0-9]+){3,}(?=`)")]
    private static partial Regex TestName();
}
