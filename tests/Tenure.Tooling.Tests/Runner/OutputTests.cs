using Tenure.TestRunner;

namespace Tenure.Tooling.Tests.Runner;

public sealed class OutputTests
{
    private readonly StringWriter _output = new();

    private string[] Lines => $"{_output}".TrimEnd().Split('\n');

    [Fact]
    public async Task Projects_start_longest_first_and_each_reports_its_counts_and_its_skips()
    {
        IReadOnlyList<TestResult> results = [Test(1, Outcome.Passed), Test(2, Outcome.Skipped) with { Message = "No etcd." }];

        await new Scheduler((_, _) => Task.FromResult(results), _output)
            .RunAsync([new("Store", IsCpuBound: true, Seconds: 9), new("Wire", IsCpuBound: true, Seconds: 10)], Task.CompletedTask);

        Lines[0].ShouldContain("Wire: 1 passed, 0 failed, 1 skipped, in ");
        Lines[1].ShouldBe("    skipped 1: No etcd.");
        Lines[2].ShouldContain("Store: ");
    }

    [Fact]
    public async Task Only_projects_that_compute_start_before_the_servers_are_ready_and_each_runs_once()
    {
        TaskCompletionSource prepared = new();
        Task<IReadOnlyList<TestResult>> passed = Task.FromResult<IReadOnlyList<TestResult>>([Test(1, Outcome.Passed)]);

        Task<IReadOnlyList<TestResult>> run = new Scheduler((_, _) => passed, TextWriter.Synchronized(_output))
            .RunAsync([new("Sql"), new("Redis"), new("Wire", IsCpuBound: true)], prepared.Task);

        Lines.ShouldHaveSingleItem().ShouldContain("Wire: ");
        prepared.SetResult();
        (await run).Count.ShouldBe(3);
    }

    [Fact]
    public void The_output_ends_with_the_ten_slowest_classes_and_the_counts()
    {
        TestResult[] tests = [.. Enumerable.Range(1, 12).Select(number => Test(number, Outcome.Passed))];

        new Summary([.. tests, Test(7, Outcome.Skipped)]).WriteTo(_output);

        Lines[..3].ShouldBe(["Slowest classes:", "    14 s  Class7", "    12 s  Class12"]);
        Lines[10..].ShouldBe(["     3 s  Class3", "12 passed, 0 failed, 1 skipped"]);
    }

    [Fact]
    public void The_list_of_many_failures_with_long_messages_stays_short_and_names_each()
    {
        string message = string.Concat(Enumerable.Repeat($"{new string('x', 1000)}\n", 20));
        TestResult[] tests = [.. Enumerable.Range(10, 30).Select(number => Test(number, Outcome.Failed) with { Message = message })];

        new Summary(tests).WriteTo(_output);

        $"{_output}".Length.ShouldBeLessThan(11_000);
        tests.Select(test => $"- {test.Name}").ShouldBeSubsetOf(Lines);
    }

    private static TestResult Test(int number, Outcome outcome) =>
        new("Wire", $"Class{number}", "Put", $"Class{number}.Put", outcome) { Duration = TimeSpan.FromSeconds(number) };
}
