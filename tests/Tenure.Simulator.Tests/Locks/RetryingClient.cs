using Google.Protobuf;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Simulator.Locks;

/// <summary>
/// Locks or campaigns, holds and releases, again and again with the same lease. It retries what it has given up. It
/// ends when it has held the lock once after the faults.
/// </summary>
internal sealed class RetryingClient(
    SimulatedWorld world, LockCaller caller, LockFaults faults, RandomStream random, string name, bool campaigns)
{
    private static readonly ByteString Contest = Text("job");

    private long _lease;
    private TimeSpan _leaseEnd;
    private LeaderKey? _leader;
    private long? _lockRevision;
    private int _value;

    /// <summary>Whether a request of this client may still take effect.</summary>
    private bool _hasGivenUp;

    public string Name => name;

    public bool IsDone { get; private set; }

    private ByteString Key => Text($"job/{_lease:x}");

    /// <summary>Gets a new lease. Nobody renews it, and most leases outlast the run.</summary>
    public void Start()
    {
        LeaseGrantRequest grant = new() { ID = (long)(random.Next() >> 2) | 1, TTL = random.Chance(200) ? 3 : 1000 };
        // The leader's clock may run fast, within the usual bound of 1%.
        (_lease, _leaseEnd) = (grant.ID, world.Scheduler.Now + TimeSpan.FromSeconds(0.99 * grant.TTL));
        Call(EtcdMethods.LeaseGrant, grant, _ => Acquire(), Start);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private void Acquire()
    {
        if (world.Scheduler.Now >= _leaseEnd) Start();
        else Contend(Hold, Acquire);
    }

    private void Contend(Action won, Action failed)
    {
        IMessage request = campaigns
            ? new CampaignRequest { Name = Contest, Lease = _lease, Value = Text($"{++_value}") }
            : new LockRequest { Name = Contest, Lease = _lease };
        Call(campaigns ? EtcdMethods.Campaign : EtcdMethods.Lock, request, Won, failed);

        void Won(byte[] response)
        {
            if (campaigns) _leader = CampaignResponse.Parser.ParseFrom(response).Leader;
            else _lockRevision = LockResponse.Parser.ParseFrom(response).Header.Revision;
            won();
        }
    }

    private void Hold()
    {
        world.Observations.Publish(new LockAcquired(name, _leaseEnd, _lockRevision));
        if (!random.Chance(300)) Work(knowsValue: campaigns);
        else if (campaigns && random.Chance(700)) Proclaim();
        else Contend(Hold, () => Work(knowsValue: false));
    }

    private void Proclaim()
    {
        ProclaimRequest request = new() { Leader = _leader, Value = Text($"{++_value}") };
        Call(EtcdMethods.Proclaim, request, _ => Work(knowsValue: true), Acquire);
    }

    /// <summary>Often keeps the lock until the requests that it has given up can take effect.</summary>
    private void Work(bool knowsValue)
    {
        TimeSpan length = random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
        if (_hasGivenUp && random.Chance(600)) length += faults.Remaining;
        _hasGivenUp = false;
        world.Scheduler.After(length, knowsValue ? CheckValue : Release);
    }

    private void CheckValue() => ReadFirst(first =>
    {
        if (first is not null && first.Key == Key)
            world.Observations.Publish(new OwnValueRead(name, first.Value.ToStringUtf8(), $"{_value}"));
        Release();
    });

    private void Release()
    {
        world.Observations.Publish(new ReleaseSent(name));
        if (faults.AreOver || random.Chance(50)) Revoke();
        else if (campaigns) Call(EtcdMethods.Resign, new ResignRequest { Leader = _leader }, _ => Rest(), Failed);
        else Call(EtcdMethods.Unlock, new UnlockRequest { Key = Key }, _ => Rest(), Failed);

        void Failed()
        {
            if (random.Chance(500))
            {
                Release();
                return;
            }

            world.Observations.Publish(new SituationReached("retry after a failed release"));
            Acquire();
        }
    }

    private void Rest() =>
        world.Scheduler.After(random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(200)), Acquire);

    private void Revoke() => caller.Call(EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = _lease }, reply =>
    {
        if (reply is not { Status.IsOk: true } && !IsLost(reply)) Revoke();
        else if (faults.AreOver) IsDone = true;
        else Start();
    });

    private void ReadFirst(Action<KeyValue?> then) => Call(
        EtcdMethods.Range,
        new RangeRequest { Key = Text("job/"), RangeEnd = Text("job0") },
        response => then(RangeResponse.Parser.ParseFrom(response).Kvs.MinBy(key => key.CreateRevision)),
        () => ReadFirst(then));

    private void Call(string method, IMessage request, Action<byte[]> succeeded, Action failed) =>
        caller.Call(method, request, reply =>
        {
            _hasGivenUp |= reply is null;
            if (IsLost(reply)) world.Observations.Publish(new PlaceLost(name, _leaseEnd));
            if (reply is { Status.IsOk: true }) succeeded(reply.Response);
            else failed();
        });

    private static bool IsLost(EtcdReply? reply) => reply?.Status.Message is { } error
        && (error == EtcdErrors.LeaseNotFound.Message || error == EtcdErrors.LockSessionExpired.Message);
}
