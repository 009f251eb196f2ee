using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Tenure.Node.Members;

namespace Tenure.Node.Peers;

/// <summary>
/// A question that a process can send to a member's peer port before it has an id: the cluster's id and its members.
/// The question is magic (4), the version (2), and zeros up to the size of a hello. The response is magic (4), the
/// version (2), zero (2), the cluster's id (8), and the table of members with its length (4) before it. All numbers are
/// little-endian.
/// </summary>
internal static class Discovery
{
    private const uint Magic = 0x4452_4E54;

    /// <summary>
    /// The version of the question and its response. It is separate from the members' protocol, because the sender knows
    /// nothing about the running members yet.
    /// </summary>
    private const ushort Version = 2;

    private const int ResponseHeaderSize = 20;

    /// <summary>The longest table. A longer length is not valid, and nothing is allocated for it.</summary>
    private const int MaxTableBytes = 16 << 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(2);

    public static bool IsQuestion(ReadOnlySpan<byte> hello) =>
        BinaryPrimitives.ReadUInt32LittleEndian(hello) == Magic && BinaryPrimitives.ReadUInt16LittleEndian(hello[4..]) == Version;

    /// <param name="length">More than the size of a hello only to test a link. The receiver ignores the rest.</param>
    public static byte[] EncodeQuestion(int length = Handshake.HelloSize)
    {
        byte[] question = new byte[length];
        WriteMagic(question);
        return question;
    }

    /// <summary>
    /// A question with a one in its seventh byte. An embedded member repeats it, and introductions follow. Any other member
    /// responds as to a plain question.
    /// </summary>
    public static byte[] EncodeMeeting() => [.. EncodeQuestion(6), 1, .. new byte[Handshake.HelloSize - 7]];

    public static bool IsMeeting(ReadOnlySpan<byte> hello) => IsQuestion(hello) && hello[6] == 1;

    public static byte[] EncodeResponse(ulong clusterId, MemberTable members)
    {
        byte[] table = members.ToBytes();
        byte[] response = new byte[ResponseHeaderSize + table.Length];
        WriteMagic(response);
        BinaryPrimitives.WriteUInt64LittleEndian(response.AsSpan(8), clusterId);
        BinaryPrimitives.WriteInt32LittleEndian(response.AsSpan(16), table.Length);
        table.CopyTo(response, ResponseHeaderSize);
        return response;
    }

    /// <summary>Queries the member at a peer URL. Returns null if no member with this version responds.</summary>
    /// <param name="failed">Called with the reason why there is no response.</param>
    public static async Task<(ulong ClusterId, MemberTable Members)?> QueryAsync(
        Uri peerUrl, PeerStreams streams, TimeProvider time, CancellationToken cancellationToken, Action<string>? failed = null) =>
        (await TimeAsync(peerUrl, streams, time, failed, cancellationToken))?.EncodeResponse;

    /// <summary>Returns how long the member took to respond on a new connection; null if it does not respond.</summary>
    public static async Task<TimeSpan?> PingAsync(
        Uri peerUrl, PeerStreams streams, TimeProvider time, CancellationToken cancellationToken) =>
        (await TimeAsync(peerUrl, streams, time, failed: null, cancellationToken))?.Duration;

    private static async Task<((ulong ClusterId, MemberTable Members) EncodeResponse, TimeSpan Duration)?> TimeAsync(
        Uri peerUrl, PeerStreams streams, TimeProvider time, Action<string>? failed, CancellationToken cancellationToken)
    {
        string host = PeerAddress.HostOf(peerUrl);
        IPEndPoint? remote = null;
        try
        {
            (Socket connected, remote) = await new HostConnector(streams.Sockets, WaitTimeout, time)
                .ConnectAsync(host, peerUrl.Port, (uint)Random.Shared.Next(), cancellationToken);
            using Socket socket = connected;
            using CancellationTokenSource late = new(WaitTimeout, time);
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
            await using Stream stream = await streams.ConnectAsync(socket, host, peerUrl.Scheme == Uri.UriSchemeHttps, deadline.Token);
            long requestedAt = time.GetTimestamp();
            await stream.WriteAsync(EncodeQuestion(), deadline.Token);
            var response = await ReadResponseAsync(stream, deadline.Token)
                ?? throw new IOException("the response is not from a member's peer port");
            return (response, time.GetElapsedTime(requestedAt));
        }
        catch (Exception exception)
            when (exception is SocketException or IOException or AuthenticationException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested)
        {
            failed?.Invoke(remote is null ? exception.Message : ConnectException.OfHandshake(remote, exception).Message);
            return null;
        }
    }

    private static async Task<(ulong ClusterId, MemberTable Members)?> ReadResponseAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] header = new byte[ResponseHeaderSize];
        if (!await PeerConnection.TryReadExactlyAsync(stream, header, cancellationToken) || !IsQuestion(header)) return null;
        int length = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(16));
        if (length is < 0 or > MaxTableBytes) return null;

        byte[] table = new byte[length];
        if (!await PeerConnection.TryReadExactlyAsync(stream, table, cancellationToken)) return null;
        return MemberTable.TryRead(table) is { } members ? (BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(8)), members) : null;
    }

    private static void WriteMagic(Span<byte> into)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(into, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(into[4..], Version);
    }
}
