namespace Tenure.Raft.Rosters;

/// <summary>
/// What one replica knows of the others. The driver sends an <see cref="Introduction"/> to each of the
/// <see cref="Addresses"/> again and again, and reports the responses.
/// </summary>
internal sealed class Roster
{
    /// <summary>The time between a response and the next request to the same address.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Further callers are not called back until one has fallen silent.</summary>
    private const int MaxCallers = 32;

    private static readonly TimeSpan CallerTimeout = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<string, Contact> _contacts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (Introduction Caller, MonotonicTime At)> _callers = new(StringComparer.Ordinal);

    /// <summary>The last result at each address.</summary>
    public IReadOnlyCollection<Contact> Contacts => _contacts.Values;

    /// <summary>The other replicas that run. A replica counts only if this one can reach it.</summary>
    public Introduction[] Others => [.. Contacts.Select(contact => contact.Peer).OfType<Introduction>().DistinctBy(peer => peer.Id)];

    /// <summary>The replicas that have recently called this one.</summary>
    public IEnumerable<Introduction> Callers => _callers.Values.Select(call => call.Caller);

    /// <summary>
    /// Leaves out other clusters, with which an earlier version can share an id. If a copy of a member runs beside it, the one
    /// at the stored address counts.
    /// </summary>
    public Introduction[] PeersOf(Introduction own) =>
    [
        .. Contacts.Select(contact => contact.Peer).OfType<Introduction>().Where(peer => peer.Cluster == 0 || peer.Cluster == own.Cluster)
            .OrderBy(peer => own.Members.All(member => member.Address != peer.Address)).DistinctBy(peer => peer.Id),
    ];

    /// <summary>Returns the addresses to poll, and forgets all others.</summary>
    public string[] Addresses(Introduction own, MonotonicTime now)
    {
        foreach (string silent in _callers.Keys.Where(address => now >= _callers[address].At + CallerTimeout).ToArray())
            _callers.Remove(silent);
        IEnumerable<string> reported = _callers.Keys.Concat(Others.SelectMany(other => other.Seen).Distinct().Take(MaxCallers));
        string[] addresses =
            [.. own.Peers.Values.Concat(own.Members.Select(member => member.Address)).Concat(reported).Except([own.Address])];
        foreach (string former in _contacts.Keys.Except(addresses).ToArray()) _contacts.Remove(former);
        return addresses;
    }

    /// <summary>The response of a replica without a log.</summary>
    public Introduction WithSeen(Introduction own) =>
        own with { Seen = [.. Others.Where(other => other.Cluster != 0).Select(other => other.Address)] };

    public void Called(Introduction caller, MonotonicTime now)
    {
        if (_callers.Count < MaxCallers || _callers.ContainsKey(caller.Address)) _callers[caller.Address] = (caller, now);
    }

    public void Responded(string address, Introduction peer, MonotonicTime requestedAt, MonotonicTime now)
    {
        MonotonicTime since = _contacts.GetValueOrDefault(address) is { } last && last.Peer?.Id == peer.Id ? last.Since : now;
        _contacts[address] = new Contact(address, requestedAt) { Peer = peer, Since = since };
    }

    public void Failed(string address, string reason, MonotonicTime requestedAt, bool isOpen = false) =>
        _contacts[address] = new Contact(address, requestedAt) { Failure = reason, IsOpen = isOpen };
}

/// <summary>The result of the last request to an address.</summary>
internal sealed record Contact(string Address, MonotonicTime RequestedAt)
{
    /// <summary>Who has responded; null after a <see cref="Failure"/>.</summary>
    public Introduction? Peer { get; init; }

    /// <summary>When the first of its responses with that id arrived.</summary>
    public MonotonicTime Since { get; init; }

    public string? Failure { get; init; }

    /// <summary>Whether the port had accepted the connection before that failure.</summary>
    public bool IsOpen { get; init; }
}
