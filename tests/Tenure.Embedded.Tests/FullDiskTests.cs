using Tenure.Node.Disk;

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
        await using EmbeddedNode third = new(set.OptionsOf("c", options => options.Elections = kind));
        await Task.WhenAll(other.StartAsync(), third.StartAsync());
        using LeaderElection election = EmbeddedElection.Create("work", node);
        Node.ClusterNode first = (await node.RunningAsync()).Node;
        await first.Published.WaitAsync(deadline.Token);
        await other.RunningAsync();
        await third.DisposeAsync();

        disk.Fill();
        await Should.ThrowAsync<Node.NodeException>(first.DefragmentAsync(deadline.Token).AsTask());

        LeaderElectionException error =
            await Should.ThrowAsync<LeaderElectionException>(election.GetLeaderAsync(deadline.Token).AsTask());
        error.Message.ShouldContain("has a full disk");
        error.IsTransient.ShouldBeTrue();
        election.Health.OwnProblems.ShouldContain(problem => problem.Message == "the embedded member 'a' has a full disk");
        Task<Leadership> campaign = election.CampaignAsync(deadline.Token).AsTask();
        disk.MakeSpace();
        await using Leadership leadership = await campaign;
        (await node.RunningAsync()).Node.ShouldNotBe(first);
    }

    [SkippableFact]
    public async Task No_successor_leads_within_the_lease_of_a_leader_whose_disk_has_filled()
    {
        using NodeSet set = new();
        using CancellationTokenSource deadline = new(2 * Eventually.Deadline);
        await using SmallDisk disk = await SmallDisk.MountAsync(Directory.CreateDirectory(set.OptionsOf("a").DataDirectory).FullName);
        await using EmbeddedNode a = Create("a"), b = Create("b"), c = Create("c");
        await Task.WhenAll(b.StartAsync(), c.StartAsync());
        using LeaderElection first = EmbeddedElection.Create("work", a), second = EmbeddedElection.Create("work", b);
        await using Leadership leadership = await first.CampaignAsync(deadline.Token);
        // Only followers that are connected to the leader see its port close.
        foreach (EmbeddedNode follower in new[] { b, c })
        {
            Node.ClusterNode member = (await follower.RunningAsync()).Node;
            await Eventually.IsTrueAsync("it is connected", () => member.Connected.Count() == 2);
        }

        Task<Leadership> next = second.CampaignAsync(deadline.Token).AsTask();
        long read = TimeProvider.System.GetTimestamp();
        TimeSpan promised = leadership.Remaining;

        disk.Fill();
        await Should.ThrowAsync<Node.NodeException>((await a.RunningAsync()).Node.DefragmentAsync(deadline.Token).AsTask());

        await using Leadership successor = await next;
        TimeProvider.System.GetElapsedTime(read).ShouldBeGreaterThan(promised);

        EmbeddedNode Create(string name) => new(set.OptionsOf(name, options => options.ElectionTimeout = TimeSpan.FromSeconds(3)));
    }

    [SkippableTheory]
    [InlineData("bytes")]
    [InlineData("inodes")]
    public async Task A_disk_is_full_until_it_has_both_bytes_and_inodes(string lacking)
    {
        using TempFolder folder = new();
        string directory = Directory.CreateDirectory(folder["data"]).FullName;
        await using SmallDisk disk = await SmallDisk.MountAsync(directory);

        if (lacking == "bytes") disk.Fill();
        else disk.UseUpInodes();
        FullDisk.IsOver(directory).ShouldBeFalse();

        disk.MakeSpace();
        FullDisk.IsOver(directory).ShouldBeTrue();
        Directory.GetFiles(directory).ShouldBeEmpty();
    }
}
