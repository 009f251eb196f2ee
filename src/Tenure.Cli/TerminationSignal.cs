using System.Runtime.InteropServices;
using Tenure.Cli.Processes;

namespace Tenure.Cli;

/// <summary>
/// Turns the first signal that asks the process to end into a cancellation, so that the process can finish properly. A
/// second signal ends the process at once, because a user who presses Ctrl-C twice does not want to wait. Only a
/// temporary directory is still deleted, because nobody else knows of it. Other handlers in the process can prevent the
/// effect of a second signal: <c>tenure run</c> must not end before its command.
/// </summary>
internal sealed class TerminationSignal : IDisposable
{
    private readonly CancellationTokenSource _requested = new();
    private readonly HashSet<int> _received = [];
    private readonly SignalHandlers _handlers;

    public TerminationSignal() => _handlers = new SignalHandlers(Requests(), (context, signal) => Request(context, Posix.Number(signal)));

    public CancellationToken Token => _requested.Token;

    /// <summary>The number of the first signal; 0 if there was none.</summary>
    public int Number { get; private set; }

    /// <summary>
    /// Ends the process with the signal that it received, if the exit code says that a signal ended it. Service
    /// managers treat this as a success, and a shell reports the same code. Call it last, after all other clean-up.
    /// </summary>
    /// <returns>The exit code. The method returns only on Windows and in the first process of a container, because no
    /// signal ends a process there.</returns>
    public int EndWith(int exitCode)
    {
        int number = exitCode - ExitCode.EndedBy(0);
        bool isOurs;
        lock (_received) isOurs = _received.Contains(number);
        bool canEndBySignal = !OperatingSystem.IsWindows() && Environment.ProcessId != 1;
        if (isOurs && canEndBySignal) AppDomain.CurrentDomain.ProcessExit += (_, _) => Posix.EndSelf(number);
        return exitCode;
    }

    public void Dispose()
    {
        _handlers.Dispose();
        _requested.Dispose();
    }

    /// <summary>
    /// The signals with which container images and service managers ask a process to end. A terminal also sends one of
    /// them when its size changes, so it counts only if there is no terminal.
    /// </summary>
    public static Signal[] Requests() =>
    [
        Signal.HangUp, Signal.Interrupt, Signal.Quit, Signal.User1, Signal.User2, Signal.Terminate,
        .. Posix.HasTerminal() ? Array.Empty<Signal>() : [Signal.WindowChange],
    ];

    private void Request(PosixSignalContext context, int number)
    {
        lock (_received) _received.Add(number);
        bool isFirst = Number == 0;
        if (isFirst || TemporaryDirectory.IsAnyLeft) context.Cancel = true;
        if (!isFirst) return;
        Number = number;
        _requested.Cancel();
    }
}
