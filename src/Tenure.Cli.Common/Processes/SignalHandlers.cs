using System.Runtime.InteropServices;

namespace Tenure.Cli.Processes;

/// <summary>
/// Handles signals until it is disposed of. If there are several handlers, each one is called, and each one can cancel
/// the signal's usual effect.
/// </summary>
internal sealed class SignalHandlers : IDisposable
{
    private readonly PosixSignalRegistration[] _registrations;

    public SignalHandlers(IEnumerable<Signal> signals, Action<PosixSignalContext, Signal> handle) =>
        _registrations = [.. signals.Where(IsKnown)
            .Select(signal => PosixSignalRegistration.Create(Named(signal), context => handle(context, signal)))];

    public void Dispose()
    {
        foreach (PosixSignalRegistration registration in _registrations) registration.Dispose();
    }

    private static bool IsKnown(Signal signal) =>
        !OperatingSystem.IsWindows() || signal is Signal.HangUp or Signal.Interrupt or Signal.Quit or Signal.Terminate;

    private static PosixSignal Named(Signal signal) => signal switch
    {
        Signal.HangUp => PosixSignal.SIGHUP,
        Signal.Interrupt => PosixSignal.SIGINT,
        Signal.Quit => PosixSignal.SIGQUIT,
        Signal.Terminate => PosixSignal.SIGTERM,
        _ => (PosixSignal)Posix.Number(signal),
    };
}
