using System.Text;
using Tenure.Leases;

namespace Tenure.Consul;

/// <summary>An election's key at the moment when it was read. Somebody may have edited it by hand.</summary>
/// <param name="Index">Consul's index at that moment. A request with this index waits until there is something newer.</param>
/// <param name="Entry">The key; null if it does not exist, because nobody has led yet or somebody has deleted it.</param>
internal sealed record KeySnapshot(ulong Index, KeyEntry? Entry) : ILeaseSnapshot
{
    /// <summary>The session that holds the lock.</summary>
    public string? Session => Entry?.Session is { Length: > 0 } session ? session : null;

    /// <summary>
    /// Identifies the time in which the lock was held. A session that loses the lock may get it again later, after
    /// another leader.
    /// </summary>
    public KeyTenure? Tenure => KeyTenure.Of(Entry);

    public bool IsFree => Session is null;

    public bool WasHeld => Entry is not null;

    /// <summary>The key does not say when its session expires. Consul reports that as a change.</summary>
    public TimeSpan Remaining => IsFree ? TimeSpan.Zero : TimeSpan.MaxValue;

    public bool IsOurs => Entry is null || KeyFlags.OffsetOf(Entry.Flags) is not null;

    /// <summary>What is added to the key's index to make the token.</summary>
    public long Offset => Entry is null ? 0 : KeyFlags.OffsetOf(Entry.Flags) ?? 0;

    /// <summary>
    /// The present leader. If somebody edits the value of a locked key, the index changes here, but the leader's token
    /// does not.
    /// </summary>
    public LeaderInfo? Leader => IsFree ? null : new LeaderInfo(Encoding.UTF8.GetString(Entry!.Value ?? []), Entry.ModifyIndex + Offset);
}

/// <summary>Distinguishes one acquisition of the lock from every other.</summary>
internal sealed record KeyTenure(string Session, long CreateIndex, long LockIndex)
{
    public static KeyTenure? Of(KeyEntry? entry) =>
        entry is { Session: { Length: > 0 } session } ? new KeyTenure(session, entry.CreateIndex, entry.LockIndex) : null;
}
