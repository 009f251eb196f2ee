using Tenure.Cli.Clients;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Tests.Clients;

public sealed class ClusterViewTests
{
    private const ulong Cluster = 0xC1;

    [Theory]
    [InlineData(0xC2, 2, "a member of another cluster responds at this URL")]
    [InlineData(Cluster, 9, "the server at this URL is not a member of the cluster")]
    public void A_server_that_responds_at_a_members_address_and_is_none_leads_nothing(ulong cluster, ulong member, string problem)
    {
        ClusterView view = ClusterView.Of(
            ThreeMembers(),
            [Answer(1, leader: 1, term: 2), Answer(member, leader: member, term: 9, cluster, url: "http://n2:1")]);

        view.Members.Select(each => each.Name).ShouldBe(["n1", "n2", "n3"]);
        view.Leader!.Name.ShouldBe("n1");
        view.Find("n2")!.Response.Problem.ShouldBe(problem);
    }

    [Theory]
    [InlineData(1, 0, "no quorum: 1 of 3 members respond")]
    [InlineData(2, 0, null)]
    [InlineData(1, 3, null)] // It hears a leader who does not answer here.
    public void A_lost_quorum_is_reported_where_those_that_respond_know_of_no_leader(int answering, ulong leader, string? told)
    {
        MemberResponse[] answers = [.. Enumerable.Range(1, answering).Select(id => Answer((ulong)id, leader, term: 5))];

        ClusterView.Of(ThreeMembers(), answers).LostQuorum.ShouldBe(told);
    }

    private static MemberListResponse ThreeMembers() => new()
    {
        Header = new ResponseHeader { ClusterId = Cluster },
        Members =
        {
            Enumerable.Range(1, 3).Select(id => new Member { ID = (ulong)id, Name = $"n{id}", ClientURLs = { $"http://n{id}:1" } }),
        },
    };

    private static MemberResponse Answer(ulong member, ulong leader, ulong term, ulong cluster = Cluster, string? url = null) => new(
        url ?? $"http://n{member}:1",
        new StatusResponse { Header = new ResponseHeader { ClusterId = cluster, MemberId = member }, Leader = leader, RaftTerm = term },
        TimeSpan.Zero,
        Problem: null);
}
