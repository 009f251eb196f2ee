using System.Text.RegularExpressions;

namespace Tenure.Testing;

/// <summary>What a program left behind that ran to its end.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Lines">Its standard output.</param>
/// <param name="ErrorLines">Its standard error.</param>
public sealed partial record CommandOutput(int ExitCode, IReadOnlyList<string> Lines, IReadOnlyList<string> ErrorLines)
{
    /// <summary>The standard output as one text, without the last line's end.</summary>
    public string Text => string.Join('\n', Lines);

    /// <summary>The standard error as one text, without the last line's end.</summary>
    public string ErrorText => string.Join('\n', ErrorLines);

    /// <summary>Fails the test unless the exit code is 0.</summary>
    /// <param name="context">What the message says before the output, such as the command line.</param>
    /// <exception cref="TimeoutException">The program gave up at its own deadline.</exception>
    public void ShouldSucceed(string context = "")
    {
        if (ExitCode == 0) return;
        ThrowIfTimedOut(context);
        ExitCode.ShouldBe(0, Describe(context));
    }

    /// <summary>Whether the program gave up at its own deadline.</summary>
    public bool HasTimedOut() => ExitCode != 0 && ErrorLines is [.., var last] && OwnDeadline().IsMatch(last);

    /// <summary>Throws a <see cref="TimeoutException"/> if the program gave up at its own deadline.</summary>
    public void ThrowIfTimedOut(string context = "")
    {
        if (HasTimedOut()) throw new TimeoutException(Describe(context));
    }

    private string Describe(string context) => $"{context}\n{Text}\n{ErrorText}".Trim();

    /// <summary>How the last line of etcdctl or tenure ends. A timeout that the server reports is a response.</summary>
    [GeneratedRegex(@"(context deadline exceeded\)?|no response in time|no response within \d+ ms)$")]
    private static partial Regex OwnDeadline();
}

/// <summary>Runs a program to its end.</summary>
public static class Command
{
    /// <summary>Runs a program to its end.</summary>
    public static async Task<CommandOutput> RunAsync(
        string program,
        IEnumerable<string> arguments,
        string input = "",
        IReadOnlyDictionary<string, string>? environment = null,
        string? workingDirectory = null,
        TimeSpan? within = null)
    {
        await using var process = ChildProcess.Start(program, arguments, environment, workingDirectory);
        await process.WriteToEndAsync(input);
        int exitCode = await process.WaitForExitAsync(within);
        return new CommandOutput(exitCode, process.Output.Lines, process.Errors.Lines);
    }
}
