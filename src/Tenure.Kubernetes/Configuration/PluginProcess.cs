using System.ComponentModel;
using System.Diagnostics;

namespace Tenure.Kubernetes.Configuration;

/// <summary>Runs a credential plugin once, and reads its response.</summary>
internal static class PluginProcess
{
    /// <summary>
    /// The longest response, in characters. A token with all groups of a large company has a tenth of this length.
    /// </summary>
    private const int MaxResponse = 1 << 18;

    private const int LongestComplaint = 300;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    /// <exception cref="ConfigurationException">The plugin gave no response.</exception>
    public static async Task<string> RunAsync(PluginCommand command)
    {
        using Process process = Start(command);
        using CancellationTokenSource late = new(WaitTimeout);
        try
        {
            process.StandardInput.Close();
            Task<string> complaints = ReadAsync(process.StandardError, late.Token);
            string output = await ReadAsync(process.StandardOutput, late.Token);
            if (output.Length == MaxResponse)
                throw new ConfigurationException($"{command.Place}: {command.Program} printed more than {MaxResponse} characters");
            string complaint = await complaints;
            await process.WaitForExitAsync(late.Token);
            return process.ExitCode == 0
                ? output
                : throw new ConfigurationException(
                    $"{command.Place}: {command.Program} failed with exit code {process.ExitCode}{LastLine(complaint)}");
        }
        catch (OperationCanceledException exception)
        {
            throw new ConfigurationException(
                $"{command.Place}: {command.Program} gave no response within {WaitTimeout.TotalSeconds:0} s", exception);
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    private static Process Start(PluginCommand command)
    {
        ProcessStartInfo start = new(command.Program, command.Arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
        };
        foreach ((string name, string value) in command.Environment) start.Environment[name] = value;
        start.Environment["KUBERNETES_EXEC_INFO"] = command.Question;
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new ConfigurationException($"{command.Place}: cannot start {command.Program}: {exception.Message}", exception);
        }
    }

    private static async Task<string> ReadAsync(StreamReader stream, CancellationToken cancellationToken)
    {
        char[] text = new char[MaxResponse];
        return new string(text, 0, await stream.ReadBlockAsync(text, cancellationToken));
    }

    private static string LastLine(string complaint) =>
        complaint.Split('\n').LastOrDefault(line => !string.IsNullOrWhiteSpace(line))?.Trim() is { } last
            ? $": {(last.Length > LongestComplaint ? last[..LongestComplaint] : last)}"
            : "";
}
