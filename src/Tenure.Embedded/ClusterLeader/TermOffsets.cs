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
        (long)term.Value + (((RangeResult)root.Range(new RangeQuery(All))).KeyValues.Max(entry => OffsetFor(term, $"{entry.Key}")) ?? 0);

    /// <summary>Returns the command that makes the tokens of all later terms higher than a number.</summary>
    public static Command ToLift(Term term, long above) =>
        new PutCommand(Bytes.Utf8($"{TokenOffset.NameOf(above - (long)term.Value)}/{term.Value}"), Bytes.Empty);

    private static long? OffsetFor(Term term, string key) =>
        key.Split('/') is [var name, var since] && ulong.TryParse(since, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            && number < term.Value
            ? TokenOffset.Parse(name)
            : null;
}
