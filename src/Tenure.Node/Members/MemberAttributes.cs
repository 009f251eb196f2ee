using System.Buffers;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Members;

/// <summary>What a member publishes about itself through the log.</summary>
/// <param name="Name">The name from its operator.</param>
/// <param name="ClientUrls">The URLs where clients reach it.</param>
internal sealed record MemberAttributes(string Name, IReadOnlyList<string> ClientUrls)
{
    /// <summary>The smallest size of the attributes. It limits how many an input can contain.</summary>
    public const int MinSize = 8 + 4 + 4;

    /// <summary>The attributes of a member that has not published any.</summary>
    public static readonly MemberAttributes None = new("", []);

    public void Write(IBufferWriter<byte> into, NodeId member)
    {
        into.UInt64(member.Value);
        into.Text(Name);
        into.Texts(ClientUrls);
    }

    /// <summary>
    /// Returns null if the bytes are not in the format of <see cref="Write"/>. The caller checks that there are no more
    /// bytes.
    /// </summary>
    public static MemberAttributes? TryRead(ref ByteReader from, out NodeId member)
    {
        member = new NodeId(from.UInt64());
        var attributes = new MemberAttributes(from.Text(), from.Texts());
        return from.Failed ? null : attributes;
    }
}
