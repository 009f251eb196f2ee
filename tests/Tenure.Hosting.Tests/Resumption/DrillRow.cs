namespace Tenure.Hosting.Tests.Resumption;

internal enum Failure
{
    Kill,

    /// <summary>The process is stopped, and continues after its successor has written.</summary>
    Pause,

    /// <summary>The process is gone, and the servers keep its sessions.</summary>
    Vanish,

    /// <summary>The process lives and sees its connections reset, and the servers keep their sessions.</summary>
    Reset,

    /// <summary>Redis loses all keys, and both replicas live.</summary>
    LostKeys,

    /// <summary>Redis loses all keys while the holder is paused.</summary>
    LostKeysInPause,

    /// <summary>The process is killed while the survivor's member is a minute behind.</summary>
    Lag,

    /// <summary>The process resigns while the survivor's member is a minute behind.</summary>
    LagInStop,

    /// <summary>A reset, after which the failed jobs do not run for an hour. So only the end of their locks is timed.</summary>
    ResetWithoutRetry,

    /// <summary>The leader's requests reach the backend, and no response returns.</summary>
    LostResponses,

    /// <summary>No request of the leader reaches the backend, and what that sends still arrives.</summary>
    LostRequests,

    /// <summary>The leader stops, while the first of two standbys gets no responses.</summary>
    LostResponsesOfStandby,

    /// <summary>Each response to each replica takes as long as the manual permits.</summary>
    SlowResponses,

    /// <summary>Besides, the leader is killed.</summary>
    SlowResponsesInKill,

    /// <summary>The leading one of the backend's three servers is killed. For Kubernetes, it is the leader of its etcd.</summary>
    ServerKill,

    /// <summary>That server is paused, so its connections stay open.</summary>
    ServerPause,

    /// <summary>The process lives, and from now on its work throws whenever it starts.</summary>
    Sick,
}

internal enum Moment
{
    Idle,

    /// <summary>The replica is in a fenced transaction, and has locked the counter that all work needs.</summary>
    Holding,

    /// <summary>Besides, waiters for the counter fill the survivor's slots. A group's slots are its pooled connections.</summary>
    FullSlots,

    /// <summary>Many tenants are due together, and some have committed.</summary>
    Burst,
}

internal enum Work { Leader, Set, AtomicSet, Group, Steps, PlainCampaign }

internal enum Backend { Postgres, MariaDb, Redis, Serve, Etcd, ZooKeeper, Consul, Kubernetes, S3, AzureBlobs }

/// <summary>One row of the drill's table.</summary>
internal sealed record DrillRow(Failure Failure, Moment Moment, Work Work, Backend Backend)
{
    public static IEnumerable<DrillRow> All =>
        from failure in Enum.GetValues<Failure>()
        from moment in Enum.GetValues<Moment>()
        from work in Enum.GetValues<Work>()
        from backend in Enum.GetValues<Backend>()
        let row = new DrillRow(failure, moment, work, backend)
        where row.HasMeaning
        select row;

    /// <summary>Beside a backend that is no SQL database, the work's database alternates from row to row.</summary>
    public bool WritesToPostgres =>
        Backend == Backend.Postgres || (Backend != Backend.MariaDb && ((int)Failure + (int)Moment + (int)Work) % 2 == 0);

    public bool HasTenants => Work is Work.Set or Work.AtomicSet or Work.Group;

    public bool Holds => Moment is Moment.Holding or Moment.FullSlots;

    public bool LosesKeys => Failure is Failure.LostKeys or Failure.LostKeysInPause;

    public bool Resets => Failure is Failure.Reset or Failure.ResetWithoutRetry;

    public bool Lags => Failure is Failure.Lag or Failure.LagInStop;

    public bool IsSlow => Failure is Failure.SlowResponses or Failure.SlowResponsesInKill;

    public bool HitsLink => IsSlow || Failure is Failure.LostResponses or Failure.LostRequests or Failure.LostResponsesOfStandby;

