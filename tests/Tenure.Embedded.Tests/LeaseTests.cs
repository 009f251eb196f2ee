namespace Tenure.Embedded.Tests;

/// <summary>What the leader of a cluster may believe, and for how long.</summary>
public sealed class LeaseTests : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly NodeSet _set = new();
    private readonly List<EmbeddedNode> _nodes = [];

    public async Task InitializeAsync()
    {
        foreach (string name in NodeSet.Names)
            _nodes.Add(new EmbeddedNode(_set.OptionsOf(name, options => options.ElectionTimeout = Timeout)));
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
    }

    public async Task DisposeAsync()
    {
        foreach (EmbeddedNode node in _nodes) await node.DisposeAsync();
        _set.Dispose();
    }

    [Fact]
    public async Task A_leader_leads_for_no_longer_than_followers_hold_their_votes_back()
    {
        await using Leadership leadership = await CampaignAsync();
        TimeSpan highest = TimeSpan.Zero;
        for (int renewals = 0; renewals < 3;)
        {
            TimeSpan left = leadership.Remaining;
            await Eventually.IsTrueAsync("a renewal", () =>
            {
                // The first value may be the highest possible, so each one is compared with the previous one.
                (TimeSpan before, left) = (left, leadership.Remaining);
                return left > before || leadership.LossReason is not null;
            });
            if (left > highest) highest = left;
            renewals++;
        }

        highest.ShouldBeLessThan(Timeout * 3 / 5);
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_has_nothing_renewed()
    {
        await using Leadership leadership = await CampaignAsync();
        (await _nodes[0].RunningAsync()).Node.CutPeers(areCut: true);

        int rises = 0;
        TimeSpan last = leadership.Remaining;
        await Eventually.IsTrueAsync("the loss", () =>
        {
            TimeSpan now = leadership.Remaining;
            if (now > last) rises++;
            last = now;
            return leadership.LossReason is not null;
        });

        rises.ShouldBeLessThanOrEqualTo(1, "only an answer that had arrived before may count");
        (await _nodes[0].RunningAsync()).Node.CutPeers(areCut: false);
    }

    [Fact]
    public async Task Each_leadership_of_a_candidate_that_nobody_competes_with_is_a_term_of_its_own()
    {
        using LeaderElection election = EmbeddedElection.Create("work", _nodes[0]);
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        List<(long Token, long Term)> turns = [];
        for (int turn = 0; turn < 3; turn++)
        {
            await using Leadership leadership = await election.CampaignAsync(deadline.Token);
            turns.Add((leadership.Token.Number, (long)(await _nodes[0].RunningAsync()).Node.Status.Term.Value));
        }

        turns.ShouldBe(turns.Order().Distinct());
        turns.Select(turn => turn.Token - turn.Term).Distinct().ShouldHaveSingleItem();
    }

    private async Task<Leadership> CampaignAsync()
    {
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        return await EmbeddedElection.Create("work", _nodes[0]).CampaignAsync(deadline.Token);
    }
}
