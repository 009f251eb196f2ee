namespace Tenure.Connections;

/// <summary>
/// Gives attempts more time where a new connection takes longer than a request may: for DNS, TLS or a proxy. A server
/// that hangs looks the same as one that is slow to connect. So the extra time is granted only when every server has
/// timed out in a row, and waiting delays no failover. It stays for a while after an attempt has needed it.
/// </summary>
/// <param name="attemptTimeout">The usual timeout.</param>
/// <param name="servers">How many servers there are.</param>
/// <param name="time">The clock.</param>
internal sealed class ConnectAllowance(TimeSpan attemptTimeout, int servers, TimeProvider time)
{
    /// <summary>How much longer than a request a connection may take. The framework's HTTP client waits no longer.</summary>
    public static readonly TimeSpan Extra = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly HashSet<int> _timedOut = [];
    private long? _neededAt;

    /// <summary>The timeout of the next attempt.</summary>
    public TimeSpan Timeout
    {
        get
        {
            lock (_gate) return _timedOut.Count == servers || (_neededAt is { } then && time.GetElapsedTime(then) < Memory)
                ? attemptTimeout + Extra
                : attemptTimeout;
        }
    }

    /// <summary>Retries a read while the next attempt goes to another server, or has more time to connect.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> read)
    {
        for (int left = servers; ; left--)
        {
            TimeSpan timeout = Timeout;
            try
            {
                return await read();
            }
            catch (LeaderElectionException exception) when (exception.IsTransient && (left > 1 || Timeout > timeout))
            {
                // The caller gets the error of the last attempt.
            }
        }
    }

    /// <param name="server">The server's index.</param>
    public void TimedOut(int server)
    {
        lock (_gate) _timedOut.Add(server);
    }

    /// <param name="elapsed">How long the attempt took.</param>
    public void Succeeded(TimeSpan elapsed)
    {
        lock (_gate)
        {
            _timedOut.Clear();
            if (elapsed > attemptTimeout) _neededAt = time.GetTimestamp();
        }
    }
}
