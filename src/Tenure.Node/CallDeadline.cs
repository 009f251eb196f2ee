namespace Tenure.Node;

/// <summary>
/// When the client of the running call gives up. It flows with the call's own code, so that an overloaded member does not
/// send a write whose response nobody would get.
/// </summary>
internal sealed class CallDeadline(TimeSpan timeout, TimeProvider time, CancellationToken call)
{
    private static readonly AsyncLocal<CallDeadline?> Running = new();

    private readonly CancellationToken _call = call;
    private readonly long _began = time.GetTimestamp();

    private TimeSpan Remaining => timeout - time.GetElapsedTime(_began);

    /// <summary>Returns null without a deadline, and for work that has another token, because it outlasts the call.</summary>
    public static TimeSpan? RemainingFor(CancellationToken token) =>
        Running.Value is { } deadline && deadline._call == token ? deadline.Remaining : null;

    /// <summary>From now on, the deadline applies to the calling method, and to all that it calls and awaits.</summary>
    public void Enter() => Running.Value = this;
}
