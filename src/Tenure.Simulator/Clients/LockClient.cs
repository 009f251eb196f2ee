using Google.Protobuf;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Clients;

/// <summary>
/// Takes part in contests with the server's own recipe. It may not renew its lease while it waits, so leases also end
/// in the queue. The responses are compared with the real order.
/// </summary>
internal sealed class LockClient(SimulatedWorld world, ClientTransport transport, string name, RandomStream random) : ISimulatedClient
{
    private const string Contest = "c";

    private NodeMachine _member = random.Pick(world.Machines);
    private bool _rests;

    public string Name => name;

    /// <summary>Always null, because a client may have to wait as long as another one holds the lock.</summary>
    public TimeSpan? WaitingSince => null;

    public void Start() => Pause(Begin);

    public void Rest() => _rests = true;

    private void Begin()
    {
        if (_rests) return;
        _member = random.Pick(world.Endpoints);
        long lease = (long)(random.Next() >> 2) | 1;
        SendRequest(EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = lease, TTL = 2 }, TimeSpan.FromSeconds(1), reply =>
        {
            if (reply is null) Pause(Begin);
            else Contend(lease);
        });
    }

    private void Contend(long lease)
    {
        CampaignRequest request = new() { Name = ByteString.CopyFromUtf8(Contest), Lease = lease, Value = ByteString.CopyFromUtf8(name) };
        SendRequest(EtcdMethods.Campaign, request, random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4)), reply =>
        {
            if (reply is null)
            {
                Pause(Begin);
                return;
            }

            LeaderKey leader = CampaignResponse.Parser.ParseFrom(reply.Response).Leader;
            world.Observations.Publish(new ContestWon(Contest, name, leader.Rev));
            world.Scheduler.After(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), () => Resign(leader));
        });
    }

    private void Resign(LeaderKey leader)
    {
        if (random.Chance(300))
        {
            Pause(Begin); // The client does not unlock, and its lease expires.
            return;
        }

        SendRequest(EtcdMethods.Resign, new ResignRequest { Leader = leader }, TimeSpan.FromSeconds(2), reply =>
        {
            if (reply is not null) world.Observations.Publish(new ContestLeft(Contest, name, leader.Rev));
            Pause(Begin);
        });
    }

    /// <summary>
    /// Sends a request, and passes on the response if it is a success and comes in time. A call that takes longer is
    /// ended.
    /// </summary>
    private void SendRequest(string method, IMessage request, TimeSpan timeout, Action<EtcdReply?> done)
    {
        bool isOver = false;
        EtcdCall call = new(method, request.ToByteArray());
        NodeMachine member = _member;
        transport.Call(member, call, reply => End(reply as EtcdReply));
        world.Scheduler.After(timeout, () =>
        {
            if (!isOver) transport.Cancel(member, call);
            End(null);
        });

        void End(EtcdReply? reply)
        {
            if (isOver) return;
            isOver = true;
            done(reply is { Status.IsOk: true } ? reply : null);
        }
    }

    private void Pause(Action then) =>
        world.Scheduler.After(random.Between(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(400)), then);
}
