using Tenure.Node.Loop;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Tests.Loop;

public sealed class ProposalHandlerTests
{
    [Fact]
    public void A_proposal_that_was_lost_and_timed_out_is_not_proposed_behind_younger_ones()
    {
        ProposalHandler handler = new(long.MaxValue, _ => { });
        ClientProposal lost = new(1, new byte[] { 1 }) { Deadline = new MonotonicTime(10) };
        ClientProposal younger = new(2, new byte[] { 2 }) { Deadline = new MonotonicTime(20) };
        handler.Add(lost);
        handler.HandOver(new Term(1), MonotonicTime.Zero);
        handler.Add(younger);
        handler.EntryApplied(new Term(2));
        handler.Count.ShouldBe(2, "the lost one is to be proposed again");

        handler.Expire(new MonotonicTime(15));

        lost.Response.IsFaulted.ShouldBeTrue();
        handler.HandOver(new Term(2), MonotonicTime.Zero).ShouldHaveSingleItem().ToArray().ShouldBe([2]);
    }

    [Theory]
    [InlineData("applied")]
    [InlineData("timed out")]
    [InlineData("inside a snapshot")]
    public void Large_proposals_are_refused_until_those_before_them_are_over(string how)
    {
        ProposalHandler handler = new(maxBytes: 5000, _ => { });
        ClientProposal[] large =
            [new(1, new byte[5000]) { Deadline = new MonotonicTime(1) }, new(2, new byte[5000]), new(3, new byte[5000])];
        ClientProposal small = new(4, new byte[100]);
        handler.Add(large[0]);
        handler.HandOver(new Term(1), MonotonicTime.Zero);

        handler.Add(large[1]);
        handler.Add(small);
        if (how == "applied") handler.Applied(1, result: null);
        else if (how == "timed out") handler.Expire(new MonotonicTime(1));
        else handler.Restored(new Term(1));
        handler.Add(large[2]);

        large[1].Response.Exception!.InnerException.ShouldBeOfType<NodeException>().Failure.ShouldBe(NodeFailure.TooManyRequests);
        handler.HandOver(new Term(1), MonotonicTime.Zero).ShouldHaveSingleItem().Length.ShouldBe(100);
        handler.HandOver(new Term(1), MonotonicTime.Zero).ShouldHaveSingleItem().Length.ShouldBe(5000);
    }
}
