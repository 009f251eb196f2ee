namespace Tenure.TestRunner;

/// <summary>Records each project that passes, and skips those that have a record.</summary>
internal sealed class Resumption(
    PassedParts passed, Func<TestProject, Action<string>, Task<IReadOnlyList<TestResult>>> runProject)
{
    public async Task<IReadOnlyList<TestResult>> RunAsync(TestProject project, Action<string> testEnded)
    {
        if (passed.Find(project.Name) is { } earlier)
        {
            // The code may have changed since then, so these tests do not count as passed.
            TestResult skipped = new(project.Name, Class: "", Method: "", project.Name, Outcome.Skipped);
            return [.. Enumerable.Repeat(skipped with { Message = earlier.SkipReason }, earlier.Tests)];
        }

        IReadOnlyList<TestResult> results = await runProject(project, testEnded);
        int tests = results.Count(result => result.Outcome == Outcome.Passed);
        if (tests > 0 && results.All(result => result.Outcome != Outcome.Failed)) passed.Add(project.Name, tests);
        return results;
    }
}
