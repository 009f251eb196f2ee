using System.Collections.Concurrent;

namespace Tenure.Tests.Groups;

/// <summary>One partition's fence neither delays nor fails the start of the others.</summary>
[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
[Trait("Category", "Liveness")]
public sealed class GroupRaiseTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(20, false)]
    public async Task A_work_starts_when_all_its_own_fences_are_raised(int hanging, bool isSlowFenceFirst)
    {
        await using GroupHosts hosts = new();
        TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IGroupFence slow = FenceForEach(number => number < hanging ? released.Task : Task.CompletedTask);
        IGroupFence quick = MemoryFence.ForGroup("orders");
        IGroupFence[] fences = isSlowFenceFirst ? [slow, quick] : [quick, slow];

        GroupHost a = await hosts.StartAsync(
            40, builder => builder.WithFence(_ => fences[0]).WithFence(_ => fences[1]));

        await StartsWithoutFailedBatchAsync(hosts, 40 - hanging);
        hosts.Started.ShouldAllBe(work => work.Partition.Number >= hanging);
        foreach (StartedWork work in hosts.Started)
            (await quick.GetPartitionStatusAsync(work.Partition.Name)).Highest.ShouldBe(work.Leadership.Token);
        released.SetResult();
        await hosts.RunsAsync((a, 40));
    }

    [Fact]
    public async Task A_fence_that_blocks_its_thread_delays_neither_its_batch_nor_the_next()
    {
        await using GroupHosts hosts = new();
        using ManualResetEventSlim released = new();
        IGroupFence fence =
            FenceForEach(number => Task.FromResult(number > 0 || released.Wait(2 * Eventually.Deadline)));

        GroupHost a = await hosts.StartAsync(1001, builder => builder.WithFence(_ => fence));

        await StartsWithoutFailedBatchAsync(hosts, 1000);
        released.Set();
        await hosts.RunsAsync((a, 1001));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_fence_that_throws_for_one_partition_fails_only_that_one(bool isUsersOwn)
    {
        await using GroupHosts hosts = new();
        IGroupFence fence = FenceForEach(number => number == 7 ? throw new IOException() : Task.CompletedTask);
        if (isUsersOwn) fence = new OwnFence(fence);

        await hosts.StartAsync(40, builder => builder.WithFence(_ => fence));

        await StartsWithoutFailedBatchAsync(hosts, 39);
        await hosts.LogsAsync("Partition 'orders/7'");
        hosts.Started.ShouldAllBe(work => work.Partition.Number != 7);
    }

    [Fact]
    public async Task A_users_fence_that_is_unavailable_is_not_called_for_each_partition()
    {
        await using GroupHosts hosts = new();
        OwnFence fence = new(FenceForEach(_ => Task.FromException(new IOException())));

        await hosts.StartAsync(150, builder => builder.WithFence(_ => fence));

        await hosts.LogsAsync("the fences of 150 partitions could not be raised");
        long firstAttempt = fence.Calls.First()[0].Number;
        fence.Calls.Count(tokens => tokens[0].Number == firstAttempt).ShouldBeLessThan(150);
        hosts.Started.ShouldBeEmpty();
    }

    /// <summary>A retry after a failure or a timeout could start them too. A batch of one partition may fail.</summary>
    private static Task StartsWithoutFailedBatchAsync(GroupHosts hosts, int count) =>
        Eventually.IsTrueAsync($"{count} partitions start", () =>
        {
            foreach (var line in hosts.Log.Lines) line.Text.ShouldNotMatch(@"the fences of (?!1 )\d+ partitions");
            return hosts.Started.Count >= count;
        });

    private static GroupFence<IFence> FenceForEach(Func<int, Task> raise) => new(
        "orders",
        new MemoryFence("orders/"),
        partition => new ScriptedFence(() => raise(int.Parse(partition))),
        (_, _, _) => Task.CompletedTask);

    /// <summary>A stand-in for the resource of one partition.</summary>
    private sealed class ScriptedFence(Func<Task> raise) : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => raise();

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }

    /// <summary>A user's decorator, which has only the public interface.</summary>
    private sealed class OwnFence(IGroupFence inner) : IGroupFence
    {
        public ConcurrentQueue<IReadOnlyList<FencingToken>> Calls { get; } = [];

        public string Group => inner.Group;

        public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
            IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default)
        {
            Calls.Enqueue(tokens);
            return inner.RaiseAsync(tokens, cancellationToken);
        }

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) =>
            inner.RaiseAsync(token, cancellationToken);

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            inner.GetStatusAsync(cancellationToken);

        public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken) =>
            inner.GetPartitionStatusAsync(partition, cancellationToken);
    }
}
