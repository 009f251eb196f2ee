using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>All elections in the store, with their history since this member has watched them. Any thread may use it.</summary>
internal sealed class ElectionBook
{
    /// <summary>The most elections. The dashboard says when there are more.</summary>
    public const int Capacity = 10_000;

    /// <summary>The most earlier leaderships of one election.</summary>
    private const int MaxHistory = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Election> _elections = new(StringComparer.Ordinal);

    /// <summary>The elections without a candidate, in the order in which they lost their last one.</summary>
    private readonly LinkedList<Election> _vacant = new();

    /// <summary>How often an election has got another leader, or lost its leader.</summary>
    public long Changes { get; private set; }

    public int Count
    {
        get
        {
            lock (_gate) return _elections.Count;
        }
    }

    /// <summary>The key of a candidate has a lease.</summary>
    public static bool MayConcern(KeyValue change) => change.IsTombstone || change.Lease != LeaseId.None;

    /// <summary>Begins anew with the candidates that there are. Keeps the history of elections that it knows.</summary>
    public void Restart(StoreRoot root, DateTimeOffset at)
    {
        lock (_gate)
        {
            Dictionary<string, Election> before = new(_elections, StringComparer.Ordinal);
            HashSet<Bytes> present = [];
            foreach (Bytes key in root.Leases().SelectMany(lease => root.AttachedKeys(lease.Id)))
            {
                if (root.Find(key) is { } found && Of(found) is { } election)
                {
                    present.Add(key);
                    election.AddCandidate(found);
                }
            }

            foreach (Election election in _elections.Values)
            {
                election.Keep(present);
                Settle(election, before.ContainsKey(election.Name) ? at : null);
            }
        }
    }

    /// <summary>Notes the changes of one revision.</summary>
    public void Note(IEnumerable<KeyValue> changes, DateTimeOffset at)
    {
        lock (_gate)
        {
            foreach (KeyValue change in changes)
            {
                if (Of(change) is not { } election) continue;
                if (change.IsTombstone) election.Leaves(change.Key);
                else election.AddCandidate(change);
            }

            // All changes of a revision happen at once, so only the state after the last one counts.
            foreach (KeyValue change in changes)
                if (Known(change) is { } election && Settle(election, at)) Changes++;
        }
    }

    /// <summary>Reads the elections under the lock. The result must not refer to them.</summary>
    public T Read<T>(Func<IReadOnlyDictionary<string, Election>, T> read)
    {
        lock (_gate) return read(_elections);
    }

    /// <summary>Returns whether the election has another leader now, or none.</summary>
    private bool Settle(Election election, DateTimeOffset? at)
    {
        // The quota does not count this history. With long names, 20 leaders of every election would take 200 MB.
        bool hasChanged = election.Settle(at, kept: Math.Min(Capacity / _elections.Count, MaxHistory));
        if (election.Present is null && election.Vacancy.List is null) _vacant.AddLast(election.Vacancy);
        return hasChanged;
    }

    private Election? Known(KeyValue change) =>
        ElectionNames.ElectionOf(change.Key) is { } name ? _elections.GetValueOrDefault(name) : null;

    /// <summary>Returns the election to which a key belongs. A new candidate may begin a new election.</summary>
    private Election? Of(KeyValue change)
    {
        if (!MayConcern(change)) return null;
        if (ElectionNames.ElectionOf(change.Key) is not { } name) return null;
        if (_elections.TryGetValue(name, out Election? known))
        {
            if (!change.IsTombstone && known.Vacancy.List is not null) _vacant.Remove(known.Vacancy);
            return known;
        }

        if (change.IsTombstone || (_elections.Count >= Capacity && !ForgetOne())) return null;
        return _elections[name] = new Election(name);
    }

    /// <summary>Forgets the election that has been without a candidate for the longest time. Returns false if there is none.</summary>
    private bool ForgetOne()
    {
        if (_vacant.First is not { } oldest) return false;
        _vacant.RemoveFirst();
        return _elections.Remove(oldest.Value.Name);
    }
}
