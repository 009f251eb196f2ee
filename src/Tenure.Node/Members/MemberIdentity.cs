using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Tenure.Raft;

namespace Tenure.Node.Members;

/// <summary>
/// Calculates ids. All members calculate the same ids from the same flags, so nobody must assign them. Each id is the
/// first eight bytes of a SHA-256. A member's id depends on the token and its own peer URLs, and the cluster's id
/// depends on the token and the ids of its first members. Their order does not matter. Two clusters on the same
/// machines differ by their tokens.
/// </summary>
internal static class MemberIdentity
{
    /// <summary>The most members to try. Each additional member doubles the number of possible sets.</summary>
    private const int MaxTried = 12;

    public static NodeId OfMember(string token, IEnumerable<string> peerUrls) =>
        new(Hash("tenure member", token, peerUrls.Order(StringComparer.Ordinal)));

    public static ulong OfCluster(string token, IEnumerable<NodeId> members) =>
        Hash("tenure cluster", token, members.Order().Select(member => $"{member.Value:x16}"));

    /// <summary>Whether the cluster certainly began with another token. Returns false if that is not certain.</summary>
    /// <param name="members">All present and former members. Some of them were the first ones.</param>
    public static bool IsOtherToken(string token, ulong cluster, IReadOnlyList<NodeId> members)
    {
        if (members.Count is 0 or > MaxTried) return false;
        for (int chosen = 1; chosen < 1 << members.Count; chosen++)
        {
            if (OfCluster(token, members.Where((_, i) => (chosen >> i & 1) == 1)) == cluster) return false;
        }

        return true;
    }

    private static ulong Hash(string kind, string token, IEnumerable<string> parts)
    {
        // A part cannot contain a line feed, so two different lists never give the same text.
        string text = string.Join('\n', [kind, token, .. parts]);
        ulong id = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        return id == 0 ? 1 : id; // 0 means no member.
    }
}
