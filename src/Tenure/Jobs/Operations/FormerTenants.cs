using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Saves a list of a whole store from reading the record of each tenant that has ever left. For a source with many of them, the
/// list follows the catalogs, as that of a set does (ADR 71).
/// </summary>
/// <param name="stored">The elections that may have a job's record.</param>
internal sealed class FormerTenants(IEnumerable<string> stored)
{
    /// <summary>Up to so many records of a source that no catalog lists are all read.</summary>
    private const int MaxRead = 100;

    private const int Samples = 16;

    private readonly ILookup<string, string> _bySource = stored.ToLookup(name => TenantJobName.Split(name).Source);

    /// <summary>Whether the catalogs are worth reading.</summary>
    public bool HasLargeSource => _bySource.Any(source => IsLarge(source.Key));

    public bool IsOfLargeSource(string name) => IsLarge(TenantJobName.Split(name).Source);

    /// <summary>Returns the stored names whose records must be read.</summary>
    /// <param name="catalogs">The names that each set of the store lists.</param>
    /// <param name="read">Reads a job's record. Returns null if that is missing or cannot be used.</param>
    public async Task<HashSet<string>> ExcludeAsync(
        IReadOnlyDictionary<string, HashSet<string>> catalogs, Func<string, Task<ScheduleState?>> read)
    {
        HashSet<string> listed = [.. catalogs.Values.SelectMany(names => names)];
        HashSet<string> kept = [];
        foreach (IGrouping<string, string> source in _bySource)
        {
            ILookup<bool, string> byListing = source.ToLookup(listed.Contains);
            bool followsCatalogs = IsLarge(source.Key) && await HaveLeftAsync([.. byListing[false]]);
            kept.UnionWith(followsCatalogs ? byListing[true] : source);
        }

        return kept;

        // Jobs outside a set can have such names too, and a catalog can be lost or lag behind a start.
        async Task<bool> HaveLeftAsync(string[] names)
        {
            if (names.Length <= MaxRead) return false;
            IEnumerable<string> samples = Enumerable.Range(0, Samples).Select(index => names[index * (names.Length - 1) / (Samples - 1)]);
            return (await Task.WhenAll(samples.Select(read))).All(IsNoJob);
        }

        bool IsNoJob(ScheduleState? state) =>
            state is { AliasOf: not null } || (state is { IsRemoved: true, Set: { } set } && catalogs.ContainsKey(set));
    }

    private bool IsLarge(string source) => source.Length > 0 && _bySource[source].Count() > MaxRead;
}
