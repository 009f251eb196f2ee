using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>
/// A connection that this member has opened, with the frames that wait for it. Frames go only in one direction. The other
/// direction carries only responses to keep-alives, and shows when the connection closes.
/// </summary>
/// <param name="remote">The address to which the peer's name was resolved.</param>
internal sealed class OutgoingConnection(PeerAddress peer, IPEndPoint remote, Socket socket, Stream stream, PeerContext context)
    : PeerLink(socket, stream)
{
    /// <summary>
    /// The most frames that wait for a slow peer. If the queue is full, new frames are dropped. Raft repeats what is
    /// important, and an old message is useless.
    /// </summary>
    private const int QueueLength = 4096;

    private const int BatchBytes = 256 << 10;

    /// <summary>A batch of this size fills a packet on a usual network.</summary>
    private const int LargeBytes = 1500;

    /// <summary>After this many batches, another thread continues, because the one that flushes usually runs the node's loop.</summary>
    private const int MaxBatchesBorrowed = 4;

    /// <summary>Each batch of the loop checks the queues of all connections, for which a channel would take a lock.</summary>
    private readonly ConcurrentQueue<PeerFrame> _queue = new();

    private readonly ArrayBufferWriter<byte> _buffer = new(BatchBytes);
    private int _isSending;
    private long _sentBytes;
    private long _responses;
    private long _responsesAtLargeWrite = long.MaxValue;
    private volatile bool _hasTimedOut;
    private volatile bool _isBusy;

    public PeerAddress Peer => peer;

    public IPEndPoint Remote => remote;

    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>How often responses to keep-alives were read.</summary>
    public long Responses => Volatile.Read(ref _responses);

    /// <summary>The responses since the first large write. They soon end if it does not arrive, because nothing can pass it.</summary>
    public long ResponsesAfterLargeWrite => Math.Max(0, Responses - Volatile.Read(ref _responsesAtLargeWrite));

    /// <summary>Whether the kernel has ended the connection because the peer did not respond.</summary>
    public bool HasTimedOut => _hasTimedOut;

    /// <summary>
    /// Whether a thread is encoding or encrypting frames now. Keep-alives then wait for this process, not for the
    /// network.
    /// </summary>
    public bool IsBusy => _isBusy;

    public void Send(PeerFrame frame)
    {
        // The next of these frames replaces a dropped one. If they displaced entries, all later entries would be sent again.
        bool isPeriodic = frame is KeepAliveFrame or TimingFrame or RaftFrame { Message: AppendRequest { Entries.Length: 0 } };
        if (isPeriodic ? _queue.Count < QueueLength / 2 : _queue.Count < QueueLength) _queue.Enqueue(frame);
    }

    /// <summary>
    /// Sends the queued frames. Usually the connection accepts them at once, and the calling thread sends them.
    /// Otherwise the rest is sent as soon as the connection accepts more.
    /// </summary>
    public void Flush()
    {
        if (!_queue.IsEmpty && Interlocked.Exchange(ref _isSending, 1) == 0) _ = DrainAsync(MaxBatchesBorrowed);
    }

    /// <summary>Reads the responses to keep-alives until the connection ends.</summary>
    public async Task ReadAsync()
    {
        byte[] responses = new byte[64];
        try
        {
            while (await Stream.ReadAsync(responses) > 0)
            {
                MarkRead();
                Interlocked.Increment(ref _responses);
            }
        }
        catch (Exception exception) when (IsEnd(exception))
        {
            NoteTimeout(exception);
        }
    }

    private async Task DrainAsync(long batches)
    {
        try
        {
            do
            {
                while (!_queue.IsEmpty)
                {
                    if (batches-- == 0)
                    {
                        _ = context.Sockets.Start(() => DrainAsync(long.MaxValue));
                        return;
                    }

                    await SendBatchAsync();
                }

                Interlocked.Exchange(ref _isSending, 0);
            }
            while (!_queue.IsEmpty && Interlocked.Exchange(ref _isSending, 1) == 0);
        }
        catch (Exception exception)
        {
            if (!IsEnd(exception)) LogMessages.PeerSendFailed(context.Logger, peer.Id, exception);
            NoteTimeout(exception);

            // A part of a frame may already be sent, so nothing may follow it: _isSending stays set.
            Close();
        }
    }

    private async ValueTask SendBatchAsync()
    {
        _isBusy = true;
        _buffer.ResetWrittenCount();
        while (_buffer.WrittenCount < BatchBytes && _queue.TryDequeue(out PeerFrame? frame))
            PeerFrameCodec.Write(_buffer, frame);

        if (_buffer.WrittenCount >= LargeBytes && _responsesAtLargeWrite == long.MaxValue)
            Volatile.Write(ref _responsesAtLargeWrite, Responses);
        ValueTask write = Stream.WriteAsync(_buffer.WrittenMemory);
        _isBusy = false;
        await write;
        Volatile.Write(ref _sentBytes, _sentBytes + _buffer.WrittenCount);
    }

    private void NoteTimeout(Exception exception)
    {
        if (exception.GetBaseException()
            is SocketException { SocketErrorCode: SocketError.TimedOut or SocketError.HostUnreachable or SocketError.NetworkUnreachable })
            _hasTimedOut = true;
    }
}
