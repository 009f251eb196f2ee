using System.Globalization;
using System.Text;
using Tenure.Store;

namespace Tenure.Server.Recipes;

/// <summary>
/// The key layout that all etcd clients use for elections and locks. Each participant has a key below the contest's
/// name, with its lease in the key's name. The participant with the oldest key leads, and the others wait in the order
/// of their create revisions.
/// </summary>
internal readonly record struct Contest(Bytes Prefix)
{
    private static readonly byte[] Separator = [(byte)'/'];

    public static Contest Named(Bytes name) => new(new Bytes([.. name.Span, .. Separator]));

    /// <summary>
    /// Returns the key of the participant with this lease. It contains the lease's id in lower-case hexadecimal, as in
    /// etcd's clients.
    /// </summary>
    public Bytes KeyOf(LeaseId lease)
    {
        string digits = lease.Value < 0
            ? "-" + (-(Int128)lease.Value).ToString("x", CultureInfo.InvariantCulture).TrimStart('0')
            : lease.Value.ToString("x", CultureInfo.InvariantCulture);
        return new Bytes([.. Prefix.Span, .. Encoding.ASCII.GetBytes(digits)]);
    }

    public KeyRange Contenders => KeyRange.Prefix(Prefix);

    /// <summary>Returns the oldest key, whose owner leads; null if there are no participants.</summary>
    /// <param name="at">A revision that the root can read; by default its own.</param>
    public KeyValue? First(StoreRoot root, Revision at = default) =>
        Only(root, new RangeQuery(Contenders) { Order = SortOrder.Ascend, Target = SortTarget.CreateRevision, Limit = 1, Revision = at });

    /// <summary>Returns the newest key that is older than <paramref name="place"/>; null if the place is the first.</summary>
    public KeyValue? Predecessor(StoreRoot root, Place place) => Only(root, new RangeQuery(Contenders)
    {
        Order = SortOrder.Descend,
        Target = SortTarget.CreateRevision,
        Limit = 1,
        MaxCreateRevision = place.Created.Previous,
    });

    /// <exception cref="AccessException">The caller may not see who takes part.</exception>
    private static KeyValue? Only(StoreRoot root, RangeQuery query) => root.Range(query) switch
    {
        RangeResult { KeyValues: [KeyValue only, ..] } => only,
        RangeResult => null,
        CommandFailure failure => throw new AccessException(failure.Error),
        var other => throw new InvariantException($"A range cannot respond with a {other.GetType().Name}."),
    };
}

/// <summary>A participant's place in the queue. It is valid only while the key has this create revision.</summary>
/// <param name="Created">The create revision of the key. When the place is the first, this is the fencing token.</param>
internal readonly record struct Place(Bytes Key, Revision Created)
{
    public static Place Of(KeyValue key) => new(key.Key, key.CreateRevision);

    public bool IsHeldIn(StoreRoot root) => root.Find(Key)?.CreateRevision == Created;
}
