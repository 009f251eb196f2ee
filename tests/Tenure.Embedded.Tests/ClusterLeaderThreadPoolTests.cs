using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Contract;
using Tenure.Node;
using Tenure.Raft;

namespace Tenure.Embedded.Tests;

/// <summary>The leader of a cluster whose three members all have a starved thread pool.</summary>
[CollectionDefinition(nameof(ClusterLeaderThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(ClusterLeaderThreadPoolTests))]
public sealed class ClusterLeaderThreadPoolTests : ThreadPoolContract
{
    private readonly ClusterLeaderCoordinator _coordinator = new(options => options.ElectionTimeout = TimeSpan.FromSeconds(3));

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _coordinator.DisposeAsync();
    }

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(_coordinator);

    [Fact]
    public async Task Members_connect_and_elect_a_leader_while_the_pool_is_starved()
    {
        using NodeSet set = new();
        EmbeddedNode[] founders = [.. NodeSet.Names.Select(name => new EmbeddedNode(set.OptionsOf(name)))];
        await Task.WhenAll(founders.Select(node => node.RunningAsync())).WaitAsync(Deadline);
        foreach (EmbeddedNode node in founders) await node.DisposeAsync();
        await using ClusterNode first = Start("a");
        ClusterNode second;
        bool isElected;

        using (new StarvedThreadPool())
        {
            second = Start("b");
            isElected = SpinWait.SpinUntil(() => first.Status.Role == Role.Leader || second.Status.Role == Role.Leader, Deadline);
        }

        await second.DisposeAsync();
        isElected.ShouldBeTrue();

        ClusterNode Start(string name)
        {
            EmbeddedOptions options = set.OptionsOf(name, member => member.Secret = new string('s', 32));
            NodeOptions node = new MemberSetup(options, stored: null).ToNodeOptions(
                ClusterNode.IdentityIn(options.DataDirectory)!.Value, new MemberStreams(options, false, NullLogger.Instance), hooks: null);
            return ClusterNode.Start(node, TimeProvider.System, NullLogger.Instance);
        }
    }
}
