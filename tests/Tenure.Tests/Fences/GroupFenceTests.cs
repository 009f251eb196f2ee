using Tenure.Contract;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Fences;

public sealed class MemoryGroupFenceTests : GroupFenceContract<GroupFence<MemoryFence>>
{
    private GroupFence<MemoryFence>? _fence;

    protected override bool NeedsProvisioning => false;

    protected override Task<GroupFence<MemoryFence>> OpenAsync() => Task.FromResult(_fence ??= MemoryFence.ForGroup(Group));

    protected override Task ProvisionAsync(GroupFence<MemoryFence> fence) => fence.ProvisionAsync();

    protected override Task WriteAsync(GroupFence<MemoryFence> fence, FencingToken token) =>
        Task.Run(() => fence.For(token).Enter(token).Dispose());
}

public sealed class DirectoryGroupFenceTests : GroupFenceContract<GroupFence<FencedDirectory>>, IDisposable
{
    private readonly TempFolder _folder = new();

    protected override int BatchSize => 40;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("7", "7")]
    [InlineData("acme_eu-1", "acme_eu-1")]
    [InlineData("A", "A!559aead08264d5795d3909718cdd05abd49572e84fe55590eef31a88a08fdffd")]
    [InlineData("..", "__!5ec1f7e700f37c3d0b2981d04855fc34b94aaa15457b05ca571817442d228f81")]
    public async Task A_partition_has_the_same_subdirectory_in_every_version(string partition, string subdirectory) =>
        (await OpenAsync()).ForPartition(partition).Path.ShouldBe(Path.Combine(_folder["group"], subdirectory));

    [Fact]
    public async Task A_damaged_record_stops_only_its_own_partition()
    {
        GroupFence<FencedDirectory> fence = await ProvisionedAsync();
        await fence.RaiseAsync([Token("7", 1), Token("8", 1)]);
        await File.WriteAllTextAsync(Path.Combine(_folder["group"], "7", ".fence", "record"), "nonsense");

        (await fence.RaiseAsync([Token("7", 2), Token("8", 2)])).ShouldHaveSingleItem().Problem.ShouldBe(FenceProblem.Damaged);

        (await fence.GetStatusAsync()).Highest.ShouldBe(Token("8", 2));
    }

    [Fact]
    public async Task The_fence_of_an_election_of_the_same_name_does_not_serve_the_group()
    {
        await FencedDirectory.ProvisionAsync(_folder["group"], Group, new() { OnlyThisMachine = true });

        (await Should.ThrowAsync<FenceException>((await OpenAsync()).RaiseAsync([Token("7", 1)]))).Problem
            .ShouldBe(FenceProblem.WrongScope);
    }

    protected override Task<GroupFence<FencedDirectory>> OpenAsync() => Task.FromResult(
        FencedDirectory.ForGroup(Group, _folder["group"], new() { OnlyThisMachine = true, LockTimeout = Eventually.Deadline }));

    protected override Task ProvisionAsync(GroupFence<FencedDirectory> fence) => fence.ProvisionAsync();

    protected override async Task WriteAsync(GroupFence<FencedDirectory> fence, FencingToken token) =>
        await fence.For(token).WriteAsync("text", new byte[1], token);
}

public abstract class KeysGroupFenceTests(EtcdCompatibleServer server) : GroupFenceContract<GroupFence<FencedKeys>>, IDisposable
{
    private EtcdCluster? _connections;

    protected override int BatchSize => 100;

    public void Dispose()
    {
        _connections?.Dispose();
        GC.SuppressFinalize(this);
    }

    [SkippableTheory]
    [InlineData(".fence/7")]
    [InlineData(".seat-0/1")]
    public async Task A_key_of_the_fence_or_of_a_seat_cannot_be_written(string suffix)
    {
        FencingToken token = Token("7", 1);
        FencedKeys keys = (await ProvisionedAsync()).For(token);

        await Should.ThrowAsync<ArgumentException>(() => keys.PutAsync(Group + suffix, new byte[1], token));
    }

    protected override async Task<GroupFence<FencedKeys>> OpenAsync() =>
        FencedKeys.ForGroup(Group, _connections ??= new EtcdCluster(new EtcdCoordinator(await server.Cluster).Options));

    protected override Task ProvisionAsync(GroupFence<FencedKeys> fence) => fence.ProvisionAsync();

    protected override async Task WriteAsync(GroupFence<FencedKeys> fence, FencingToken token) =>
        await fence.For(token).PutAsync($"data/{token.Scope}", new byte[1], token);
}

[Trait("Category", "All")]
public sealed class KeysOnEtcdGroupFenceTests(FencedKeysOnEtcdTests.Server server)
    : KeysGroupFenceTests(server), IClassFixture<FencedKeysOnEtcdTests.Server>;

[Trait("Category", "All")]
public sealed class KeysOnTenureGroupFenceTests(FencedKeysOnTenureTests.Server server)
    : KeysGroupFenceTests(server), IClassFixture<FencedKeysOnTenureTests.Server>;
