namespace Tenure;

/// <summary>
/// A host was started although its fence is missing, or is for another election. An operator must correct that; the code
/// is not at fault. The host logs the exception, and the process ends with it. The exception has no stack trace, because
/// two traces of the framework's calls would hide the line that says what to do.
/// </summary>
internal sealed class UnfitFenceException(FenceProblem problem, string message) : FenceException(problem, message)
{
    public override string? StackTrace => null;
}
