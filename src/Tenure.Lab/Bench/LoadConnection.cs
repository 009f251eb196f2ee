using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using Google.Protobuf;
using Tenure.Connections;
using Tenure.Wire.Grpc;
using static Tenure.Etcd.Grpc.Http2;

namespace Tenure.Lab.Bench;

/// <summary>
/// An HTTP/2 connection that sends calls of one gRPC method at the least possible cost (ADR 5). It never decodes the
/// headers of a response: a call that ends with a message has succeeded, and one without a message was refused.
/// </summary>
internal sealed class LoadConnection : IDisposable
{
    private const int InitialWindow = 65_535;
    private const int ReceiveWindow = 1 << 30;
    private const int DefaultTableSize = 4096;

    private readonly BlockingConnection _connection;
    private readonly LoadCounts _counts;
    private readonly Dictionary<int, Call> _calls = [];
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly ArrayBufferWriter<byte> _message = new();

    // Larger than the buffer of TLS, so that a read leaves no complete record there, where a poll would not find it.
    private readonly byte[] _input = GC.AllocateUninitializedArray<byte>(128 * 1024);
    private readonly byte[] _laterHeaders;
    private byte[] _headers;
    private int _buffered;
    private int _nextStream = 1;
    private int _unconfirmedBytes;
    private long _connectionWindow = InitialWindow;
    private long _initialStreamWindow = InitialWindow;
    private long _maxCalls = int.MaxValue;
    private long _tableSize = DefaultTableSize;
    private bool _hasSettings;

    // Only one call at a time waits for flow control, and no other starts until it is sent.
    private (int Stream, long Window, ReadOnlyMemory<byte> Unsent) _sending;

    /// <exception cref="Exception">The connection failed; see <see cref="IsFailure"/>.</exception>
    public LoadConnection(Uri url, SslClientAuthenticationOptions? security, string method, string? token, LoadCounts counts)
    {
        (Url, _counts) = (url, counts);
        using CancellationTokenSource timeout = new(BenchCluster.Timeout);
        _connection = new(BlockingConnection.EndPointOf(url), timeout.Token);
        try
        {
            Socket.ReceiveTimeout = Socket.SendTimeout = (int)BenchCluster.Timeout.TotalMilliseconds;
            if (url.Scheme == Uri.UriSchemeHttps)
                _connection.Secure(security ?? Tls.Options(trusted: null, own: null), url.IdnHost, SslApplicationProtocol.Http2);
            _output.Write(Preface);
            WriteFrame(_output, FrameType.Settings, 0, 0, [0, 2, 0, 0, 0, 0, 0, 4, ReceiveWindow >> 24, 0, 0, 0]);
            WriteNumber(FrameType.WindowUpdate, 0, ReceiveWindow - InitialWindow);
            for (Flush(); !_hasSettings; Flush()) Receive();
        }
        catch
        {
            _connection.Dispose();
            throw;
        }

        // The first call puts its fields into the server's table, and the others name them by index (RFC 7541, 2.3.3).
        (string Name, string Value)[] fields = Fields(url, method, token);
        bool fits = _tableSize >= DefaultTableSize && fields.Sum(field => field.Name.Length + field.Value.Length + 32) <= DefaultTableSize;
        _headers = fits ? Encode(fields, areIndexed: true) : [0x20, .. Encode(fields, areIndexed: false)];
        _laterHeaders = fits ? [.. fields.Select((_, index) => (byte)(0x80 + 61 + fields.Length - index))] : _headers[1..];
    }

    public Uri Url { get; }

    public Socket Socket => _connection.Socket;

    public int OpenCalls => _calls.Count;

    public static bool IsFailure(Exception exception) => exception
        is IOException or SocketException or ObjectDisposedException or OperationCanceledException
        or AuthenticationException;

    public bool HasRoom(int concurrency) => _calls.Count < Math.Min(concurrency, _maxCalls) && _sending.Unsent.IsEmpty;

    /// <summary>Queues a call for the next flush.</summary>
    /// <param name="due">The timestamp from which the corrected latency counts.</param>
    public void Start(IMessage request, long due, long now)
    {
        _message.ResetWrittenCount();
        GrpcFrame.Write(_message, request);
        _calls[_nextStream] = new Call { Due = due, Sent = now };
        WriteFrame(_output, FrameType.Headers, EndHeaders, _nextStream, _headers);
        _sending = (_nextStream, _initialStreamWindow, _message.WrittenMemory);
        (_headers, _nextStream) = (_laterHeaders, _nextStream + 2);
        WriteData();
    }

    public void Flush()
    {
        if (_output.WrittenCount == 0) return;
        _connection.Stream.Write(_output.WrittenSpan);
        _output.ResetWrittenCount();
    }