    public bool HitsServer => Failure is Failure.ServerKill or Failure.ServerPause;

    /// <summary>Whether the fault lasts, and lies between the election and its backend. The work still reaches its database.</summary>
    public bool HitsBackend => HitsLink || HitsServer;

    /// <summary>How many leaderships the work has: one for each tenant or step.</summary>
    public int Scopes => Work switch
    {
        _ when HasTenants => Moment == Moment.Burst ? 40 : 12,
        Work.Steps => 4,
        _ => 1,
    };

    /// <summary>The limit of a replica's runs at a time, or of its connections in a group.</summary>
    public int Slots => (Moment, Work) switch
    {
        (Moment.FullSlots, Work.Group) => 4,
        (_, Work.Group) => 100,
        (Moment.FullSlots, _) => 2,
        _ => 16,
    };

    /// <summary>How often each scope writes.</summary>
    public TimeSpan Period => TimeSpan.FromSeconds(Moment == Moment.Burst ? 3 : 1);

    private bool HasMeaning =>
        // Only Redis loses keys, and only a cluster has members.
        (!LosesKeys || Backend == Backend.Redis) && (!Lags || Backend == Backend.Serve)
        // A host's standby reads its leader, which leads it away from a member that lags. Only there is a plain campaign different.
        && (Work != Work.PlainCampaign || Lags)
        // Slots and bursts need tenants, and a step is never idle.
        && (HasTenants || Moment is Moment.Idle or Moment.Holding) && (Work != Work.Steps || Moment == Moment.Holding)
        // A replica that stops finishes its transactions first, and a set then has no lease to resign.
        && (Failure != Failure.LagInStop || (Moment == Moment.Idle && Work is not (Work.Set or Work.AtomicSet)))
        // Only a job can wait for long before it runs again.
        && (Failure != Failure.ResetWithoutRetry || (Moment == Moment.Holding && Work is Work.Set or Work.AtomicSet))
        // Only lasting work shows that a leadership survives on a bad link. A group also has a record and watches to lose.
        && (!HitsBackend || (Moment == Moment.Idle && (Work == Work.Leader || (Work == Work.Group && Failure == Failure.LostResponses))))
        && (!HitsServer || Backend is >= Backend.Serve and <= Backend.Kubernetes)
        // A job and a tenant's work have their own rules for a failure.
        && (Failure != Failure.Sick || (Moment, Work) is (Moment.Idle, Work.Leader))
        // The host's part is the same on all backends, so the further ones run its other kinds of work only in the hardest case.
        && (Backend <= Backend.Serve || Work == Work.Leader || HitsBackend || (Failure, Moment) is (Failure.Pause, Moment.Holding));

    /// <summary>The slowest response that the manual permits.</summary>
    public TimeSpan SlowResponse(TimeSpan lease) => lease / (Backend == Backend.MariaDb ? 8 : 3);

    /// <summary>The promise, in seconds.</summary>
    public double Bound(TimeSpan lease)
    {
        // The lease is released, so only the standby's poll and its first write remain. They get the time of any takeover.
        if (Failure == Failure.Sick) return 5;

        // Consul ends a session after twice its TTL, and then keeps the lock closed for its lock-delay.
        double takeover = (Backend == Backend.Consul ? Math.Max(2 * lease.TotalSeconds, 35) : lease.TotalSeconds) + 5;

        // A successor's timeouts must grow first. It then reads, waits its turn, writes, confirms, and looks for a deposed leader.
        if (IsSlow) return takeover + (3 * lease.TotalSeconds);

        // The backend's new leader restarts all leases. Its followers wait up to 10 s for the former one, or 2 s on etcd's API.
        return takeover + (!HitsServer ? 0 : Backend is Backend.ZooKeeper or Backend.Consul ? 10 : 2);
    }

    public override string ToString() =>
        $"{Failure}/{Moment}/{Work}/{Backend}{(Backend < Backend.Redis ? "" : WritesToPostgres ? "+Postgres" : "+MariaDb")}";
}
