using Tenure.Contract;
using Tenure.Node;

namespace Tenure.Embedded.Tests;

/// <summary>Records in the store of an embedded cluster of three.</summary>
[Trait("Category", "All")]
public sealed class EmbeddedRecordTests(SharedStore shared) : ElectionRecordContract, IClassFixture<SharedStore>
{
    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(shared.Coordinator);

    [Fact]
    public async Task The_members_share_records_also_when_the_clusters_leader_is_the_elections()
    {
        await using ClusterLeaderCoordinator cluster =
            new(options => options.ElectionTimeout = TimeSpan.FromSeconds(4));
        using LeaderElection leader = Candidate(cluster, "a"), standby = Candidate(cluster, "b");
        await using Leadership leadership = await CampaignAsync(leader);
        Task changed = standby.OpenRecord("checkpoint").WaitForChangeAsync(null, default);

        FencedObject written = await FencedObject.ProvisionAsync(leader.OpenRecord("checkpoint"), Election);
        await written.WriteAsync("42"u8.ToArray(), leadership.Token);

        await changed.WaitAsync(Deadline);
        (await new FencedObject(standby.OpenRecord("checkpoint")).ReadAsync()).ShouldBe("42"u8.ToArray());
        (await standby.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }

    [Fact]
    public async Task Old_versions_do_not_fill_the_applications_memory()
    {
        using TempFolder folder = new(inMemory: true);
        using PortLease port = PortLease.Take();
        EmbeddedOptions options = NodeSet.OptionsOf("a", folder.FullName, [$"{port.Number}"]);
        options.Elections = EmbeddedElections.OnStore;
        await using EmbeddedNode node = new(options);
        using LeaderElection election = EmbeddedElection.Create(Election, node);
        IVersionedObject record = election.OpenRecord("large");
        byte[] content = new byte[128 << 10];
        await using Leadership leadership = await CampaignAsync(election);

        for (int write = 0; write < 320; write++) // 40 MiB
            await record.TryWriteAsync(content, (await record.ReadAsync(default))?.Version, default);

        ClusterNode running = (await node.RunningAsync()).Node;
        await Eventually.IsTrueAsync("the history is compacted", () => running.Root.Size < 32 << 20);
    }
}
