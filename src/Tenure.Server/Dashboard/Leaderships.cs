using System.Text.Json.Serialization;
using Tenure.Node.Observation;
using Tenure.Raft;

namespace Tenure.Server.Dashboard;

/// <summary>
/// Puts the members' own notes together into the history of the cluster's leaders: who led from when, for how long nobody
/// had led before, and why.
/// </summary>
internal static class Leaderships
{
    /// <summary>How long before the end of a leadership an incident of its leader counts as the reason.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The causes from the most to the least informative. Several members note an election, and some of them only learn of its
    /// term.
    /// </summary>
    private static readonly RoleCause[] CausesByPriority =
    [
        RoleCause.Transfer, RoleCause.Removed, RoleCause.LeaderPortRefuses, RoleCause.QuorumSilent, RoleCause.LeaderSilent,
        RoleCause.Started, RoleCause.ElectionUndecided, RoleCause.HigherTerm,
    ];

    /// <summary>Returns the leaderships that the reports mention, newest first.</summary>
    public static IReadOnlyList<ClusterLeadership> Of(IReadOnlyCollection<MemberReport> reports, int max)
    {
        (string Member, RoleEntry Entry)[] notes = [.. reports.SelectMany(report => report.Roles.Select(entry => (report.Id, entry)))];
        List<ClusterLeadership> all = [];
        foreach (IGrouping<ulong, (string Member, RoleEntry Entry)> term in
            notes.Where(note => note.Entry.Leader is not null).GroupBy(note => note.Entry.Term).OrderBy(term => term.Key))
        {
            // The leader itself knows best when it began. Its notes are missing if it is dead.
            (string Member, RoleEntry Entry) begin =
                term.OrderBy(note => note.Entry.Role == Role.Leader ? 0 : 1).ThenBy(note => note.Entry.At).First();
            ClusterLeadership? before = all.LastOrDefault();
            RoleCause cause = CauseOf(notes.Select(note => note.Entry), before, begin.Entry);
            double? gap = before is null ? null : begin.Entry.Silence;
            IncidentEntry? failure = before is null ? null : ErrorOf(reports, before.Leader, begin.Entry.At, gap ?? 0);
            all.Add(new ClusterLeadership(term.Key, begin.Entry.Leader!, begin.Entry.At, gap, cause, failure));
        }

        return [.. Enumerable.Reverse(all).Take(max)];
    }

    /// <summary>Returns since when no member that responds knows a leader; null if one of them does.</summary>
    public static DateTimeOffset? LostAt(IEnumerable<MemberReport> responses)
    {
        MemberReport[] all = [.. responses];
        if (all.Length == 0 || all.Any(report => report.Leader is not null)) return null;
        return all.Max(report =>
        {
            // The first note without a leader, after the last one with a leader.
            RoleEntry? lost = report.Roles.Reverse().TakeWhile(entry => entry.Leader is null).LastOrDefault();
            return lost is null ? report.StartedAt : lost.At - TimeSpan.FromMilliseconds(lost.Silence ?? 0);
        });
    }

    /// <summary>
    /// Returns the most informative cause that anybody noted between the begin of one leadership and the begin of the
    /// next.
    /// </summary>
    private static RoleCause CauseOf(IEnumerable<RoleEntry> notes, ClusterLeadership? before, RoleEntry begin)
    {
        HashSet<RoleCause> noted = [.. notes
            .Where(note => note.Leader is null && note.Term <= begin.Term && note.At <= begin.At)
            .Where(note => before is null || note.Term > before.Term || (note.Term == before.Term && note.At > before.Since))
            .Select(note => note.Cause)];
        return CausesByPriority.FirstOrDefault(noted.Contains, RoleCause.LeaderHeard);
    }

    /// <summary>Returns what the former leader has noted about itself for the time in which it lost the leadership.</summary>
    private static IncidentEntry? ErrorOf(IEnumerable<MemberReport> reports, string formerLeader, DateTimeOffset end, double gap)
    {
        DateTimeOffset lost = end - TimeSpan.FromMilliseconds(gap);
        return reports.Where(report => report.Id == formerLeader)
            .SelectMany(report => report.Troubles)
            .Where(failure => failure.At >= lost - Near && BeginOf(failure) <= end)
            .OrderByDescending(failure => failure.Milliseconds)
            .FirstOrDefault();
    }

    private static DateTimeOffset BeginOf(IncidentEntry failure) =>
        failure.Kind == IncidentKind.ClockJumped ? failure.At : failure.At - TimeSpan.FromMilliseconds(failure.Milliseconds);
}

/// <summary>One leader of the cluster.</summary>
/// <param name="Gap">For how many milliseconds there was no leader before; null if that is not known.</param>
/// <param name="Cause">Why there was an election.</param>
/// <param name="Incident">What the former leader has noted about itself at that time, or null.</param>
internal sealed record ClusterLeadership(
    ulong Term,
    string Leader,
    DateTimeOffset Since,
    double? Gap,
    RoleCause Cause,
    [property: JsonPropertyName("trouble")] IncidentEntry? Incident);
