namespace Tenure.TestRunner;

/// <summary>The end of a run's output. It is short and complete, because a CI system may keep only the end.</summary>
internal sealed class Summary(IReadOnlyList<TestResult> results)
{
    private const int MaxFlaky = 3;
    private const int SlowestClasses = 10;

    public int Failed => Count(Outcome.Failed) + (HasTooManyFlaky ? Count(Outcome.Flaky) : 0);

    public string Counts =>
        $"{results.Count - Failed - Count(Outcome.Skipped)} passed, {Failed} failed, {Count(Outcome.Skipped)} skipped";

    private bool HasTooManyFlaky => Count(Outcome.Flaky) > MaxFlaky;

    public void WriteTo(TextWriter output)
    {
        WriteList(output, "Failed tests (their full output is in artifacts/tests):", Outcome.Failed);
        WriteList(
            output,
            HasTooManyFlaky
                ? $"Flaky tests, with their first failures. More than {MaxFlaky} fail the run:"
                : "Flaky tests, with their first failures:",
            Outcome.Flaky);

        output.WriteLine("Slowest classes:");
        IEnumerable<(string Name, double Seconds)> classes = results.Where(result => result.Class != "")
            .GroupBy(result => result.Class, (name, tests) => (name, tests.Sum(test => test.Duration.TotalSeconds)));
        foreach ((string name, double seconds) in classes.OrderByDescending(each => each.Seconds).Take(SlowestClasses))
            output.WriteLine($"{seconds,6:0} s  {name}");
        output.WriteLine(Counts);
    }

    private void WriteList(TextWriter output, string heading, Outcome outcome)
    {
        if (Count(outcome) == 0) return;
        output.WriteLine(heading);
        foreach (string line in FailureList.Lines([.. results.Where(result => result.Outcome == outcome)]))
            output.WriteLine(line);
    }

    private int Count(Outcome outcome) => results.Count(result => result.Outcome == outcome);
}
