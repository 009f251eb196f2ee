using System.Text.RegularExpressions;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>The results of one test host, which may have run the tests of several finders.</summary>
/// <param name="abortion">How the host crashed or hung, or null.</param>
internal sealed partial class TestReport(IReadOnlyList<TestOutcome> results, string? abortion)
{
    /// <exception cref="BadInputException">None of the finder's tests ran.</exception>
    public Finding FindingOf(TestsFinder finder)
    {
        TestOutcome[] own = [.. results.Where(result => result.Test.Contains(finder.NamePart, StringComparison.OrdinalIgnoreCase))];
        if (own.FirstOrDefault(result => result.Failure is not null) is (var test, { } failure))
            return new Finding(ShortName(test), null, 1, ShouldlyPreamble().Replace(failure, ""));
        if (abortion is not null) return new Finding(Finding.Hang, null, 1, abortion);
        return own.Length > 0
            ? Finding.Nothing(1)
            : throw new BadInputException($"no test of {finder.Project} with '{finder.NamePart}' in its name has run");
    }

    /// <summary>Removes the namespace and the class from a test's name. The arguments stay; they may contain dots.</summary>
    private static string ShortName(string test)
    {
        int arguments = test.IndexOf('(', StringComparison.Ordinal);
        return arguments < 0 ? test.Split('.')[^1] : test[..arguments].Split('.')[^1] + test[arguments..];
    }

    /// <summary>Matches Shouldly's preamble, which would push the reason of a failure out of the report's line.</summary>
    [GeneratedRegex(@"^(Shouldly\.\w+ : )?(Shouldly uses your source code.*\n)?")]
    private static partial Regex ShouldlyPreamble();
}

/// <summary>The full name of a test that ran, and its message if it failed.</summary>
internal sealed record TestOutcome(string Test, string? Failure);
