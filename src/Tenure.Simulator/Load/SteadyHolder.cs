using Google.Protobuf;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Load;

/// <summary>
/// Renews a lease through the services of one member, and then counts its key, as the library does. It uses another member
/// only during a fault of its own. The lease must survive, and each response must come in time.
/// </summary>
internal sealed class SteadyHolder(
    SimulatedWorld world, ClientTransport transport, Availability availability, NodeMachine home, HeldLease lease)
{
    public const string Latency = "renewal-latency";

    private static readonly TimeSpan MaxLatency = TimeSpan.FromSeconds(1);

    private readonly RandomStream _random = RandomStream.Of(world.Seed, $"holder {lease.Id}");

    public bool CountsKey { get; init; }

    /// <summary>With a limit, a count waits for a member that lags.</summary>
    public long CountLimit { get; init; }

    private RangeRequest Count => new() { Key = ByteString.CopyFromUtf8(lease.Key), CountOnly = true, Limit = CountLimit };

    public void Renew()
    {
        TimeSpan sent = lease.Requested();
        Call(EtcdMethods.LeaseKeepAlive, new LeaseKeepAliveRequest { ID = lease.Id }, attempts: 1, response =>
        {
            lease.Responded(sent, exists: LeaseKeepAliveResponse.Parser.ParseFrom(response).TTL > 0);
            if (CountsKey) CountKey();
        });
        world.Scheduler.After(_random.Between(HeldLease.TimeToLive / 6, HeldLease.TimeToLive / 3), Renew);
    }

    /// <summary>The first attempt may find a member that does not know yet that it lags, and then waits for its log.</summary>
    private void CountKey() =>
        Call(EtcdMethods.Range, Count, attempts: 2, response =>
        {
            if (RangeResponse.Parser.ParseFrom(response).Count != 1)
                world.Observations.Report(new Violation(HeldLease.Survival, $"the holder of lease {lease.Id:x} does not find its key"));
        });

    private void Call(string method, IMessage request, int attempts, Action<byte[]> succeeded)
    {
        TimeSpan sent = world.Scheduler.Now;
        NodeMachine member = world.Machines.Prepend(home).First(machine => availability.IsHealthy(machine.Id, sent));
        string? problem = $"no response within {MaxLatency.TotalSeconds} s";
        transport.Call(member, new EtcdCall(method, request.ToByteArray()) { Caller = UserClient.Caller }, reply =>
        {
            if (reply is not EtcdReply(var status, var response)) return;
            problem = status.IsOk ? null : $"{status}";
            if (status.IsOk) succeeded(response);
        });
        world.Scheduler.After(MaxLatency, () =>
        {
            if (problem is null || !availability.MustServe(member.Id, sent)) return;
            if (attempts > 1) Call(method, request, attempts - 1, succeeded);
            else world.Observations.Report(new Violation(Latency, $"{method} for lease {lease.Id:x} at member {member.Id} got {problem}"));
        });
    }
}
