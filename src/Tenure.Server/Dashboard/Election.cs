using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>One election: who campaigns, who leads, and who has led.</summary>
internal sealed class Election(string name)
{
    /// <summary>The candidates by their create revisions, and so in the order in which they will lead.</summary>
    private readonly SortedDictionary<long, Candidate> _candidates = [];

    /// <summary>The create revisions by key, because a deletion names only the key.</summary>
    private readonly Dictionary<Bytes, long> _tokens = [];

    private readonly Queue<LeadershipPeriod> _past = [];

    public string Name => name;

    /// <summary>This election as an item of the book's list of those without a candidate.</summary>
    public LinkedListNode<Election> Vacancy => field ??= new(this);

    /// <summary>The present leadership; null if nobody leads.</summary>
    public LeadershipPeriod? Present { get; private set; }

    public DateTimeOffset ChangedAt { get; private set; }

    public int Waiting => Math.Max(0, _candidates.Count - 1);

    /// <summary>The leaderships that are over, newest first.</summary>
    public IEnumerable<LeadershipPeriod> Past => _past.Reverse();

    /// <summary>Adds a candidate, or notes its new value.</summary>
    public void AddCandidate(KeyValue key)
    {
        long token = key.CreateRevision.Value;
        // A compaction may have hidden that the key was deleted and created again.
        if (_tokens.GetValueOrDefault(key.Key, token) != token) Leaves(key.Key);
        _tokens[key.Key] = token;
        _candidates[token] = new Candidate(key.Key, key.Value, key.Lease);
        if (Present?.Token == token) Present = Present with { Holder = _candidates[token].Name };
    }

    public void Leaves(Bytes key)
    {
        // Keys from one transaction have the same create revision, and only the last of them is a candidate here.
        if (_tokens.Remove(key, out long token) && _candidates.GetValueOrDefault(token)?.Key == key) _candidates.Remove(token);
    }

    /// <summary>Removes all candidates whose keys no longer exist.</summary>
    public void Keep(IReadOnlySet<Bytes> keys)
    {
        foreach (Bytes key in _tokens.Keys.Where(key => !keys.Contains(key)).ToArray()) Leaves(key);
    }

    /// <summary>Compares the candidates with the known leader. Returns whether somebody else leads, or nobody.</summary>
    /// <param name="at">When the change was seen; null if it happened at an unknown time before.</param>
    /// <param name="kept">How many earlier leaderships to keep; at least one.</param>
    public bool Settle(DateTimeOffset? at, int kept)
    {
        (long token, Candidate? first) = _candidates.FirstOrDefault();
        if (token == (Present?.Token ?? 0)) return false;
        if (Present is { } over)
        {
            while (_past.Count >= kept) _past.Dequeue();
            _past.Enqueue(over with { Until = at });
        }

        Present = first is null ? null : new LeadershipPeriod(first.Name, token, first.Lease, at, null);
        ChangedAt = at ?? ChangedAt;
        return true;
    }

    /// <summary>Who had this token; null if it is forgotten.</summary>
    public string? HolderOf(long token) =>
        (Present?.Token == token ? Present : _past.FirstOrDefault(period => period.Token == token))?.Holder;

    /// <summary>It shares its value with the store. As text, the values of all candidates could take twice the quota.</summary>
    private sealed record Candidate(Bytes Key, Bytes Value, LeaseId Lease)
    {
        public string Name => ElectionNames.TextOf(Value.Span);
    }
}

/// <summary>One leadership of an election.</summary>
/// <param name="Since">When this member saw its beginning; null if it began before this member watched.</param>
/// <param name="Until">When this member saw its end; null if it lasts.</param>
internal sealed record LeadershipPeriod(string Holder, long Token, LeaseId Lease, DateTimeOffset? Since, DateTimeOffset? Until);
