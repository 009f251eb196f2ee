using Tenure.Simulator.Clients;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>Writes new keys through one member as fast as it gets responses.</summary>
internal sealed class Importer(SimulatedWorld world, ClientTransport transport, NodeMachine member, int valueBytes, TimeSpan until)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly Bytes _value = Bytes.Utf8(new string('v', valueBytes));
    private int _puts;

    public int Confirmed { get; private set; }

    public void Start(int writers)
    {
        for (int writer = 0; writer < writers; writer++) Put();
    }

    private void Put()
    {
        if (world.Scheduler.Now >= until) return;
        string key = $"{RefusedWrites.Prefix}{member.Id}/{++_puts}";
        transport.Call(member, new ProposeCall(new PutCommand(Texts.Key(key), _value)), reply =>
        {
            if (reply is FailureReply(var failure)) world.Observations.Publish(new SituationReached($"write failed with {failure}"));
            if (KeyValueCalls.SaysNothingHappened(reply)) world.Observations.Publish(new WriteRefused(key));
            if (reply is CommandReply) Confirmed++;
            world.Scheduler.After(reply is CommandReply ? TimeSpan.Zero : RetryPause, Put);
        });
    }
}
