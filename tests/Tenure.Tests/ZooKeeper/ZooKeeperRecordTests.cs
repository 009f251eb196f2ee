using Tenure.Contract;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>Records on Debian's ZooKeeper.</summary>
[Collection(nameof(OneZooKeeper))]
[Trait("Category", "All")]
public sealed class ZooKeeperRecordTests(ZooKeeperElectionTests.SharedServer shared)
    : ElectionRecordContract
{
    protected override bool NotifiesOfDeletions => true;

    protected override async Task<ICoordinator> CoordinatorAsync() => await shared.CoordinatorAsync();

    /// <summary>Does what <c>deleteall</c> does.</summary>
    protected override async Task<bool> TryDeleteAsync(string name)
    {
        ZooKeeperCoordinator coordinator = await shared.CoordinatorAsync();
        ZooKeeperResponse children = await coordinator.CallAsync(ZooKeeperRequest.GetChildren(PathOf(name), false));
        foreach (string child in children.Body.Texts()) await coordinator.DeleteAsync($"{PathOf(name)}/{child}");
        await coordinator.DeleteAsync(PathOf(name));
        return true;
    }

    /// <summary>The new znode has the same counter as the one that the write has compared.</summary>
    [SkippableFact]
    public async Task A_late_write_does_not_replace_a_record_that_was_created_again()
    {
        IVersionedObject record = await OpenAsync("a");
        string? first = await record.TryWriteAsync("first"u8.ToArray(), expected: null, default);
        using RequestGate gate = new((await shared.CoordinatorAsync()).Port, async _ =>
        {
            await TryDeleteAsync("a");
            await record.TryWriteAsync("second"u8.ToArray(), expected: null, default);
        })
        { HoldsTransactions = true };
        using LeaderElection late = Open(new ZooKeeperOptions { ConnectString = gate.Open() });

        (await late.OpenRecord("a").TryWriteAsync("late"u8.ToArray(), first, default)).ShouldBeNull();

        (await record.ReadAsync(default))!.Content.ToArray().ShouldBe("second"u8.ToArray());
    }

    [SkippableFact]
    public async Task Only_its_creator_writes_a_protected_record()
    {
        string servers = (await shared.CoordinatorAsync()).Servers.ConnectString;
        using LeaderElection creator =
            Open(new() { ConnectString = servers, AuthData = "app:s3cret", Access = ZooKeeperAccess.Creator });
        string? version = await creator.OpenRecord("a").TryWriteAsync(default, expected: null, default);
        IVersionedObject stranger = await OpenAsync("a");

        (await stranger.ReadAsync(default))!.Version.ShouldBe(version);
        (await Should.ThrowAsync<LeaderElectionException>(stranger.TryWriteAsync(default, version, default)))
            .Message.ShouldContain($"{PathOf("a")}: NoAuth: the ACLs must let this client");
        (await creator.OpenRecord("a").TryWriteAsync(default, version, default)).ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task Somebody_elses_znode_is_left_alone()
    {
        await (await OpenAsync("parent")).TryWriteAsync(default, expected: null, default);
        await (await shared.CoordinatorAsync()).CreateAsync(PathOf("taken"));
        IVersionedObject record = await OpenAsync("taken");

        await Should.ThrowAsync<LeaderElectionException>(record.TryWriteAsync(default, expected: null, default));
        (await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default)))
            .Message.ShouldStartWith($"the znode {PathOf("taken")} is damaged or is not a record of Tenure");
    }

    private string PathOf(string key) => $"/tenure/records/{Election}/{key}";

    private LeaderElection Open(ZooKeeperOptions zooKeeper)
    {
        zooKeeper.AttemptTimeout = Deadline;
        return LeaderElection.CreateZooKeeper(Election, zooKeeper, new() { LeaseDuration = Lease });
    }
}
