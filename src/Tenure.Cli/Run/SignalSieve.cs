using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>The possible sender of a signal to the guard.</summary>
internal enum SignalSender
{
    /// <summary><c>tenure run</c>, which passes on the signals that it receives.</summary>
    Run,

    /// <summary>A service manager, which sends a signal to every process of a service.</summary>
    Manager,

    /// <summary>
    /// Any other process. It may have sent the signal to all processes of the command, or only to those with the name
    /// <c>tenure</c>.
    /// </summary>
    Other,
}

/// <summary>
/// Decides when the command gets a signal that the guard received, so that the command gets each signal only once. For
/// example, systemd sends a signal to the guard, to <c>tenure run</c>, and to the command itself. Some programs stop
/// without cleaning up if they get the same signal twice.
/// </summary>
internal sealed class SignalSieve(TimeProvider time)
{
    /// <summary>How long a signal from an unknown sender waits before the command gets it, if the command still runs.</summary>
    public static readonly TimeSpan Doubt = TimeSpan.FromSeconds(3);

    /// <summary>
    /// If <c>tenure run</c> sends the same signal within this time after another sender, it is the same request.
    /// </summary>
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<Signal, long> _receivedAt = [];

    /// <summary>How long to wait with the signal; null if the command has already received it.</summary>
    public TimeSpan? DelayOf(Signal signal, SignalSender sender)
    {
        if (sender == SignalSender.Run)
            return _receivedAt.Remove(signal, out long receivedAt) && time.GetElapsedTime(receivedAt) < AtOnce ? null : TimeSpan.Zero;
        _receivedAt[signal] = time.GetTimestamp();
        return sender == SignalSender.Manager ? null : Doubt;
    }
}
