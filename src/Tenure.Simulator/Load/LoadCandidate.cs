using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Protocols;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Load;

/// <summary>A process with one candidate of the library. It begins at any one of the members that it knows.</summary>
internal sealed class LoadCandidate
{
    private readonly Scheduler _scheduler;

    public LoadCandidate(
        SimulatedWorld world, ClientTransport transport, string election, string id, TimeSpan lease, IEnumerable<NodeMachine> members)
    {
        _scheduler = world.Scheduler;
        RandomStream random = RandomStream.Of(world.Seed, $"candidate {id}");
        Tasks = new ProcessTasks(world.Scheduler, random);
        SimulatedTime time = new(world.Scheduler, new ProcessClock(new MonotonicTime(0)), Tasks);
        CandidateRuntime runtime = new(time, Tasks, new Random((int)random.Next()));
        IEnumerable<SimulatedChannel> channels = members.Select(member => new SimulatedChannel(transport, member) { Sending = Note });
        EtcdClient client = new(channels, new EtcdOptions().AttemptTimeout, runtime, NullLogger.Instance);
        LeaderElectionOptions options = new() { CandidateId = id, LeaseDuration = lease };
        Election = new EtcdCluster(client, runtime, NullLogger.Instance).CreateElection(election, options);
    }

    public ProcessTasks Tasks { get; }

    public LeaderElection Election { get; }

    /// <summary>When the last request for the lease was sent.</summary>
    public TimeSpan LastRenewal { get; private set; }

    /// <summary>Whether the next renewal is refused. Calls then go to another member, although the connection still works.</summary>
    public bool IsRefusedOnce { get; set; }

    private void Note(IMessage request)
    {
        if (request is LeaseKeepAliveRequest && IsRefusedOnce)
        {
            IsRefusedOnce = false;
            throw new EtcdException(EtcdErrors.NoLeader, "a member");
        }

        if (request is LeaseKeepAliveRequest or LeaseGrantRequest) LastRenewal = _scheduler.Now;
    }
}
