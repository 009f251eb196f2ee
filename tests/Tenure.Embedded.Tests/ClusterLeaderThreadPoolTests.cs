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

        ClusterNode Start(string name) =>
            ClusterNode.Start(new MemberSetup(set.OptionsOf(name)).ToNodeOptions(), TimeProvider.System, NullLogger.Instance);
    }
}
