namespace Tenure.Raft.Rosters;

/// <summary>Decides when the member of a host that has stopped may go. The runs of other replicas need a majority to finish.</summary>
internal static class Departure
{
    /// <summary>Replicas that are stopped together get their signals within this time.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    /// <summary>A deployment may stop the next replica before the last one has its vote again. This is how long that may take.</summary>
    public static readonly TimeSpan ReturnTimeout = TimeSpan.FromSeconds(20);

    /// <param name="since">When this replica began to say that it leaves. Only later responses count, so of two that leave
    /// together, at least one knows of the other.</param>
    public static bool MustStay(Introduction own, Roster roster, MonotonicTime since, MonotonicTime now)
    {
        KnownMember[] voters = [.. own.Members.Where(member => member.IsVoter)];
        if (!own.IsAmong(voters)) return false;
        Introduction[] others = [.. roster.Others.Where(other => other.IsAmong(own.Members))];
        if (!Admission.HasMajority(own.Members, [own, .. others])) return false;
        if (others.Any(other => other.Presence == Presence.Draining)) return true;

        Introduction[] running = [.. others.Where(other => other.Presence == Presence.Running)];
        Introduction[] working = [.. running.Where(other => other.Fault is null && other.IsAmong(voters))];
        bool isCurrent = roster.Contacts.All(contact => contact.Peer is null || contact.RequestedAt >= since);
        if (running.Length == 0 || (isCurrent && Admission.HasMajority(voters, working))) return false;

        bool isOneReturning = roster.Others.Concat(roster.Callers).Any(other =>
            other.Presence == Presence.Running && own.Peers.ContainsKey(other.Name) && working.All(one => one.Name != other.Name));
        return now < since + (isOneReturning ? ReturnTimeout : GracePeriod);
    }
}
