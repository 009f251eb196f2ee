using System.Text.Json;
using Tenure.Records;

namespace Tenure.Takeover;

/// <summary>
/// The record that lists the beacons of the replicas of an election, a job set or a group. It only says whom to watch, and
/// is no consent to an eviction (ADR 81).
/// </summary>
internal sealed class PeerDocument(LeaderElection election) : EntryListDocument<PeerEntry>(election.OpenRecord(Key))
{
    public const string Key = "tenure-peers";

    /// <summary>An entry has less than 1,000 bytes, so they fit into a record.</summary>
    public const int MaxEntries = 128;

    protected override PeerEntry[] ParseEntries(ReadOnlySpan<byte> content)
    {
        StoredPeer?[] peers = JsonSerializer.Deserialize(content, BeaconJson.Default.StoredPeers)?.Peers ?? [];
        return [.. peers.Select(EntryOf).OfType<PeerEntry>().DistinctBy(entry => entry.Beacon).Take(MaxEntries)];
    }

    protected override byte[] Serialize(PeerEntry[] state)
    {
        StoredPeer[] peers = [.. state.Select(entry => new StoredPeer(entry.Name, entry.Nonce, entry.Beacon.Id, entry.Beacon.ToTexts()))];
        return JsonSerializer.SerializeToUtf8Bytes(new StoredPeers(CurrentFormat, peers), BeaconJson.Default.StoredPeers);
    }

    private static PeerEntry? EntryOf(StoredPeer? stored) =>
        stored is not null && BeaconAddress.Parse(stored.Id, stored.Endpoints) is { } beacon
            ? new PeerEntry(PeerEntry.NameOf(stored.Name), stored.Nonce, beacon)
            : null;
}

/// <param name="Name">The beginning of the candidate's id, which need not be unique.</param>
/// <param name="Nonce">Changes each time that the process adds its entry, and so shows that it is alive.</param>
/// <param name="Beacon">Identifies the process.</param>
internal sealed record PeerEntry(string Name, Guid Nonce, BeaconAddress Beacon)
{
    private const int MaxNameLength = 64;

    public static string NameOf(string candidate) => candidate.Length <= MaxNameLength
        ? candidate
        : candidate[..(char.IsLowSurrogate(candidate[MaxNameLength]) ? MaxNameLength - 1 : MaxNameLength)];
}

internal sealed record StoredFormat(int Format);

internal sealed record StoredPeers(int Format, StoredPeer?[] Peers);

internal sealed record StoredPeer(string Name, Guid Nonce, Guid Id, string?[] Endpoints);
