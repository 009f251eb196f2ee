using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>
/// An election that was found among the keys. Its candidates have keys of the form NAME/LEASE, as in etcd's recipe, and
/// the oldest key below NAME/ leads.
/// </summary>
/// <param name="Leader">The oldest key.</param>
/// <param name="Endless">Keys without a lease, which never end by themselves.</param>
internal sealed record FoundElection(string Name, KeyValue Leader, IReadOnlyList<KeyValue> Endless)
{
    /// <summary>Finds the elections among keys.</summary>
    /// <param name="keys">The keys, without their values.</param>
    /// <param name="isLease">
    /// Whether the cluster gave this number to a lease. It distinguishes a candidate's key that has lost its lease from a key that is
    /// named after something else.
    /// </param>
    public static IReadOnlyList<FoundElection> Among(IReadOnlyList<KeyValue> keys, Func<long, bool> isLease)
    {
        ILookup<string, KeyValue> folders = keys.Where(key => FolderOf(key).Length > 0).ToLookup(FolderOf);
        return [.. folders
            .Where(folder => folder.Any(HasOwnLease) || folder.All(key => LeaseIn(key) is { } lease && isLease(lease)))
            .Select(folder =>
                new FoundElection(folder.Key, folder.MinBy(key => key.CreateRevision)!, [.. folder.Where(key => key.Lease == 0)]))];
    }

    /// <summary>Whether a key is named after the lease that it has.</summary>
    private static bool HasOwnLease(KeyValue key) => key.Lease != 0 && LeaseIn(key) == key.Lease;

    /// <summary>Returns the lease after which a key is named; null if its name has no such form, or leading zeros.</summary>
    private static long? LeaseIn(KeyValue key) =>
        CandidateKey.Parse(key.Key.Span) is { } name && name.Digits == $"{name.Lease:x}".Length ? name.Lease : null;

    private static string FolderOf(KeyValue key)
    {
        string text = key.Key.ToStringUtf8();
        return text[..Math.Max(text.LastIndexOf('/'), 0)];
    }
}
