using System.Diagnostics;
using System.Net.Sockets;
using Google.Protobuf;
using Tenure.Cli;

namespace Tenure.Lab.Bench;

/// <summary>Sends the requests of one run. One thread polls all connections, so a request needs no lock and no hand-over.</summary>
/// <param name="connect">Opens a connection that reports to <paramref name="counts"/>.</param>
/// <param name="request">Returns the next request. It may reuse one message.</param>
/// <param name="rate">Requests per second; 0 for a closed loop, in which each response triggers the next request.</param>
internal sealed class LoadGenerator(
    Func<Uri, LoadConnection> connect, Func<IMessage> request, LoadShape shape, int rate, LoadCounts counts)
{
    /// <summary>Fewer than the streams that one connection can number.</summary>
    public const long MaxRequests = 1_000_000_000;

    private const int MaxPollMilliseconds = 100;

    /// <summary>
    /// The resolution of a poll's timeout. Requests are sent up to this much early, because the time by which they were
    /// late would count as the cluster's latency.
    /// </summary>
    private static readonly long Millisecond = Stopwatch.Frequency / 1000;

    private readonly List<LoadConnection> _connections = [];
    private readonly Dictionary<Socket, int> _indexes = [];
    private readonly List<Socket> _readable = [];
    private long _began;
    private long _limit;
    private int _turn;

    /// <summary>
    /// Sends until the duration has passed or the requests are used up. It then waits for all responses, also after a
    /// cancellation, so that no write arrives after the clean-up.
    /// </summary>
    public void Run(IReadOnlyList<Uri> members, TimeSpan duration, long maxRequests, CancellationToken cancellationToken)
    {
        try
        {
            for (int i = 0; i < shape.Connections && !cancellationToken.IsCancellationRequested; i++)
                _connections.Add(Connect(members[i % members.Count], i));
            cancellationToken.ThrowIfCancellationRequested();
            _limit = Math.Min(maxRequests, rate == 0 ? MaxRequests : (long)(rate * duration.TotalSeconds));
            TimeSpan cpu = Environment.CpuUsage.TotalTime;
            _began = Stopwatch.GetTimestamp();
            Loop(duration, cancellationToken);
            counts.Elapsed = Stopwatch.GetElapsedTime(_began, Math.Max(Stopwatch.GetTimestamp(), Due(counts.Started)));
            counts.Cpu = Environment.CpuUsage.TotalTime - cpu;
        }
        finally
        {
            foreach (LoadConnection connection in _connections) connection.Dispose();
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    private void Loop(TimeSpan duration, CancellationToken cancellationToken)
    {
        for (long lastEvent = _began; ;)
        {
            for (int i = 0, first = _turn; i < _connections.Count; i++) Serve((first + i) % _connections.Count, isReadable: false);
            if (counts.Started < _limit && (cancellationToken.IsCancellationRequested || Stopwatch.GetElapsedTime(_began) >= duration))
                StopSending();
            bool isWaiting = _connections.Exists(connection => connection.OpenCalls > 0);
            if (!isWaiting && counts.Started == _limit) return;

            _readable.Clear();
            _readable.AddRange(_indexes.Keys);
            Socket.Select(_readable, null, null, PollMilliseconds() * 1000);
            if (_readable.Count > 0 || !isWaiting) lastEvent = Stopwatch.GetTimestamp();
            else if (Stopwatch.GetElapsedTime(lastEvent) > BenchCluster.Timeout)
                throw new CommandFailedException($"no response from {_connections[0].Url} within {BenchCluster.Timeout.TotalSeconds} s");
            foreach (Socket socket in _readable) Serve(_indexes[socket], isReadable: true);
        }
    }

    private long Due(long number) => rate == 0 ? _began : _began + (long)((double)number * Stopwatch.Frequency / rate);

    private int PollMilliseconds()
    {
        long wait = (Due(counts.Started) - Stopwatch.GetTimestamp()) / Millisecond;
        bool needsTimer = rate > 0 && counts.Started < _limit && _connections.Exists(connection => connection.HasRoom(shape.Concurrency));
        return needsTimer ? (int)Math.Clamp(wait, 0, MaxPollMilliseconds) : MaxPollMilliseconds;
    }

    private void Serve(int index, bool isReadable)
    {
        LoadConnection connection = _connections[index];
        try
        {
            if (isReadable) connection.Receive();
            // At a fixed rate, the connections take turns, whichever of them has just received a response.
            if (rate == 0 || !isReadable) StartRequests(connection, index);
            connection.Flush();
        }
        catch (Exception exception) when (LoadConnection.IsFailure(exception))
        {
            // An overloaded server may close connections.
            _indexes.Remove(connection.Socket);
            connection.Dispose();
            _connections[index] = Connect(connection.Url, index);
        }
    }

    private void StartRequests(LoadConnection connection, int index)
    {
        while (counts.Started < _limit && connection.HasRoom(shape.Concurrency))
        {
            long now = Stopwatch.GetTimestamp(), due = rate == 0 ? now : Due(counts.Started);
            if (due >= now + Millisecond) return;
            connection.Start(request(), Math.Min(due, now), now);
            counts.Started++;
            _turn = index + 1;
        }
    }

    /// <summary>Requests that were never sent count with the time that they have waited, or a stall at the end would be omitted.</summary>
    private void StopSending()
    {
        counts.Unsent = rate == 0 ? 0 : _limit - counts.Started;
        long now = Stopwatch.GetTimestamp(), step = Math.Max(1, counts.Unsent / 10_000);
        for (long i = 0; i < counts.Unsent; i += step)
            counts.SinceDue.Record(now - Due(counts.Started + i), Math.Min(step, counts.Unsent - i));
        _limit = counts.Started;
    }

    private LoadConnection Connect(Uri url, int index)
    {
        try
        {
            LoadConnection connection = connect(url);
            _indexes[connection.Socket] = index;
            return connection;
        }
        catch (Exception exception) when (LoadConnection.IsFailure(exception))
        {
            throw new CommandFailedException($"connection {index + 1} of {shape.Connections} to {url} failed: {Reason.Of(exception)}");
        }
    }
}
