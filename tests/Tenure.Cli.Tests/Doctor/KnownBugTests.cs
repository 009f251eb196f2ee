using Tenure.Cli.Doctor;
using Tenure.Cli.Doctor.Checks;
using static Tenure.Cli.Tests.Doctor.Seen;

namespace Tenure.Cli.Tests.Doctor;

public sealed class KnownBugTests
{
    [Theory]
    [InlineData("3.5.2", 11)]
    [InlineData("3.5.3", 10)]
    [InlineData("3.4.23", 8)]
    [InlineData("3.4.45", 0)]
    [InlineData("3.6.0-rc.1", 3)]
    [InlineData("3.6.9", 0)]
    [InlineData("3.7.1", 0)]
    [InlineData("unknown", 0)]
    public void A_version_has_its_bugs(string version, int bugs) =>
        Found(Member(1, status: status => status.Version = version)).Sum(finding => finding.Details.Count).ShouldBe(bugs);

    [Fact]
    public void Each_bug_names_its_page_and_the_advice_fixes_them_all()
    {
        Finding worst = Found(
            Member(1, status: status => status.Version = "3.5.1"),
            Member(2, status: status => status.Version = "3.5.1"))[0];

        worst.Seen.ShouldBe("etcd 3.5.1 of n1, n2 has 11 known bugs:");
        worst.Details[1].ShouldBe(
            "after a crash under load, members can have different data: https://github.com/etcd-io/etcd/issues/13766");
        worst.Advice.ShouldBe("upgrade to 3.5.28 or later");
    }

    [Fact]
    public void The_way_from_an_old_version_to_3_6_has_a_stopover() =>
        Found(Member(1, status: status => status.Version = "3.4.45")).ShouldHaveSingleItem().Advice!
            .ShouldContain("first to 3.5.32 or later, and only from there to 3.6");

    /// <summary>It reports the version of the API that it speaks.</summary>
    [Fact]
    public void The_bugs_of_etcd_are_not_those_of_another_server()
    {
        MemberSnapshot other = Member(1, status: status => status.Version = "3.4.2") with
        {
            Metrics = Reading<Metrics>.Found(Metrics.Read("etcd_server_version{server_version=\"3.4.2\"} 1\ntenure_raft_term 1")),
        };

        Found(other).ShouldAllBe(finding => finding.Severity == Severity.Ok);
    }

    private static Finding[] Found(params MemberSnapshot[] members) => [.. VersionChecks.KnownBugs(Cluster(members))];
}
