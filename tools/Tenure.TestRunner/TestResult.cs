namespace Tenure.TestRunner;

internal enum Outcome
{
    Passed,
    Failed,
    Skipped,

    /// <summary>The test missed a deadline, and passed when it ran alone.</summary>
    Flaky,
}

/// <summary>The result of a test, or of one row of a theory.</summary>
/// <param name="Name">The full name, with the arguments of a row.</param>
internal sealed record TestResult(string Project, string Class, string Method, string Name, Outcome Outcome)
{
    public TimeSpan Duration { get; init; }

    /// <summary>The first failure, or the reason of a skip.</summary>
    public string Message { get; init; } = "";

    public string StackTrace { get; init; } = "";

    /// <summary>A failure that belongs to no test, such as a crash of the test host.</summary>
    public static TestResult Aborted(string project, string output) =>
        new(project, Class: "", Method: "", $"{project}, whose run was aborted", Outcome.Failed) { Message = output };
}
