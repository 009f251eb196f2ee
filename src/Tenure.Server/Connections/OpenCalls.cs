using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.Server.Connections;

/// <summary>
/// Counts the calls of an HTTP/2 connection from their first frame to their last. A method cannot count its own call: Kestrel
/// builds all calls of a burst before it runs the first, and keeps a finished call until the client takes its response.
/// </summary>
internal sealed class OpenCalls : IDuplexPipe
{
    private const int PrefaceLength = 24;

    /// <summary>More new calls at once wait while memory is given back. Fewer go on, so leases are still renewed.</summary>
    private const int Burst = 8;

    /// <summary>
    /// After about this many new calls, a connection lets the thread pool run them before it reads more. Under overload,
    /// requests then wait as bytes in the socket, and not as objects that make garbage collections as long as an election timeout.
    /// </summary>
    private const int Turn = 16;

    /// <summary>
    /// How often a connection yields to the thread pool's queue after a turn: once for each open call beyond two turns. It
    /// cannot wait for the calls themselves, which may be watches. An idle pool lets it continue at once.
    /// </summary>
    private const int MaxRounds = 64;

    private readonly Lock _gate = new();
    private readonly HashSet<int> _open = [];
    private readonly ClientConnection _client;
    private int _newest;
    private int _begun;
    private int _counted;
    private bool _hasEnded;

    public OpenCalls(IDuplexPipe transport, ClientConnection client)
    {
        _client = client;
        Input = new Received(transport.Input, new FrameHeads(PrefaceLength, FromClient), this);
        Output = new Sent(transport.Output, new FrameHeads(0, ToClient), this);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public int Count => _counted;

    /// <summary>The last step for a connection before Kestrel's HTTP/2.</summary>
    public static ConnectionDelegate Wrap(ConnectionDelegate http2) => async connection =>
    {
        ClientConnection client = connection.Features.GetRequiredFeature<ClientConnection>();
        OpenCalls calls = new(connection.Transport, client);
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (connection.Transport, client.Ended) = (calls, ended.Task);
        try
        {
            await http2(connection);
        }
        finally
        {
            calls._hasEnded = true;
            calls.Report();
            ended.SetResult();
        }
    };

    private void FromClient(FrameHead frame)
    {
        lock (_gate)
        {
            if (frame.IsReset) _open.Remove(frame.Stream);
            else if (frame.IsHeaders && frame.Stream > _newest && _open.Add(_newest = frame.Stream)) _begun++;
        }
    }

    private void ToClient(FrameHead frame)
    {
        if (!frame.IsLast && !frame.IsReset) return;
        lock (_gate) _open.Remove(frame.Stream);
    }

    /// <summary>Informs the limit of all clients how many calls there are now. Returns how many more than before.</summary>
    private int Report()
    {
        int more;
        lock (_gate)
        {
            more = (_hasEnded ? 0 : _open.Count) - _counted;
            _counted += more;
        }

        if (more != 0) _client.All.Keep(_client, (long)more * CallMemory.OfCall);
        return more;
    }

    /// <summary>Inspects bytes before Kestrel gets them, so no call can end before it was counted.</summary>
    private sealed class Received(PipeReader inner, FrameHeads frames, OpenCalls calls) : PipeReader
    {
        /// <summary>What was inspected, and is not consumed yet.</summary>
        private ReadOnlySequence<byte> _seen;

        private long _seenLength;
        private bool _isTurnOver;

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            for (int rounds = _isTurnOver ? Math.Min(calls.Count - (2 * Turn), MaxRounds) : 0; rounds > 0; rounds--) await Task.Yield();
            ReadResult read = TakeTurn(await inner.ReadAsync(cancellationToken));
            ClientConnection client = calls._client;
            if (calls.Report() > Burst && !client.IsDropped) await client.All.Room.WaitAsync(client.Socket.ConnectionClosed);
            // What the socket has already received must not become calls any more.
            return client.IsDropped ? new ReadResult(read.Buffer.Slice(0, 0), isCanceled: false, isCompleted: true) : read;
        }

        public override bool TryRead(out ReadResult result)
        {
            if (!inner.TryRead(out result)) return false;
            result = TakeTurn(result);
            calls.Report();
            return true;
        }

        public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
        {
            _seenLength = _seen.Slice(consumed).Length;
            // Kestrel takes a turn's bytes in several reads.
            bool isTaken = _seen.Slice(examined).IsEmpty;
            _isTurnOver = isTaken && calls._begun >= Turn;
            if (isTaken) calls._begun = 0;
            inner.AdvanceTo(consumed, examined);
        }

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        /// <summary>Returns the beginning of what has arrived, with the calls of one turn.</summary>
        private ReadResult TakeTurn(ReadResult read)
        {
            long length = _seenLength;
            foreach (ReadOnlyMemory<byte> part in read.Buffer.Slice(length))
            {
                if (calls._begun >= Turn) break;
                frames.Read(part.Span);
                length += part.Length;
            }

            _seen = read.Buffer.Slice(0, length);
            return new ReadResult(_seen, read.IsCanceled, read.IsCompleted && length == read.Buffer.Length);
        }
    }

    private sealed class Sent(PipeWriter inner, FrameHeads frames, OpenCalls calls) : PipeWriter
    {
        private Memory<byte> _lent;

        /// <summary>A writer that has filled its last block gets a large one.</summary>
        public override Memory<byte> GetMemory(int sizeHint = 0) =>
            _lent = inner.GetMemory(_lent.IsEmpty ? Math.Max(sizeHint, BlockPool.LargeBytes) : sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public override void Advance(int bytes)
        {
            frames.Read(_lent.Span[..bytes]);
            _lent = _lent[bytes..];
            inner.Advance(bytes);
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            calls.Report();
            return inner.FlushAsync(cancellationToken);
        }

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
