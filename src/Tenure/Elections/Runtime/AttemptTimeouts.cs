using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>
/// The timeouts of a client's requests, on every backend. A server that hangs looks the same as one that is slow. So an
/// attempt usually has a short timeout, after which the client tries the next server. The timeout grows when every server
/// has timed out in a row, up to a limit that follows the lease, and it stays longer while responses need that.
/// </summary>
/// <param name="usual">The short timeout.</param>
/// <param name="isFixed">Whether the user has set it. Then only an attempt that may have to connect gets more time.</param>
/// <param name="servers">How many servers there are at present.</param>
/// <param name="time">The clock.</param>
internal sealed class AttemptTimeouts(TimeSpan usual, bool isFixed, Func<int> servers, TimeProvider time)
{
    /// <summary>A new connection may always take this much longer. The framework's HTTP client waits no longer.</summary>
    public static readonly TimeSpan Extra = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1), LongestLease = TimeSpan.FromMinutes(3);

    private readonly Lock _gate = new();

    /// <summary>The longest timeout that each server has exceeded since the last response.</summary>
    private readonly Dictionary<object, TimeSpan> _exceeded = [];

    private (TimeSpan Elapsed, long At) _slowest;
    private TimeSpan _lease = LeaseTerms.DefaultDuration;

    public TimeSpan Usual => usual;

    /// <summary>The timeout of a request whose connection is made independently of it.</summary>
    public TimeSpan ForRequest => isFixed ? usual : Grown(roundTrips: 2);

    /// <summary>The timeout of an attempt that may have to connect first, with TLS and a login.</summary>
    public TimeSpan ForAttempt => Grown(roundTrips: 4);

    /// <summary>
    /// The slowest response with which a lease must last: a little more than a third of it. A renewal that waits so long for a
    /// silent server leaves time for the next server.
    /// </summary>
    public static TimeSpan MaxResponseTime(TimeSpan lease) => lease * 0.36;

    /// <summary>Creates timeouts that follow no lease.</summary>
    public static AttemptTimeouts Fixed(TimeSpan timeout, TimeProvider time) => new(timeout, isFixed: true, () => 1, time);

    /// <summary>Lets the timeouts grow for a candidate with this lease. A client that several share follows the longest.</summary>
    public AttemptTimeouts Follow(TimeSpan lease)
    {
        lock (_gate) _lease = _lease.AtLeast(lease.AtMost(LongestLease));
        return this;
    }

    /// <summary>
    /// The timeout of a renewal. A lease has no time to find out that all servers have become slow, so the server that has
    /// responded last may take the longest response time at once. It gets no more if the lease may still be saved at another one.
    /// </summary>
    /// <param name="ordinary">The timeout of any other request.</param>
    public TimeSpan ForRenewal(TimeSpan lease, TimeSpan ordinary)
    {
        lock (_gate)
        {
            if (isFixed || _exceeded.Count > 0) return ordinary;
            TimeSpan share = MaxResponseTime(lease);
            return servers() == 1 ? share.AtLeast(ordinary) : share;
        }
    }

    /// <summary>Retries a read while the next attempt goes to another server, or is the first with more time.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> read)
    {
        for (int left = servers(); ; left--)
        {
            bool isShort = ForAttempt == usual;
            try
            {
                return await read();
            }
            catch (LeaderElectionException exception) when (exception.IsTransient && (left > 1 || (isShort && ForAttempt > usual)))
            {
                // The caller gets the error of the last attempt.
            }
        }
    }

    /// <param name="server">Identifies the server.</param>
    /// <param name="timeout">The attempt's timeout. So attempts that fail together let it grow only once.</param>
    public void TimedOut(object server, TimeSpan timeout)
    {
        lock (_gate) _exceeded[server] = timeout.AtLeast(_exceeded.GetValueOrDefault(server));
    }

    /// <param name="elapsed">How long the attempt took; null if that says nothing about the server.</param>
    public void Responded(TimeSpan? elapsed)
    {
        lock (_gate)
        {
            _exceeded.Clear();
            if (elapsed is { } taken && taken > usual) _slowest = (taken.AtLeast(RecentSlowest() / 2), time.GetTimestamp());
        }
    }

    private TimeSpan RecentSlowest() =>
        _slowest.Elapsed > TimeSpan.Zero && time.GetElapsedTime(_slowest.At) < Memory ? _slowest.Elapsed : TimeSpan.Zero;

    private TimeSpan Grown(int roundTrips)
    {
        lock (_gate)
        {
            TimeSpan needed = RecentSlowest() * roundTrips;
            if (_exceeded.Count >= servers()) needed = needed.AtLeast(_exceeded.Values.Min() * 2);
            if (needed == TimeSpan.Zero) return usual;
            TimeSpan limit = isFixed ? TimeSpan.Zero : MaxResponseTime(_lease) * roundTrips;
            return needed.AtMost(limit).AtLeast(usual + Extra);
        }
    }
}
