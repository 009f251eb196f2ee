using System.Collections;

namespace Tenure.ZooKeeper;

/// <summary>A set of znodes that keeps the total size of their paths.</summary>
internal sealed class ZnodeSet : IReadOnlyCollection<CandidateZnode>
{
    private readonly HashSet<CandidateZnode> _znodes = [];

    public int Count => _znodes.Count;

    public int PathBytes { get; private set; }

    public bool Contains(CandidateZnode znode) => _znodes.Contains(znode);

    public void Add(CandidateZnode znode)
    {
        if (_znodes.Add(znode)) PathBytes += znode.PathBytes;
    }

    public void Remove(CandidateZnode znode)
    {
        if (_znodes.Remove(znode)) PathBytes -= znode.PathBytes;
    }

    public IEnumerator<CandidateZnode> GetEnumerator() => _znodes.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
