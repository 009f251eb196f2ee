using System.Globalization;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Embedded;

/// <summary>
/// The entries of <see cref="TokenOffset"/> in the cluster's store, with the keys <c>token-offset-OFFSET/TERM</c>. Each
/// applies to the terms after its own.
/// </summary>
internal static class TermOffsets
{
    private static readonly KeyRange All = KeyRange.Prefix(Bytes.Utf8(TokenOffset.Prefix));

    /// <summary>The token of the leader of a term.</summary>
    public static long TokenOf(Term term, StoreRoot root) =>
        (long)term.Value + (Entries(root).Max(entry => OffsetFor(term, $"{entry.Key}")) ?? 0);

    /// <summary>Returns the command that makes the tokens of all later terms higher than a number.</summary>
    public static PutCommand ToLift(Term term, long above) =>
        new PutCommand(Bytes.Utf8($"{TokenOffset.NameOf(above - (long)term.Value)}/{term.Value}"), Bytes.Empty);

    /// <summary>
    /// Returns the command that does the same for this term too, which must not have given out its token. It deletes some
    /// offsets that are lower. They are named one by one, so that a command that arrives late deletes no newer one.
    /// </summary>
    public static Command ToReplace(Term term, long above, StoreRoot root)
    {
        IEnumerable<Operation> deletions = Entries(root).Where(entry => OffsetFor(term, $"{entry.Key}") is not null).Take(16)
            .Select(entry => new DeleteRangeCommand(KeyRange.Single(entry.Key)));
        return new TransactionCommand([], [ToLift(new Term(term.Value - 1), above), .. deletions], []);
    }

    private static IEnumerable<KeyValue> Entries(StoreRoot root) => ((RangeResult)root.Range(new RangeQuery(All))).KeyValues;

    private static long? OffsetFor(Term term, string key) =>
        key.Split('/') is [var name, var since] && ulong.TryParse(since, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            && number < term.Value
            ? TokenOffset.Parse(name)
            : null;
}
