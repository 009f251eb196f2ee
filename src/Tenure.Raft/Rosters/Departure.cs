namespace Tenure.Raft.Rosters;

/// <summary>Decides when the member of a host that has stopped may go. The runs of other replicas need a majority to finish.</summary>
internal static class Departure
{
    /// <summary>Replicas that are stopped together get their signals within this time.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    /// <param name="since">When this replica began to say that it leaves. Only later responses count, so of two that leave
    /// together, at least one knows of the other.</param>
    public static bool MustStay(Introduction own, Roster roster, MonotonicTime since, MonotonicTime now)
    {
        if (!own.IsAmong(own.Members.Where(member => member.IsVoter))) return false;
        Introduction[] others = [.. roster.Others.Where(other => other.IsAmong(own.Members))];
        if (!Admission.HasMajority(own.Members, [own, .. others])) return false;
        if (others.Any(other => other.Presence == Presence.Draining)) return true;

        Introduction[] running = [.. others.Where(other => other.Presence == Presence.Running)];
        bool isCurrent = roster.Contacts.All(contact => contact.Peer is null || contact.RequestedAt >= since);
        return running.Length > 0 && now < since + GracePeriod && !(isCurrent && Admission.HasMajority(own.Members, running));
    }
}
