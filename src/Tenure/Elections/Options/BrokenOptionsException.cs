using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// A host was started with options that break rules. The person who configures the host must correct them; the code is
/// not at fault. The host logs the exception, and the process ends with it. The exception has no stack trace, because
/// two traces of the framework's calls would hide the line that names the option.
/// </summary>
internal sealed class BrokenOptionsException(string? election, Type options, IEnumerable<string> problems)
    : OptionsValidationException(election ?? "", options, problems)
{
    public override string? StackTrace => null;

    public static BrokenOptionsException Of(string election, IOptionTable options, IEnumerable<string> problems) =>
        new(election, options.GetType(), [.. problems.Select(problem => $"{options.Subject(election)}: {problem}")]);

    public static void ThrowIfAny(string election, IOptionTable options, IEnumerable<string> problems)
    {
        string[] found = [.. problems];
        if (found.Length > 0) throw Of(election, options, found);
    }
}
