namespace Tenure.Sql;

/// <summary>
/// The requests that wait for a connection of the <see cref="ConnectionPool"/>, which also limits their number and holds
/// the lock. Requests that can share a statement wait in one lane, and the others in one lane for each kind.
/// </summary>
internal sealed class RequestQueue(TimeProvider time)
{
    /// <summary>The cost of a renewal or a release can grow with the square of its batch, because it joins its own results.</summary>
    private const int MaxLeaseBatch = 500;

    private const int MaxReadBatch = 2000;

    /// <summary>So many requests in a lane show that more are on their way. Fewer are sent at once.</summary>
    private const int MinBurst = 4;

    /// <summary>So many requests do not linger, because further ones would save little.</summary>
    private const int MinFullBatch = 24;

    /// <summary>A burst is over after this time without a request.</summary>
    private static readonly TimeSpan BurstGap = TimeSpan.FromMilliseconds(10);

    /// <summary>No request waits longer than this for the end of a burst.</summary>
    private static readonly TimeSpan MaxBurstWait = TimeSpan.FromMilliseconds(50);

    /// <summary>A long queue is swept less often: once a second with 10,000 requests. A sweep holds the pool's lock.</summary>
    private static readonly TimeSpan SweepIntervalPerRequest = TimeSpan.FromMicroseconds(100);

    /// <summary>No lane is empty, and each begins with its oldest request.</summary>
    private readonly List<List<Request>> _lanes = [];

    private long _sweptAt = time.GetTimestamp();

    public int Count => _lanes.Sum(lane => lane.Count);

    /// <summary>The time until the next lane has lingered for long enough; null if none lingers.</summary>
    public TimeSpan? NextLinger => _lanes.Min(lane => LingerLeft(lane) is var left && left > TimeSpan.Zero ? left : (TimeSpan?)null);

    public void Add(Request request)
    {
        request.QueuedAt = time.GetTimestamp();
        LaneOf(request).Add(request);
    }

    /// <summary>Puts requests back in front, for another attempt.</summary>
    public void Return(List<Request> batch) => LaneOf(batch[0]).InsertRange(0, batch);

    /// <summary>Returns the oldest request of these kinds that should be sent now.</summary>
    public Request? Peek(Func<StatementKind, bool> isAllowed) => _lanes
        .Where(lane => isAllowed(lane[0].Statement.Kind) && !AwaitsEndOfBurst(lane) && LingerLeft(lane) <= TimeSpan.Zero)
        .Select(lane => lane[0])
        .MinBy(request => request.QueuedAt);

    /// <summary>Removes the batch that begins with this request, and returns those whose callers still wait.</summary>
    public List<Request> TakeBatch(Request first)
    {
        List<Request> lane = LaneOf(first);
        List<Request> batch = lane[..Math.Min(lane.Count, MaxBatchOf(first))];
        lane.RemoveRange(0, batch.Count);
        if (lane.Count == 0) _lanes.Remove(lane);
        batch.RemoveAll(Expire);
        return batch;
    }

    public void RemoveExpired()
    {
        if (time.GetElapsedTime(_sweptAt) < Count * SweepIntervalPerRequest) return;
        _sweptAt = time.GetTimestamp();
        foreach (List<Request> lane in _lanes) lane.RemoveAll(Expire);
        _lanes.RemoveAll(lane => lane.Count == 0);
    }

    public void FailAll(Exception failure)
    {
        foreach (Request request in _lanes.SelectMany(lane => lane)) request.Response.TrySetException(failure);
        _lanes.Clear();
    }

    private static int MaxBatchOf(Request first)
    {
        if (first.IsIsolated) return 1;
        return first.Statement.MaxBatch ?? (first.Statement.Kind == StatementKind.Lease ? MaxLeaseBatch : MaxReadBatch);
    }

    private static bool HaveSameLane(Request one, Request other) =>
        one.IsIsolated && other.IsIsolated ? one.Statement.Kind == other.Statement.Kind : one.CanShareWith(other);

    /// <summary>
    /// Whether these requests should wait for more of their burst. The timers of many elections are due together, but take a while to
    /// run. A fast server would otherwise get their requests in dozens of small batches.
    /// </summary>
    private bool AwaitsEndOfBurst(List<Request> lane) =>
        lane[0].AwaitsBurst && lane.Count >= MinBurst && lane.Count < MaxBatchOf(lane[0])
        && Waited(lane[^1]) < BurstGap && Waited(lane[0]) < MaxBurstWait;

    /// <summary>A request that does not linger takes the others along.</summary>
    private TimeSpan LingerLeft(List<Request> lane) =>
        lane.Count < MinFullBatch && lane.TrueForAll(request => request.Linger > TimeSpan.Zero)
            ? lane[0].Linger - Waited(lane[0])
            : TimeSpan.Zero;

    private List<Request> LaneOf(Request request)
    {
        if (_lanes.Find(lane => HaveSameLane(lane[0], request)) is { } found) return found;
        _lanes.Add([]);
        return _lanes[^1];
    }

    private TimeSpan Waited(Request request) => time.GetElapsedTime(request.QueuedAt);

    private bool Expire(Request request) => request.ExpireInQueue(Waited(request));
}
