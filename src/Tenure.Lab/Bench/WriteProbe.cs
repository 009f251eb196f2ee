using System.Diagnostics;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>
/// Sends a put every 2 ms to the followers in turn, without waiting for responses, and finds the longest gap between
/// two successful ones around a change of the leader.
/// </summary>
internal sealed class WriteProbe : IAsyncDisposable
{
    private const int IntervalMilliseconds = 2;

    /// <summary>More than are sent during the timeout of etcd's requests. Further puts are skipped.</summary>
    private const int MaxOpenPuts = 8000;

    /// <summary>An earlier gap is not part of the failover. The user may have taken minutes to stop the leader.</summary>
    private static readonly TimeSpan Lookback = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly List<long> _successes = [];
    private readonly Task _sender;
    private ulong _term;
    private long? _termChanged;
    private int _open;

    public WriteProbe(IReadOnlyList<NetworkChannel> followers, PutRequest put)
    {
        // Timers are too coarse for this interval.
        _sender = Task.Factory.StartNew(
            () =>
            {
                for (int turn = 0; !_stop.IsCancellationRequested; turn = (turn + 1) % followers.Count)
                {
                    if (Volatile.Read(ref _open) < MaxOpenPuts) _ = PutAsync(followers[turn], put);
                    Thread.Sleep(IntervalMilliseconds);
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Whether a put has succeeded.</summary>
    public bool IsWriting { get; private set; }

    /// <summary>Whether a put has succeeded that was sent after a response had shown a higher term.</summary>
    public bool HasRecovered { get; private set; }

    /// <summary>Why the last put failed, if any did.</summary>
    public EtcdException? LastError { get; private set; }

    /// <summary>Forgets everything before the last successful put, and waits for a term above this one.</summary>
    public void Arm(ulong term)
    {
        lock (_gate)
        {
            _successes.RemoveRange(0, _successes.Count - 1);
            _term = term;
        }
    }

    /// <summary>Whether a put has succeeded after this timestamp, so that no gap before it is still open.</summary>
    public bool HasSucceededSince(long timestamp)
    {
        lock (_gate) return _successes[^1] > timestamp;
    }

    /// <summary>Call it after the recovery.</summary>
    public TimeSpan LongestGap()
    {
        lock (_gate)
        {
            return _successes.Zip(_successes.Skip(1))
                .Where(gap => Stopwatch.GetElapsedTime(gap.Second, _termChanged!.Value) <= Lookback)
                .Max(gap => Stopwatch.GetElapsedTime(gap.First, gap.Second));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _sender;
        _stop.Dispose();
    }

    private async Task PutAsync(NetworkChannel member, PutRequest put)
    {
        long sent = Stopwatch.GetTimestamp();
        Interlocked.Increment(ref _open);
        try
        {
            PutResponse response = await member.CallAsync(EtcdMethods.Put, put, PutResponse.Parser, BenchCluster.Timeout, _stop.Token);
            lock (_gate)
            {
                _successes.Add(Stopwatch.GetTimestamp());
                if (_term != 0 && response.Header.RaftTerm > _term) _termChanged ??= _successes[^1];
                (IsWriting, HasRecovered) = (true, HasRecovered || sent > _termChanged);
            }
        }
        catch (Exception exception) when (exception is EtcdException or OperationCanceledException)
        {
            LastError = exception as EtcdException ?? LastError;
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
