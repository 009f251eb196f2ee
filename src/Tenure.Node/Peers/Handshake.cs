using System.Buffers.Binary;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>
/// The first bytes on a connection between members. The caller sends magic (4), the version that it wants to use (2),
/// the length of its own peer URL (2), the cluster's id (8), its own id (8), the id of the other member (8), and its
/// URL. All numbers are little-endian. The other side responds with magic (4), the newest version that it knows (2) and
/// a verdict (2). If that version is older, the caller connects again and uses it. This format never changes, because
/// members of all versions must understand it.
/// </summary>
/// <param name="UrlLength">0 if the member has no URL where others can reach it.</param>
internal readonly record struct Handshake(ushort Version, ulong ClusterId, NodeId From, NodeId To, ushort UrlLength = 0)
{
    public const int HelloSize = 32;
    public const int ReplySize = 8;

    private const uint Magic = 0x5052_4E54;

    public void Write(Span<byte> hello)
    {
        hello[..HelloSize].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(hello, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(hello[4..], Version);
        BinaryPrimitives.WriteUInt16LittleEndian(hello[6..], UrlLength);
        BinaryPrimitives.WriteUInt64LittleEndian(hello[8..], ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(hello[16..], From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(hello[24..], To.Value);
    }

    public static bool TryRead(ReadOnlySpan<byte> hello, out Handshake handshake)
    {
        handshake = default;
        if (hello.Length < HelloSize || BinaryPrimitives.ReadUInt32LittleEndian(hello) != Magic) return false;
        handshake = new Handshake(
            BinaryPrimitives.ReadUInt16LittleEndian(hello[4..]),
            BinaryPrimitives.ReadUInt64LittleEndian(hello[8..]),
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(hello[16..])),
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(hello[24..])),
            BinaryPrimitives.ReadUInt16LittleEndian(hello[6..]));
        return true;
    }

    /// <summary>
    /// Decides about a hello. A member that is not known here is accepted, because it may have been added while this
    /// one was away.
    /// </summary>
    public HandshakeVerdict JudgedBy(PeerVersions versions, ulong clusterId, NodeId member, IReadOnlySet<NodeId> removed) => this switch
    {
        _ when !versions.Contains(Version) => HandshakeVerdict.OtherVersion,
        _ when ClusterId != clusterId => removed.Contains(new NodeId(ClusterId)) ? HandshakeVerdict.Removed : HandshakeVerdict.OtherCluster,
        _ when To != member => HandshakeVerdict.OtherMember,
        _ when removed.Contains(From) => HandshakeVerdict.Removed,
        _ => HandshakeVerdict.Welcome,
    };

    /// <param name="newest">The newest version that this member knows.</param>
    public static void WriteReply(Span<byte> reply, ushort newest, HandshakeVerdict verdict)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(reply, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(reply[4..], newest);
        BinaryPrimitives.WriteUInt16LittleEndian(reply[6..], (ushort)verdict);
    }

    public static bool TryReadReply(ReadOnlySpan<byte> reply, out ushort newest, out HandshakeVerdict verdict)
    {
        (newest, verdict) = (0, default);
        if (reply.Length < ReplySize || BinaryPrimitives.ReadUInt32LittleEndian(reply) != Magic) return false;
        newest = BinaryPrimitives.ReadUInt16LittleEndian(reply[4..]);
        verdict = (HandshakeVerdict)BinaryPrimitives.ReadUInt16LittleEndian(reply[6..]);
        return true;
    }
}

internal enum HandshakeVerdict : ushort
{
    Welcome = 0,
    OtherVersion = 1,
    OtherCluster = 2,
    OtherMember = 3,

    /// <summary>The cluster has removed the sender, or has replaced the sender's whole cluster.</summary>
    Removed = 4,
}
