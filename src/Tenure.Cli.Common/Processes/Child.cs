using System.Diagnostics;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Processes;

/// <summary>
/// A process of this program that we started. We receive its lines as it writes them, and it ends when this object is
/// disposed of. Its standard input is a pipe from this process. When the pipe closes, the child stops.
/// </summary>
internal sealed class Child : IAsyncDisposable
{
    private const int ErrorLinesKept = 20;

    private readonly Process _process;
    private readonly Queue<string> _errors = new();

    private Child(Process process) => (_process, Id) = (process, process.Id);

    /// <summary>The process id. It stays known after the process has ended.</summary>
    public int Id { get; }

    /// <summary>The last lines of the standard error output, to explain why the process ended.</summary>
    public string Errors
    {
        get
        {
            lock (_errors) return string.Join('\n', _errors);
        }
    }

    /// <param name="line">Receives each line of the standard output, one at a time.</param>
    /// <param name="maxHeapBytes">The limit of the child's heap, unless the user has set one.</param>
    public static async Task<Child> StartAsync(IEnumerable<string> arguments, Action<string> line, long? maxHeapBytes = null)
    {
        ProcessStartInfo info = OwnProgram.Start(arguments);
        info.RedirectStandardInput = true;
        info.RedirectStandardOutput = true;
        info.RedirectStandardError = true;
        // These processes live for about a minute. Optimising their code later would cost more time than it saves.
        info.Environment["DOTNET_TieredPGO"] = "0";
        // A killed process cannot delete the pipe where it waits for debuggers.
        info.Environment["DOTNET_EnableDiagnostics"] = "0";
        if (maxHeapBytes is { } bytes) info.Environment.TryAdd("DOTNET_GCHeapHardLimit", $"{bytes:X}");
        // Arguments configure these processes. The variables are for a server that a user starts.
        foreach (string variable in info.Environment.Keys.Where(IsForServers).ToArray()) info.Environment.Remove(variable);
        var child = new Child(await ChildLauncher.StartAsync(info));
        child._process.OutputDataReceived += (_, output) => { if (output.Data is { } text) line(text); };
        child._process.ErrorDataReceived += (_, output) => { if (output.Data is { } text) child.Keep(text); };
        child._process.BeginOutputReadLine();
        child._process.BeginErrorReadLine();
        return child;
    }

    public void Notify(string line)
    {
        try
        {
            _process.StandardInput.WriteLine(line);
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The process has ended, and the caller that waits for its response will notice that.
        }
    }

    /// <summary>
    /// Sends a signal. It does nothing if the process has ended, because its id may already belong to another process.
    /// </summary>
    public void Send(Signal signal)
    {
        if (!_process.HasExited) _ = Posix.Send(_process.Id, signal);
    }

    public Task WaitForExitAsync(CancellationToken cancellationToken = default) => _process.WaitForExitAsync(cancellationToken);

    /// <summary>Kills the process and waits for its end.</summary>
    public async Task KillAsync()
    {
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private static bool IsForServers(string variable) =>
        variable == CommonOptions.LedgerVariable || variable.StartsWith("ETCD_", StringComparison.Ordinal);

    private void Keep(string error)
    {
        lock (_errors)
        {
            _errors.Enqueue(error);
            if (_errors.Count > ErrorLinesKept) _errors.Dequeue();
        }
    }
}
