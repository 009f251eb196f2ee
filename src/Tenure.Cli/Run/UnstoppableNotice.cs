using System.Collections.Concurrent;
using Tenure.Cli.Output;

namespace Tenure.Cli.Run;

/// <summary>Notifies the operator about processes of a command that <c>tenure run</c> may not signal, as after <c>sudo</c>.</summary>
internal sealed class UnstoppableNotice(string scope)
{
    private const string Advice = "start tenure run as the command's user, or as root with CAP_KILL";

    private readonly ConcurrentDictionary<int, bool> _reported = [];

    /// <summary>The error of a job or a group that cannot go on beside such a process.</summary>
    public static string ExitReason(string scope) => $"'{scope}': the command could not be stopped, so this candidate exits";

    /// <summary>The process does not have to end yet.</summary>
    public void Warn(int process) =>
        Warning.Say($"'{scope}': no permission to signal process {process} of the command, so it would outlive its leadership; {Advice}");

    /// <summary>The process has to end. Each one is reported once.</summary>
    public void Report(int process)
    {
        if (!_reported.TryAdd(process, true)) return;
        Console.Error.WriteLine(
            $"tenure: '{scope}': cannot stop process {process} of the command: no permission to signal it. It may run beside the next "
            + $"leader's command. Kill it, and {Advice}");
    }
}
