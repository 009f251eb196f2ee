using System.Text.RegularExpressions;

namespace Tenure.TestRunner;

/// <summary>Runs each test that failed only by a deadline once more, while nothing else runs.</summary>
/// <param name="repeat">Runs all rows of a test's method, unless it has the trait of a test about liveness.</param>
internal sealed partial class Repetition(Func<TestResult, Task<IReadOnlyList<TestResult>>> repeat, TextWriter output)
{
    /// <summary>With more, the run has failed in any case, and each repetition can take minutes.</summary>
    public const int MaxMethods = 10;

    /// <summary>Returns the same results, but those that passed the second time are flaky.</summary>
    public async Task<IReadOnlyList<TestResult>> RunAsync(IReadOnlyList<TestResult> results)
    {
        Dictionary<TestResult, TestResult> repeated = [];
        IEnumerable<TestResult[]> methods = results.Where(result => result.Outcome == Outcome.Failed)
            .GroupBy(result => (result.Project, result.Class, result.Method), (_, rows) => rows.ToArray())
            .Where(rows => rows.All(MayBeRepeated));
        foreach (TestResult[] rows in methods.Take(MaxMethods))
        {
            output.WriteLine($"{rows[0].Class}.{rows[0].Method} missed a deadline.");
            IReadOnlyList<TestResult> second = await repeat(rows[0]);
            output.WriteLine(second.Count == 0
                ? "    It is about liveness, and is not repeated."
                : $"    Once more, alone: {new Summary(second).Counts}");
            foreach (TestResult row in rows) repeated[row] = Judge(row, second);
        }

        return [.. results.Select(result => repeated.GetValueOrDefault(result, result))];
    }

    private static bool MayBeRepeated(TestResult test) =>
        test.Method != "" && MissedDeadline().IsMatch(test.Message) && !Liveness().IsMatch($"{test.Class}.{test.Method}");

    private static TestResult Judge(TestResult first, IReadOnlyList<TestResult> second)
    {
        if (second.FirstOrDefault(result => result.Outcome == Outcome.Failed) is { } again)
            return first with { Message = $"Alone: {again.Message.Split('\n')[0]}\nAt first: {first.Message}" };
        bool hasPassed = second.Any(result => result.Name == first.Name && result.Outcome == Outcome.Passed);
        return hasPassed ? first with { Outcome = Outcome.Flaky } : first;
    }

    /// <summary>
    /// xunit's message begins with the exception's type. An assertion that failed is a wrong result, even if its text
    /// or its inner exception is about a timeout.
    /// </summary>
    [GeneratedRegex("""
        \A(?: [\w.]+TimeoutException\ :
            | Grpc\.Core\.RpcException\ :\ Status\(StatusCode="DeadlineExceeded"
            | [\w.]+\.(?:TaskCanceled|Npgsql)Exception\ :.*\n----\ System\.TimeoutException\ : )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex MissedDeadline();

    /// <summary>A test with one of these words in its name needs no trait: a missed deadline is its wrong result.</summary>
    [GeneratedRegex("""
        (?: (?<![A-Za-z]) | (?=[A-Z]) )
        (?i: hang | hung | deadlock | stall | starv | stuck | liveness | progress | for_?ever | at_once | in_time(?![a-z]) )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Liveness();
}
