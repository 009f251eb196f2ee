namespace Tenure.Protocols.Groups;

/// <summary>A member's own list of names, by partition.</summary>
internal sealed class OwnList
{
    private readonly ILookup<int, string> _names;

    public OwnList(IEnumerable<string> distinctNames)
    {
        _names = distinctNames.ToLookup(GroupLayout.Names.PartitionOf);
        Weights = [.. Enumerable.Range(0, GroupLayout.NamePartitions).Select(partition => _names[partition].Count())];
        Count = Weights.Sum();
        Summary = ListSummary.Of(_names);
    }

    public int Count { get; }

    /// <summary>The number of names in each partition.</summary>
    public int[] Weights { get; }

    public ListSummary Summary { get; }

    public IEnumerable<string> this[int partition] => _names[partition];

    public IEnumerable<WorkKey> KeysOf(int partition) => _names[partition].Select(name => new WorkKey(partition, name));
}
