using Tenure.Node.Loop;
using Tenure.Protocols;
using Tenure.Protocols.Raft;

namespace Tenure.Node.Tests.Loop;

public sealed class ProposalDeskTests
{
    [Fact]
    public void A_proposal_that_was_lost_and_timed_out_is_not_proposed_behind_younger_ones()
    {
        ProposalDesk desk = new(long.MaxValue);
        ClientProposal lost = new(1, new byte[] { 1 }) { Deadline = new MonotonicTime(10) };
        ClientProposal younger = new(2, new byte[] { 2 }) { Deadline = new MonotonicTime(20) };
        desk.Add(lost);
        desk.HandedOver(1, new Term(1));
        desk.Add(younger);
        desk.EntryApplied(new Term(2));
        desk.Ready().Length.ShouldBe(2, "the lost one is to be proposed again");

        desk.Expire(new MonotonicTime(15));

        lost.Answer.IsFaulted.ShouldBeTrue();
        desk.Ready().ShouldHaveSingleItem().ToArray().ShouldBe([2]);
    }

    [Theory]
    [InlineData("applied")]
    [InlineData("timed out")]
    [InlineData("inside a snapshot")]
    public void Large_proposals_are_refused_until_those_before_them_are_over(string how)
    {
        ProposalDesk desk = new(mostBytes: 5000);
        ClientProposal[] large = [new(1, new byte[5000]) { Deadline = new MonotonicTime(1) }, new(2, new byte[5000]), new(3, new byte[5000])];
        ClientProposal small = new(4, new byte[100]);
        desk.Add(large[0]);
        desk.HandedOver(1, new Term(1));

        desk.Add(large[1]);
        desk.Add(small);
        if (how == "applied") desk.Applied(1, result: null);
        else if (how == "timed out") desk.Expire(new MonotonicTime(1));
        else desk.Restored(new Term(1));
        desk.Add(large[2]);

        large[1].Answer.Exception!.InnerException.ShouldBeOfType<NodeException>().Failure.ShouldBe(NodeFailure.TooManyRequests);
        desk.Ready().Select(envelope => envelope.Length).ShouldBe([100, 5000]);
    }
}
