using System.Diagnostics;
using System.Net.Sockets;

namespace Tenure.Testing;

/// <summary>
/// Waits for what cannot be awaited: the state of another process. It asks again and again until the response is there,
/// and fails loudly when the deadline passes.
/// </summary>
public static class Eventually
{
    /// <summary>How long a test waits before it calls a thing lost. Generous, because a busy machine is slow.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long a test waits for another process. On a busy machine, one that starts .NET and a driver can need more than a minute.
    /// </summary>
    public static readonly TimeSpan ProcessDeadline = 3 * Deadline;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The first response that is not null.</summary>
    public static async Task<T> HasAsync<T>(string what, Func<CancellationToken, Task<T?>> probe, TimeSpan? interval = null)
        where T : class
    {
        using var deadline = new CancellationTokenSource(ProcessDeadline);
        Exception? last = null;
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                long began = Stopwatch.GetTimestamp();
                if (await probe(deadline.Token) is { } answer)
                    return answer;
                await Task.Delay(interval ?? IntervalAfter(Stopwatch.GetElapsedTime(began)), deadline.Token);
            }
            catch (Exception exception) when (IsNoResponse(exception))
            {
                last = exception;
                // A server that is starting refuses at once, and needs the processor more than the next attempt does.
                await Task.Delay(3 * Interval);
            }
        }
        throw new TimeoutException($"Not within {ProcessDeadline.TotalSeconds} s: {what}.", last);
    }

    /// <summary>Returns when the condition holds.</summary>
    public static Task IsTrueAsync(string what, Func<CancellationToken, Task<bool>> probe, TimeSpan? interval = null) =>
        HasAsync(what, async cancellationToken => await probe(cancellationToken) ? "yes" : null, interval);

    /// <summary>Returns when the condition holds.</summary>
    public static Task IsTrueAsync(string what, Func<bool> probe) => IsTrueAsync(what, _ => Task.FromResult(probe()));

    /// <summary><c>HttpClient</c> does not wrap the socket's error if a server resets a connection that it has just accepted.</summary>
    public static bool IsNoResponse(Exception exception) =>
        exception is HttpRequestException or SocketException or IOException or OperationCanceledException;

    /// <summary>A probe that starts a process or opens a connection would otherwise keep a core busy.</summary>
    private static TimeSpan IntervalAfter(TimeSpan probe) => new(Math.Clamp(2 * probe.Ticks, Interval.Ticks, MaxInterval.Ticks));
}
