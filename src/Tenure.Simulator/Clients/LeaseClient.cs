using Tenure.Simulator.Histories;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Clients;

/// <summary>
/// Takes a lease, attaches a key to it, and renews it for a while. Then it gives the lease back, or lets it expire, and
/// starts again.
/// </summary>
internal sealed class LeaseClient(SimulatedWorld world, string name, MemberCaller caller, RandomStream random) : ISimulatedClient
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Checkpoints count whole seconds, so only a longer lease that is renewed late gets one.</summary>
    private readonly bool _isSlow = SimulatedCheckpoints.AreIn(world.Seed);

    private bool _rests;
    private int _leases;

    public string Name => name;

    public TimeSpan? WaitingSince => caller.WaitingSince;

    public void Start() => Later(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(300), Begin);

    public void Rest() => _rests = true;

    private void Begin()
    {
        if (_rests && caller.WaitingSince is null) return;
        long lease = (long)(random.Next() >> 1) | 1;
        int seconds = _isSlow ? 3 + random.Below(3) : random.Chance(300) ? 1 : 1 + random.Below(3);
        TimeSpan requestedAt = NoteRequest(lease, seconds);
        caller.Call(new ProposeCall(new LeaseGrantCommand(new LeaseId(lease), seconds)), WaitTimeout, reply =>
        {
            if (reply is not CommandReply { Result: LeaseGrantResult })
            {
                Pause(Begin);
                return;
            }

            Publish(new LeaseRenewed(name, lease, TimeSpan.FromSeconds(seconds), requestedAt));
            PutKey(lease, seconds, renewals: random.Below(_isSlow ? 4 : 12));
        });
    }

    private void PutKey(long lease, int seconds, int renewals)
    {
        string key = $"l/{name}";
        KeyValueOperation put = new(
            name, world.Scheduler.Now, KeyValueRequest.Of(new KeyStep(KeyStepKind.Put, key, $"{name}.{++_leases}", lease)));
        Publish(new OperationInvoked(put));
        caller.Call(KeyValueCalls.ToCall(put.Request), WaitTimeout, reply =>
        {
            if (reply is CommandReply { Result: var result })
                (put.Returned, put.Response) = (world.Scheduler.Now, KeyValueCalls.ToResponse(result));
            Publish(new OperationConcluded(put, KeyValueCalls.SaysNothingHappened(reply)));
            KeepAlive(lease, seconds, renewals);
        });
    }

    private void KeepAlive(long lease, int seconds, int renewals)
    {
        if (renewals == 0 || _rests)
        {
            if (random.Chance(300)) Return(lease);
            else Pause(Begin);
            return;
        }

        // After a failure, a long pause would count as time in which the cluster has not served this client.
        TimeSpan period = TimeSpan.FromSeconds(_isSlow && WaitingSince is not null ? 1 : seconds);
        Later(period / 6, period / (_isSlow ? 1.2 : 3), () =>
        {
            TimeSpan requestedAt = NoteRequest(lease, seconds);
            caller.Call(new KeepAliveCall(new LeaseId(lease)), WaitTimeout, reply =>
            {
                if (reply is LeaseReply { Response: null })
                {
                    Publish(new LeaseGone(name, lease));
                    Pause(Begin);
                    return;
                }

                if (reply is LeaseReply) Publish(new LeaseRenewed(name, lease, TimeSpan.FromSeconds(seconds), requestedAt));
                KeepAlive(lease, seconds, renewals - 1);
            });
        });
    }

    private void Return(long lease)
    {
        Publish(new LeaseReturned(name, lease));
        caller.Call(new ProposeCall(new LeaseRevokeCommand(new LeaseId(lease))), WaitTimeout, _ => Pause(Begin));
    }

    /// <summary>
    /// Records a request for the lease. A member responds within its own timeout or never, and a message may be on its
    /// way for a while.
    /// </summary>
    private TimeSpan NoteRequest(long lease, int seconds)
    {
        TimeSpan now = world.Scheduler.Now;
        Publish(new LeaseRequested(name, lease, TimeSpan.FromSeconds(seconds), now + TimeSpan.FromSeconds(6.5)));
        return now;
    }

    private void Pause(Action then) => Later(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(300), then);

    private void Later(TimeSpan min, TimeSpan max, Action then) => world.Scheduler.After(random.Between(min, max), then);

    private void Publish(Observation observation) => world.Observations.Publish(observation);
}
