using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// The keys of etcd's election recipe. Each candidate has one key, <c>name/lease</c> in hexadecimal, attached to the
/// lease. This library adds the number of the candidate's share of the lease. The value is the candidate's name. The
/// oldest key belongs to the leader, and its create revision is the fencing token, plus the <see cref="TokenOffset"/> if
/// there is one. Other clients of the recipe, such as <c>etcdctl elect</c>, can take part with the same keys.
/// </summary>
internal static class EtcdElectionKeys
{
    /// <summary>Enough for an offset and a candidate.</summary>
    private const int FirstPageSize = 2;

    /// <summary>etcd's own ids are at least this long. A shorter number is more likely the name of data.</summary>
    private const int MinLeaseDigits = 12;

    /// <summary>
    /// The key of an offset. It has the election's prefix, so that the same permission covers it, and the search for
    /// the leader passes it. Clients that do not know offsets wait for it for ever, so they never lead with a low token.
    /// </summary>
    public static ByteString OffsetKey(string election, long offset) => ByteString.CopyFromUtf8($"{election}/{TokenOffset.NameOf(offset)}");

    /// <summary>The offset that a key stores; 0 for other keys.</summary>
    public static long OffsetOf(string election, KeyValue key) => TokenOffset.Parse(NameOf(election, key)) ?? 0;

    /// <summary>
    /// Whether a key with the election's prefix is a candidate, and neither data nor the candidate of an election such
    /// as <c>name/7</c>. Every client of the recipe creates its key directly below the prefix, with a lease. A later put
    /// without the lease detaches it. Such a key still counts, because its candidate may still consider itself leader.
    /// </summary>
    public static bool IsCandidate(string election, KeyValue key) =>
        IsDirectlyBelow(election, key)
        && (key.Lease != 0 || (key.Version > 1 && CandidateKey.Parse(key.Key.Span)?.Digits >= MinLeaseDigits));

    /// <summary>Whether the key has the mark of <see cref="CandidateKey.Create"/>, which other clients do not write.</summary>
    public static bool NoticesDeletion(string election, KeyValue key) =>
        CandidateKey.Parse(key.Key.Span) is not null && NameOf(election, key).Split('-') is [[_, ..], ['0', _, ..]];

    public static bool IsDirectlyBelow(string election, KeyValue key) => !NameOf(election, key).Contains('/', StringComparison.Ordinal);

    /// <summary>Lists the election's keys from the oldest one, for <see cref="EtcdQueue"/>.</summary>
    public static RangeRequest LeaderQuery(string election) => new()
    {
        Key = Prefix(election),
        RangeEnd = PrefixEnd(election),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = FirstPageSize,
    };

    /// <summary>
    /// Lists the keys that are older than this one, from the newest. Each candidate waits only for the first candidate
    /// among them, and not for the leader, so that one departure wakes only one candidate.
    /// </summary>
    public static RangeRequest PredecessorQuery(string election, long createRevision) => new()
    {
        Key = Prefix(election),
        RangeEnd = PrefixEnd(election),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Descend,
        MaxCreateRevision = createRevision - 1,
        Limit = FirstPageSize,
    };

    /// <summary>Watches everything that happens in the election from now on.</summary>
    public static WatchCreateRequest Changes(string election) => new() { Key = Prefix(election), RangeEnd = PrefixEnd(election) };

    private static string NameOf(string election, KeyValue key) => key.Key.ToStringUtf8()[(election.Length + 1)..];

    private static ByteString Prefix(string election) => ByteString.CopyFromUtf8(election + "/");

    /// <summary>The first key after all keys with the prefix: the last byte is one higher.</summary>
    private static ByteString PrefixEnd(string election) => ByteString.CopyFromUtf8(election + "0");
}
