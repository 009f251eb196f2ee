using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>
/// Limits the bytes between this member and its applied state to what the cluster completes in about
/// <see cref="QueueTime"/>, whether a link, a disk or a processor is the limit (ADR 73). More would only wait in the log,
/// where nothing can overtake or refuse them.
/// </summary>
internal sealed class SendWindow
{
    private const int MinBytes = 64 << 10;
    private const int InitialBytes = 256 << 10;
    private const int MaxGrowth = 4;

    /// <summary>A full window has this many batches, so that the links and the disks work at the same time.</summary>
    private const int Batches = 4;

    private static readonly TimeSpan QueueTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MinProbePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxProbePause = TimeSpan.FromSeconds(5);

    /// <summary>Members that share a queue take each other's part of it for distance. This ends their competition.</summary>
    private static readonly TimeSpan MaxAllowance = TimeSpan.FromMilliseconds(400);

    private long _size = InitialBytes;
    private long _sent;
    private long _completed;
    private MonotonicTime _lastProgress;

    /// <summary>The latency without a queue.</summary>
    private TimeSpan _baseLatency = TimeSpan.MaxValue;

    /// <summary>How long the last completed batch took.</summary>
    public TimeSpan Latency { get; private set; }

    public bool IsEmpty => _sent == _completed;

    private TimeSpan ProbePause => Shorter(MinProbePause + (2 * Latency), MaxProbePause);

    /// <summary>
    /// Returns the bytes of the next batch; the last item may exceed that. A connection may have lost all that fills the window,
    /// so one item passes after each pause without progress. Its completion frees the room of all earlier ones.
    /// </summary>
    public long Room(MonotonicTime now) =>
        Math.Clamp(_size - (_sent - _completed), now >= _lastProgress + ProbePause ? 1 : 0, _size / Batches);

    public Batch Sent(long bytes, MonotonicTime now)
    {
        _sent += bytes;
        _lastProgress = now;
        return new Batch(_sent, _sent - _completed, now);
    }

    /// <summary>The last item of a batch was applied.</summary>
    /// <param name="syncTime">How long this member's disk takes for a sync. A smaller window would not shorten that.</param>
    public void Completed(Batch batch, TimeSpan syncTime, MonotonicTime now)
    {
        if (batch.End <= _completed) return;
        _completed = batch.End;
        _lastProgress = now;
        Latency = new TimeSpan(Math.Max((now - batch.SentAt).Ticks, 1));
        _baseLatency = Shorter(_baseLatency, Latency);

        // If even the smallest window is slow, the way has become longer: the quorum may need a more distant member now.
        bool isSmallest = _size == MinBytes && batch.InFlight <= 2 * MinBytes;
        if (isSmallest && _baseLatency < MaxAllowance) _baseLatency = Shorter(Latency, MaxAllowance);

        // The allowance lets the window double in each round trip between distant members, too.
        TimeSpan target = QueueTime + _baseLatency + Shorter(_baseLatency, MaxAllowance) + (3 * syncTime);
        long fitting = (long)(batch.InFlight * Math.Min(target / Latency, MaxGrowth));
        _size = Math.Max(Latency <= target ? _size : MinBytes, fitting);
    }

    /// <summary>Nothing that was sent will complete, and the way to the next leader may be longer.</summary>
    public void Restart() => (_completed, _baseLatency, Latency) = (_sent, TimeSpan.MaxValue, TimeSpan.Zero);

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    /// <param name="End">How many bytes were sent in all, including this batch.</param>
    /// <param name="InFlight">How many of them were not completed then.</param>
    public readonly record struct Batch(long End, long InFlight, MonotonicTime SentAt);
}
