using Tenure.Raft;

namespace Tenure.Simulator.Checkers;

/// <summary>All configurations that any member has written to its log, as sets of voters. Each set needs a majority.</summary>
/// <param name="first">The first voters of the cluster.</param>
internal sealed class ObservedConfigurations(ulong[] first)
{
    private const int MaxNewest = 2;

    /// <summary>By the index and term of the entry, so that the last one in a log is its newest.</summary>
    private readonly SortedDictionary<(ulong Index, ulong Term), ulong[][]> _seen = new() { [(0, 0)] = [first] };

    public void Wrote(IReadOnlyList<Entry> entries)
    {
        foreach (Entry entry in entries)
        {
            if (entry.Kind != EntryKind.Configuration || ConfigurationCodec.TryRead(entry.Data) is not { } configuration) continue;
            _seen[(entry.Index.Value, entry.Term.Value)] = VoterSets(configuration.Members.ToArray());
        }
    }

    /// <summary>Returns the configurations in a log, the newest first.</summary>
    public IEnumerable<ulong[][]> NewestOf(Func<ulong, ulong, bool> holds) => _seen
        .Reverse()
        .Where(seen => holds(seen.Key.Index, seen.Key.Term))
        .Select(seen => seen.Value)
        .Take(MaxNewest);

    private static ulong[][] VoterSets(ClusterMember[] members)
    {
        ulong[] after = Ids(members, Suffrage.Voter, Suffrage.Incoming);
        ulong[] before = Ids(members, Suffrage.Voter, Suffrage.Outgoing);
        return members.Any(member => member.Suffrage is Suffrage.Incoming or Suffrage.Outgoing) ? [after, before] : [after];
    }

    private static ulong[] Ids(ClusterMember[] members, params Suffrage[] suffrages) =>
        [.. members.Where(member => suffrages.Contains(member.Suffrage)).Select(member => member.Id.Value)];
}
