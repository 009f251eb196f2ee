using System.Runtime.Versioning;

namespace Tenure.Cli.Processes;

/// <summary>
/// Finds programs as a shell does. The framework would search the working directory first, where anybody may have put a
/// program.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static class ProgramPath
{
    public static string Resolve(string program) => program.Contains('/')
        ? Path.GetFullPath(program)
        : Search(program) ?? throw new CommandFailedException($"'{program}' is not in PATH{Advice(program)}", exitCode: 127);

    /// <summary>Refuses a program that could not start, for a caller that will start it much later.</summary>
    public static void Check(string program)
    {
        if (program.Contains('/') ? IsExecutable(program) : Search(program) is not null) return;
        string problem = program.Contains('/') ? "is not an executable file" : "is not in PATH";
        throw new UsageException($"the command '{program}' {problem}{Advice(program)}");
    }

    /// <summary>Cron passes its command to a shell, so its users give the whole line as one argument.</summary>
    private static string Advice(string program) =>
        program.Contains(' ') ? "; no shell is started, so put sh -c before a quoted command line" : "";

    private static string? Search(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(Path.GetFullPath(folder), program))
            .FirstOrDefault(IsExecutable);

    private static bool IsExecutable(string path) =>
        File.Exists(path)
            && (File.GetUnixFileMode(path) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0;
}
