using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Tenure.Server.Connections;

/// <summary>
/// Counts the calls of an HTTP/2 connection from their first frame until they run. Kestrel builds all calls of a burst
/// before it runs the first, and that alone can use up the memory. Only the heads of frames are read (RFC 9113, 4.1).
/// </summary>
internal sealed class ArrivingCalls(IDuplexPipe transport, ClientConnection client) : PipeReader, IDuplexPipe
{
    private const int PrefaceLength = 24;
    private const byte HeadersFrame = 1;

    private readonly Lock _gate = new();
    private readonly byte[] _head = new byte[9];
    private int _headLength;
    private long _untilHead = PrefaceLength;
    private ReadOnlySequence<byte> _offered;
    private int _newestStream;

    /// <summary>How many calls have arrived and do not run yet.</summary>
    public int Count { get; private set; }

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    /// <summary>The last step for a connection before Kestrel's HTTP/2.</summary>
    public static ConnectionDelegate Guard(ConnectionDelegate http2) => async connection =>
    {
        ClientConnection client = connection.Features.GetRequiredFeature<ClientConnection>();
        ArrivingCalls arriving = new(connection.Transport, client);
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (connection.Transport, client.Arriving, client.Ended) = (arriving, arriving, ended.Task);
        try
        {
            await http2(connection);
        }
        finally
        {
            arriving.Runs(int.MaxValue);
            ended.SetResult();
        }
    };

    /// <summary>Notes that a call runs. Kestrel may have refused older ones, so they no longer count either.</summary>
    public void Runs(int stream)
    {
        int gone;
        lock (_gate)
        {
            // The streams of a client have odd numbers.
            gone = Count - Math.Clamp((_newestStream - stream) / 2, 0, Count);
            Count -= gone;
        }

        if (gone > 0) client.All.Keep(client, -(long)gone * CallMemory.OfCall);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ReadResult read = await transport.Input.ReadAsync(cancellationToken);
        while (!client.IsDropped && !read.IsCanceled && client.All.Room is { IsCompleted: false } room)
            await room.WaitAsync(client.Socket.ConnectionClosed);
        _offered = read.Buffer;
        // What the socket has already received must not become calls any more.
        return client.IsDropped ? new ReadResult(read.Buffer.Slice(0, 0), isCanceled: false, isCompleted: true) : read;
    }

    public override bool TryRead(out ReadResult result)
    {
        bool hasRead = transport.Input.TryRead(out result);
        _offered = result.Buffer;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        long arrived = 0;
        lock (_gate)
        {
            foreach (ReadOnlyMemory<byte> part in _offered.Slice(0, consumed)) arrived += CountIn(part.Span);
        }

        transport.Input.AdvanceTo(consumed, examined);
        if (arrived > 0) client.All.Keep(client, arrived * CallMemory.OfCall);
    }

    public override void CancelPendingRead() => transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    private int CountIn(ReadOnlySpan<byte> bytes)
    {
        int before = Count;
        while (bytes.Length > _untilHead)
        {
            _head[_headLength++] = bytes[(int)_untilHead];
            bytes = bytes[((int)_untilHead + 1)..];
            _untilHead = 0;
            if (_headLength < _head.Length) continue;

            (_headLength, _untilHead) = (0, BinaryPrimitives.ReadUInt32BigEndian(_head) >> 8);
            int stream = BinaryPrimitives.ReadInt32BigEndian(_head.AsSpan(5)) & int.MaxValue;
            if (_head[3] == HeadersFrame && stream > _newestStream) (_newestStream, Count) = (stream, Count + 1);
        }

        _untilHead -= bytes.Length;
        return Count - before;
    }
}