    /// <summary>Reads once, and handles all complete frames. It blocks unless the socket is readable.</summary>
    public void Receive()
    {
        int length = _connection.Stream.Read(_input.AsSpan(_buffered));
        if (length == 0) throw new IOException("the server closed the connection");
        long now = Stopwatch.GetTimestamp();
        ReadOnlySpan<byte> rest = _input.AsSpan(0, _buffered + length);
        while (rest.Length >= FrameHeaderLength)
        {
            int end = FrameHeaderLength + (int)(BinaryPrimitives.ReadUInt32BigEndian(rest) >> 8);
            if (end > FrameHeaderLength + MaxFrameLength) throw NotHttp2();
            if (end > rest.Length) break;
            Handle((FrameType)rest[3], rest[4], Number(rest[5..]), rest[FrameHeaderLength..end], now);
            rest = rest[end..];
        }

        rest.CopyTo(_input);
        _buffered = rest.Length;
        WriteData();
    }

    /// <summary>Closes the connection, and counts its open calls as dropped.</summary>
    public void Dispose()
    {
        _counts.Dropped += _calls.Count;
        _calls.Clear();
        _connection.Dispose();
    }

    private static IOException NotHttp2() => new("the response is not HTTP/2");

    private static int Number(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= sizeof(int) ? BinaryPrimitives.ReadInt32BigEndian(bytes) & int.MaxValue : throw NotHttp2();

    private void Handle(FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload, long now)
    {
        switch (type)
        {
            case FrameType.Data:
                ReadData(stream, flags, payload);
                goto case FrameType.Headers;
            case FrameType.Headers:
                if ((flags & EndStream) != 0) End(stream, now, isReset: false);
                break;
            case FrameType.Reset:
                End(stream, now, isReset: true);
                break;
            case FrameType.Settings when (flags & Ack) == 0:
                for (; payload.Length >= 6; payload = payload[6..])
                    Apply(BinaryPrimitives.ReadUInt16BigEndian(payload), BinaryPrimitives.ReadUInt32BigEndian(payload[2..]));
                _hasSettings = true;
                WriteFrame(_output, type, Ack, 0, []);
                break;
            case FrameType.Ping when (flags & Ack) == 0:
                WriteFrame(_output, type, Ack, 0, payload);
                break;
            case FrameType.WindowUpdate:
                if (stream == 0) _connectionWindow += Number(payload);
                else if (stream == _sending.Stream) _sending.Window += Number(payload);
                break;
            case FrameType.GoAway:
                throw new IOException("the server closed the connection");
        }
    }

    /// <summary>Applies one of the server's settings (RFC 9113, 6.5.2).</summary>
    private void Apply(ushort setting, uint value)
    {
        if (setting == 1) _tableSize = value;
        if (setting == 3) _maxCalls = value;
        if (setting == 4) (_sending.Window, _initialStreamWindow) = (_sending.Window + value - _initialStreamWindow, value);
    }

    private void ReadData(int stream, byte flags, ReadOnlySpan<byte> payload)
    {
        // A message begins with a zero, and the error page of a proxy does not.
        ref Call call = ref CollectionsMarshal.GetValueRefOrNullRef(_calls, stream);
        int first = (flags & Padded) == 0 ? 0 : 1;
        if (!Unsafe.IsNullRef(ref call) && payload.Length > first) call.HasMessage ??= payload[first] == 0;
        if ((_unconfirmedBytes += payload.Length) < ReceiveWindow / 2) return;
        WriteNumber(FrameType.WindowUpdate, 0, _unconfirmedBytes);
        _unconfirmedBytes = 0;
    }

    private void End(int stream, long now, bool isReset)
    {
        const int Cancel = 8;
        if (!_calls.Remove(stream, out Call call)) return;
        if (isReset) _counts.Dropped++;
        else if (call.HasMessage == true) _counts.Succeed(sinceDue: now - call.Due, sinceSent: now - call.Sent);
        else _counts.Refused++;

        // A server may refuse a request before it has read all of it.
        if (stream != _sending.Stream || _sending.Unsent.IsEmpty) return;
        _sending = default;
        if (!isReset) WriteNumber(FrameType.Reset, stream, Cancel);
    }

    private void WriteData()
    {
        while (Math.Min(Math.Min(_sending.Unsent.Length, MaxFrameLength), Math.Min(_sending.Window, _connectionWindow)) is > 0 and var room)
        {
            (int stream, long window, ReadOnlyMemory<byte> unsent) = _sending;
            WriteFrame(_output, FrameType.Data, room == unsent.Length ? EndStream : default, stream, unsent.Span[..(int)room]);
            _sending = (stream, window - room, unsent[(int)room..]);
            _connectionWindow -= room;
        }
    }

    private void WriteNumber(FrameType type, int stream, int number)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, number);
        WriteFrame(_output, type, 0, stream, payload);
    }

    private struct Call
    {
        public long Due;
        public long Sent;
        public bool? HasMessage;
    }
}
