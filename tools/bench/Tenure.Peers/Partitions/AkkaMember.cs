using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Configuration;

namespace Tenure.Peers.Partitions;

/// <summary>A node of an Akka.NET cluster. Each shard has one entity, which stands for the work of a partition.</summary>
internal sealed class AkkaMember(HostSettings settings, int number) : IMember
{
    /// <summary>
    /// The failure detector's 8 s, the resolver's 1 s and the margin of 1 s add up to Tenure's lease. All other periods
    /// that a takeover waits for are shortened, and a rebalance may move any number of shards. The coordinator never
    /// moves here, so its state can stay in its memory. Distributed Data would send all of it to a majority for each shard.
    /// </summary>
    private const string Configuration = """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = cluster
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          remote.dot-netty.tcp.hostname = 127.0.0.1
          cluster {
            gossip-interval = 250ms
            leader-actions-interval = 250ms
            unreachable-nodes-reaper-interval = 250ms
            down-removal-margin = 1s
            failure-detector {
              implementation-class = "Akka.Remote.DeadlineFailureDetector, Akka.Remote"
              heartbeat-interval = 1s
              acceptable-heartbeat-pause = 7s
            }
            split-brain-resolver { active-strategy = keep-majority, stable-after = 1s, down-all-when-unstable = off }
            sharding {
              state-store-mode = persistence
              journal-plugin-id = akka.persistence.journal.inmem
              snapshot-plugin-id = akka.persistence.snapshot-store.inmem
              passivate-idle-entity-after = off
              retry-interval = 250ms
              rebalance-interval = 2s
              least-shard-allocation-strategy { rebalance-absolute-limit = 100000, rebalance-relative-limit = 1.0 }
            }
          }
        }
        """;

    private readonly ActorSystem _system = ActorSystem.Create("peers", ConfigurationFactory.ParseString($"""
        akka.remote.dot-netty.tcp.port = {(number == 0 ? settings.Coordinator : "0")}
        akka.cluster.seed-nodes = ["akka.tcp://peers@127.0.0.1:{settings.Coordinator}"]
        """).WithFallback(Configuration).WithFallback(ClusterSharding.DefaultConfig()));

    private IActorRef _region = ActorRefs.Nobody;
    private ICancelable? _traffic;

    public async Task JoinAsync()
    {
        TaskCompletionSource up = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Cluster.Get(_system).RegisterOnMemberUp(up.SetResult);
        await up.Task;
        // The extension adds the configuration that its settings need.
        ClusterSharding sharding = ClusterSharding.Get(_system);
        _region = await sharding.StartAsync(
            "orders", id => Props.Create(() => new Entity(int.Parse(id), number)), sharding.Settings, new ShardById());
    }

    public Task LeaveAsync() => CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance);

    /// <summary>Nine nodes monitor this one, each in its own rhythm, so all moments are alike.</summary>
    public Task WaitForRenewalAsync() => Task.CompletedTask;

    public void SendTraffic(TimeSpan interval, int[] partitions)
    {
        _traffic?.Cancel();
        _traffic = _system.Scheduler.Advanced.ScheduleRepeatedlyCancelable(TimeSpan.Zero, interval, () =>
        {
            foreach (int partition in partitions) _region.Tell($"{partition}");
        });
    }

    private sealed class Entity(int partition, int member) : UntypedActor
    {
        protected override void PreStart() => MemberHost.Report(partition, member, token: 0, isStart: true);

        protected override void PostStop() => MemberHost.Report(partition, member, token: 0, isStart: false);

        protected override void OnReceive(object message)
        {
        }
    }

    /// <summary>A message is the id of its entity, and of that entity's shard.</summary>
    private sealed class ShardById : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
