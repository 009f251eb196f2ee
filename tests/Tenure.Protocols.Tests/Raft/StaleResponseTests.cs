using Tenure.Raft;

namespace Tenure.Protocols.Tests.Raft;

/// <summary>Answers that come out of a term in which they were not asked for.</summary>
public sealed class StaleResponseTests
{
    private static readonly NodeId[] Voters = [new(1), new(2), new(3)];

    private readonly RaftNode _leader = Start(new NodeId(1));
    private readonly RaftNode _follower = Start(new NodeId(2));
    private MonotonicTime _now;

    [Fact]
    public void A_request_of_an_old_term_that_gets_its_response_in_a_new_one_confirms_no_read_there()
    {
        Lead();
        AppendRequest delayed = Heartbeats(rounds: 50);
        _leader.Step(new VoteResponse(new NodeId(3), _leader.Id, _leader.Term.Next, Granted: false), _now, new Effects());
        Lead();

        // A connection that was lost and one that took its place deliver in no order: this one comes behind the new term.
        Effects answer = new();
        _follower.Step(delayed, _now, answer);
        _leader.Step(answer.Sends.ShouldHaveSingleItem().Message, _now, new Effects());

        Effects read = new();
        _leader.Read(new ReadId(1), _now, read);
        read.Reads.ShouldBeEmpty("no other member was asked whether this one still leads");
    }

    [Fact]
    public void An_acknowledgement_of_an_earlier_term_commits_nothing()
    {
        Lead();
        Term earlier = _leader.Term;
        _leader.Step(new VoteResponse(new NodeId(3), _leader.Id, earlier.Next, Granted: false), _now, new Effects());
        _now = _leader.NextDeadline;
        Effects campaign = new(), elected = new(), responses = new();
        _leader.Tick(_now, campaign);
        Persist(_leader, campaign, _now, elected);
        _leader.Step(new VoteResponse(_follower.Id, _leader.Id, _leader.Term, Granted: true), _now, elected);
        Persist(_leader, elected, _now, elected);
        foreach (Send send in elected.Sends.Where(send => send.Message.To == _follower.Id)) _follower.Step(send.Message, _now, responses);
        AppendAccepted accepted = responses.Sends.Select(send => send.Message).OfType<AppendAccepted>().Last();

        // In the earlier term, that index would have been another entry's.
        _leader.Step(accepted with { Term = earlier }, _now, new Effects());
        _leader.CommitIndex.ShouldNotBe(_leader.LastPosition.Index);

        _leader.Step(accepted, _now, new Effects());
        _leader.CommitIndex.ShouldBe(_leader.LastPosition.Index);
    }

    private static RaftNode Start(NodeId id) =>
        new(new RaftOptions { Id = id, PreVote = false }, default, LogBase.Bootstrap(Voters), [], seed: 1, MonotonicTime.Zero);

    private static void Persist(RaftNode node, Effects effects, MonotonicTime now, Effects into)
    {
        if (effects.Writes.Count > 0) node.Written(effects.Writes[^1].Id, now, into);
    }

    /// <summary>Elects the leader with the follower's vote, and commits its no-op.</summary>
    private void Lead()
    {
        _now = _leader.NextDeadline;
        Effects effects = new();
        _leader.Tick(_now, effects);
        Exchange(effects);
        _leader.Role.ShouldBe(Role.Leader);
        _leader.CommitIndex.ShouldBe(_leader.LastPosition.Index);
    }

    /// <summary>The last heartbeat to the follower, after as many rounds in which it answered.</summary>
    private AppendRequest Heartbeats(int rounds)
    {
        AppendRequest? last = null;
        for (int round = 0; round < rounds; round++)
        {
            _now = _leader.NextDeadline;
            Effects effects = new();
            _leader.Tick(_now, effects);
            last = effects.Sends.Select(send => send.Message).OfType<AppendRequest>().Single(request => request.To == _follower.Id);
            Exchange(effects);
        }

        return last!;
    }

    /// <summary>Carries the leader's and the follower's messages to and fro until they have no more; the third is silent.</summary>
    private void Exchange(Effects ofLeader)
    {
        while (ofLeader.Sends.Count > 0 || ofLeader.Writes.Count > 0)
        {
            Effects ofFollower = new();
            Effects next = new();
            Persist(_leader, ofLeader, _now, next);
            foreach (Send send in ofLeader.Sends.Where(send => send.Message.To == _follower.Id))
                _follower.Step(send.Message, _now, ofFollower);
            Persist(_follower, ofFollower, _now, ofFollower);
            foreach (Send send in ofFollower.Sends) _leader.Step(send.Message, _now, next);
            ofLeader = next;
        }
    }
}
