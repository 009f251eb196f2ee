namespace Tenure.Takeover;

/// <summary>
/// The peers that a <see cref="PeerList"/> has seen, with their watches. It decides which entries to remove. A dead peer looks
/// like one behind a firewall, so both are removed, and the living one shows itself by coming back.
/// </summary>
/// <remarks>One caller changes it, and any thread may read <see cref="Peers"/>.</remarks>
internal sealed class PeerTable(PeerWatches watches, TimeSpan lease) : IDisposable
{
    /// <summary>A removal must not compete with the takeover.</summary>
    private static readonly TimeSpan RemovalDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>A living peer restores its entry within this time.</summary>
    private static readonly TimeSpan ReturnTime = TimeSpan.FromSeconds(5);

    /// <summary>Where readers expire the leases, evidence also helps a replica that looks at a job after more than a lease.</summary>
    private readonly TimeSpan _retention = lease + TimeSpan.FromMinutes(5);

    private volatile Peer[] _peers = [];

    /// <summary>The listed peers, and at most <see cref="PeerDocument.MaxEntries"/> that were removed last.</summary>
    public IReadOnlyList<Peer> Peers => _peers;

    /// <summary>The peers that are alive, and cannot be reached.</summary>
    public IEnumerable<PeerEntry> Unreachable =>
        from peer in _peers
        where peer is { HasReturned: true, Watch.Status.State: PeerState.Unreachable } && (peer.IsListed || AgeOf(peer) < ReturnTime)
        select peer.Entry;

    private TimeProvider Time => watches.Runtime.Time;

    /// <summary>Takes note of the other processes' entries, and returns those that should be removed.</summary>
    public PeerEntry[] Update(IEnumerable<PeerEntry> entries)
    {
        Dictionary<BeaconAddress, Peer> known = _peers.ToDictionary(peer => peer.Entry.Beacon);
        Peer[] listed = [.. entries.Select(entry => known.Remove(entry.Beacon, out Peer? peer) ? Renew(peer, entry) : Add(entry))];
        Peer[] removed =
            [.. known.Values.Select(peer => peer.IsListed ? peer with { IsListed = false, Since = Time.GetTimestamp() } : peer)];
        Peer[] kept = [.. removed.Where(IsWorthKeeping).OrderByDescending(peer => peer.Since).Take(PeerDocument.MaxEntries)];
        _peers = [.. listed, .. kept];
        foreach (Peer peer in removed.Except(kept)) watches.Release(peer.Watch);
        return [.. listed.Where(IsStale).Select(peer => peer.Entry)];
    }

    public void Dispose()
    {
        foreach (Peer peer in _peers) watches.Release(peer.Watch);
        _peers = [];
    }

    private Peer Add(PeerEntry entry) => new(entry, watches.Acquire(entry.Beacon), Time.GetTimestamp());

    private Peer Renew(Peer peer, PeerEntry entry)
    {
        if (peer.Entry.Nonce == entry.Nonce) return peer with { IsListed = true };
        peer.Watch.Refute(peer.Watch.Status);
        return new Peer(entry, peer.Watch, Time.GetTimestamp()) { HasReturned = true };
    }

    private bool IsStale(Peer peer) => peer.Watch.Status switch
    {
        { State: PeerState.Crashed } status => status.Age > RemovalDelay,
        // The interval grows with the list, so that a lasting firewall causes about one write in a second at most.
        { State: PeerState.Unreachable } when peer.HasReturned => AgeOf(peer) > ReturnTime + TimeSpan.FromSeconds(2 * _peers.Length),
        { State: PeerState.Unreachable } => AgeOf(peer) > RemovalDelay,
        _ => false,
    };

    /// <summary>
    /// Whether a peer is recent enough to stay in the table. If a notification is lost, a peer reads the list again only after a lease.
    /// </summary>
    private bool IsWorthKeeping(Peer peer) =>
        AgeOf(peer) < (peer.Watch.Status.State == PeerState.Unreachable ? ReturnTime + lease : _retention);

    private TimeSpan AgeOf(Peer peer) => Time.GetElapsedTime(peer.Since);

    /// <param name="Since">When the entry was added or removed.</param>
    internal sealed record Peer(PeerEntry Entry, PeerWatch Watch, long Since)
    {
        public bool IsListed { get; init; } = true;

        public bool HasReturned { get; init; }
    }
}
