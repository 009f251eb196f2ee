namespace Tenure.Embedded.Tests;

/// <summary>An embedded member whose disk is full for a while.</summary>
[Trait("Category", "Liveness")]
public sealed class FullDiskTests
{
    [SkippableTheory]
    [InlineData(EmbeddedElections.ClusterLeader)]
    [InlineData(EmbeddedElections.OnStore)]
    public async Task The_member_says_why_it_cannot_serve_and_a_waiting_candidate_leads_when_there_is_space(EmbeddedElections kind)
    {
        using NodeSet set = new();
        using CancellationTokenSource deadline = new(2 * Eventually.Deadline);
        await using SmallDisk disk = await SmallDisk.MountAsync(Directory.CreateDirectory(set.OptionsOf("a").DataDirectory).FullName);
        await using EmbeddedNode other = new(set.OptionsOf("b", options => options.Elections = kind));
        await using EmbeddedNode node = new(set.OptionsOf("a", options => options.Elections = kind));
        await other.StartAsync();
        using LeaderElection election = EmbeddedElection.Create("work", node);
        Node.ClusterNode first = (await node.RunningAsync()).Node;
        await first.Published.WaitAsync(deadline.Token);

        disk.Fill();
        await Should.ThrowAsync<Node.NodeException>(first.DefragmentAsync(deadline.Token).AsTask());

        LeaderElectionException error =
            await Should.ThrowAsync<LeaderElectionException>(election.GetLeaderAsync(deadline.Token).AsTask());
        error.Message.ShouldContain("has a full disk");
        error.IsTransient.ShouldBeTrue();
        Task<Leadership> campaign = election.CampaignAsync(deadline.Token).AsTask();
        disk.MakeSpace();
        await using Leadership leadership = await campaign;
        (await node.RunningAsync()).Node.ShouldNotBe(first);
    }
}
