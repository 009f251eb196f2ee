using System.Text.RegularExpressions;
using System.Xml.Linq;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>The results of one test host, which may have run the tests of several finders.</summary>
/// <param name="results">The full name of each test that ran, and its message if it failed.</param>
/// <param name="abortion">The output of a host that crashed or hung, or null.</param>
internal sealed partial class TestReport(IReadOnlyList<(string Test, string? Failure)> results, string? abortion)
{
    public static TestReport Read(string trxFile, int exitCode, string output)
    {
        (string Test, string? Failure)[] results = File.Exists(trxFile) ? [.. Results(trxFile)] : [];
        bool isAborted = output.Contains("Test Run Aborted", StringComparison.Ordinal)
            || (exitCode != 0 && results.All(result => result.Failure is null));
        return new TestReport(results, isAborted ? output : null);
    }

    /// <exception cref="BadInputException">None of the finder's tests ran.</exception>
    public Finding FindingOf(TestsFinder finder)
    {
        // The filter of `dotnet test` ignores case too.
        (string Test, string? Failure)[] own =
            [.. results.Where(result => result.Test.Contains(finder.NamePart, StringComparison.OrdinalIgnoreCase))];
        if (own.FirstOrDefault(result => result.Failure is not null) is (var test, { } failure))
            return new Finding(ShortName(test), null, 1, failure);
        if (abortion is not null) return new Finding(Finding.Hang, null, 1, abortion);
        return own.Length > 0
            ? Finding.Nothing(1)
            : throw new BadInputException($"no test of {finder.Project} with '{finder.NamePart}' in its name has run");
    }

    private static IEnumerable<(string Test, string? Failure)> Results(string trxFile) =>
        from result in XDocument.Load(trxFile).Descendants()
        where result.Name.LocalName == "UnitTestResult"
        let outcome = result.Attribute("outcome")!.Value
        where outcome != "NotExecuted"
        let text = result.Descendants().FirstOrDefault(element => element.Name.LocalName == "Message")
        select (result.Attribute("testName")!.Value, outcome == "Failed" ? ShouldlyPreamble().Replace(text?.Value ?? "", "") : null);

    /// <summary>Removes the namespace and the class from a test's name. The arguments stay; they may contain dots.</summary>
    private static string ShortName(string test)
    {
        int arguments = test.IndexOf('(', StringComparison.Ordinal);
        return arguments < 0 ? test.Split('.')[^1] : test[..arguments].Split('.')[^1] + test[arguments..];
    }

    /// <summary>Matches Shouldly's preamble, which would push the reason of a failure out of the report's line.</summary>
    [GeneratedRegex(@"^Shouldly\.\w+ : (Shouldly uses your source code.*\n)?")]
    private static partial Regex ShouldlyPreamble();
}
