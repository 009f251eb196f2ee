using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Tests.Log;
using Tenure.Raft;

namespace Tenure.Node.Tests.Loop;

public sealed class NodeLoopTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    /// <summary>A port that is listened on brings frames before the member has started, and the first batch says whom to dial.</summary>
    [Fact]
    public async Task What_comes_before_the_start_waits_for_the_network_that_must_learn_whom_to_dial()
    {
        NodeOptions options = Options();
        NodeStorage storage = NodeStorage.Open(
            new MemoryDisk(), new LogIdentity(options.ClusterId, options.Id), options.ToFirstSnapshot(), salt: 0);
        await using var loop = new NodeLoop(options, storage, seed: 1, TimeProvider.System, NullLogger.Instance);
        loop.Post(new PeerDied(new NodeId(2)));
        var network = new RecordingNetwork();

        loop.Start(network);

        IReadOnlyList<PeerAddress> dialled = await network.Dialled.WaitAsync(Deadline);
        dialled.Select(peer => peer.Id.Value).ShouldBe([2UL, 3UL]);
    }

    /// <summary>On a busy machine, the leader's heartbeats wait in the socket while the follower's process does not run.</summary>
    [Fact]
    public async Task A_follower_does_not_count_its_own_stall_as_silence_of_the_leader()
    {
        NodeOptions options = Options();
        NodeId leader = new(2);
        WatchedClock clock = new();
        NodeStorage storage = NodeStorage.Open(
            new MemoryDisk(), new LogIdentity(options.ClusterId, options.Id), options.ToFirstSnapshot(), salt: 0);
        await using var loop = new NodeLoop(options, storage, seed: 1, clock, NullLogger.Instance);
        loop.Start(new RecordingNetwork());
        loop.Post(new FrameReceived(
            leader,
            new RaftFrame(new AppendRequest(leader, options.Id, new Term(1), LogPosition.Start, [], LogIndex.Zero, 1))));
        SpinWait.SpinUntil(() => loop.Status.Leader == leader, Deadline).ShouldBeTrue();

        RunAfter(10 * options.ElectionTimeoutMax);

        loop.Status.Leader.ShouldBe(leader);
        SpinWait.SpinUntil(() => RunAfter(options.HeartbeatInterval / 2).Role == Role.PreCandidate, Deadline)
            .ShouldBeTrue("real silence still counts");

        NodeStatus RunAfter(TimeSpan time)
        {
            clock.Advance(time);
            loop.Post(new PeerDied(new NodeId(3)));
            // If the loop's own thread is running it, the clock would run ahead of it, and each step would be another stall.
            SpinWait.SpinUntil(() => clock.WasRead, Deadline).ShouldBeTrue();
            return loop.Status;
        }
    }

    private static NodeOptions Options() => new()
    {
        DataDirectory = "nowhere",
        ClusterId = 0xC1,
        Id = new NodeId(1),
        Members = [.. Enumerable.Range(1, 3).Select(id => new Member(new NodeId((ulong)id), $"n{id}", [$"http://127.0.0.1:{id}"], []))],
    };

    /// <summary>A stand-in for the connections: it keeps the first word about whom to dial.</summary>
    private sealed class RecordingNetwork : IPeerNetwork
    {
        private readonly TaskCompletionSource<IReadOnlyList<PeerAddress>> _dialled =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<IReadOnlyList<PeerAddress>> Dialled => _dialled.Task;

        public void Send(NodeId to, PeerFrame frame)
        {
        }

        public void Flush()
        {
        }

        public void ConnectTo(IReadOnlyList<PeerAddress> peers) => _dialled.TrySetResult(peers);
    }

    private sealed class WatchedClock : FakeTimeProvider
    {
        private long _lastRead;

        public bool WasRead => Volatile.Read(ref _lastRead) == base.GetTimestamp();

        public override long GetTimestamp()
        {
            long now = base.GetTimestamp();
            Volatile.Write(ref _lastRead, now);
            return now;
        }
    }
}
