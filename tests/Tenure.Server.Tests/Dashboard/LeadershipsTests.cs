using Tenure.Node.Observation;
using Tenure.Raft;
using Tenure.Server.Dashboard;

namespace Tenure.Server.Tests.Dashboard;

/// <summary>The history of the leaders comes from what several members have noted, and some of them may be dead.</summary>
public sealed class LeadershipsTests
{
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 4, 0, 0, TimeSpan.Zero);

    [Fact]
    public void The_new_leader_says_when_it_began_and_how_long_nobody_had_led()
    {
        MemberReport winner = Report("a", [
            new(At(0), Role.Follower, 1, "b", RoleCause.LeaderHeard, null),
            new(At(60.5), Role.PreCandidate, 1, null, RoleCause.LeaderSilent, 500),
            new(At(60.6), Role.Candidate, 2, null, RoleCause.LeaderSilent, 600),
            new(At(60.7), Role.Leader, 2, "a", RoleCause.Elected, 700)]);
        MemberReport voter = Report("c", [
            new(At(0), Role.Follower, 1, "b", RoleCause.LeaderHeard, null),
            new(At(60.6), Role.Follower, 2, null, RoleCause.HigherTerm, 600),
            new(At(60.9), Role.Follower, 2, "a", RoleCause.LeaderHeard, 900)]);

        Leaderships.Of([winner, voter], max: 10).ShouldBe([
            new(2, "a", At(60.7), 700, RoleCause.LeaderSilent, null),
            new(1, "b", At(0), null, RoleCause.LeaderHeard, null)]);
    }

    [Fact]
    public void What_the_former_leader_noted_about_itself_explains_the_change()
    {
        IncidentEntry pause = new(At(65), IncidentKind.StoodStill, 5000);
        MemberReport winner = Report("a", [
            new(At(0), Role.Follower, 1, "b", RoleCause.LeaderHeard, null),
            new(At(60.7), Role.Leader, 2, "a", RoleCause.Elected, 700)]);
        MemberReport former = Report(
            "b",
            [new(At(0), Role.Leader, 1, "b", RoleCause.Elected, null)],
            pause,
            new(At(10), IncidentKind.DiskSlow, 9000));

        Leaderships.Of([winner, former], max: 1).ShouldHaveSingleItem().Incident.ShouldBe(pause);
    }

    [Fact]
    public void A_cluster_without_a_leader_has_lost_it_at_the_last_contact_with_any_member()
    {
        MemberReport silent = Report("a", [
            new(At(0), Role.Follower, 1, "b", RoleCause.LeaderHeard, null),
            new(At(30), Role.PreCandidate, 1, null, RoleCause.LeaderSilent, 1000),
            new(At(31), Role.Follower, 2, null, RoleCause.HigherTerm, 2000)]);

        Leaderships.LostAt([silent]).ShouldBe(At(29));
        Leaderships.LostAt([silent, Report("c", []) with { Leader = "c" }]).ShouldBeNull();
    }

    private static DateTimeOffset At(double seconds) => Begin + TimeSpan.FromSeconds(seconds);

    private static MemberReport Report(string id, RoleEntry[] roles, params IncidentEntry[] failures) =>
        new(id, At(100), At(0), Role.Follower, 2, null, 0, 0, 0, roles, failures, null, []);
}
