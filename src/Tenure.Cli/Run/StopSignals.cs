using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>
/// What signals do to <c>tenure run</c> on a schedule or in a group. The first one is <see cref="TerminationSignal"/>'s, and
/// starts the drain timeout. The second one terminates the present runs, and the third one kills them. The signals do not end
/// this process before it has stored the result and released the lease.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class StopSignals(IStoppableCommand command, TimeProvider time)
{
    private static SignalHandlers? _asLongAsTheProcessLives;

    private readonly EndRequests _requests = new(time);

    /// <param name="notice">What the first signal does to a run in progress.</param>
    /// <param name="stopping">The first signal cancels it.</param>
    public void Start(string notice, CancellationToken stopping)
    {
        _asLongAsTheProcessLives = new SignalHandlers(TerminationSignal.Requests(), Receive);
        stopping.Register(() =>
        {
            if (command.IsRunning) Console.Error.WriteLine($"tenure: stopping: {notice}");
        });
    }

    private void Receive(PosixSignalContext context, Signal signal)
    {
        int request = _requests.Add();
        if (request > 2 && !command.Kill()) return; // The signal has its usual effect, for a user who does not want to wait.

        context.Cancel = true;
        if (request == 2) Console.Error.WriteLine(command.Terminate()
            ? "tenure: sent SIGTERM to the command; a third Ctrl-C or SIGTERM kills it"
            : SignalRelay.Releasing);
    }
}
