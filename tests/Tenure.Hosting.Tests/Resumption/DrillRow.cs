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

internal enum Backend { Postgres, MariaDb, Redis, Serve }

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

    /// <summary>Beside Redis and <c>tenure serve</c>, the work's database alternates from row to row.</summary>
    public bool WritesToPostgres =>
        Backend == Backend.Postgres || (Backend != Backend.MariaDb && ((int)Failure + (int)Moment + (int)Work) % 2 == 0);

    public bool HasTenants => Work is Work.Set or Work.AtomicSet or Work.Group;

    public bool Holds => Moment is Moment.Holding or Moment.FullSlots;

    public bool LosesKeys => Failure is Failure.LostKeys or Failure.LostKeysInPause;

    public bool Resets => Failure is Failure.Reset or Failure.ResetWithoutRetry;

    public bool Lags => Failure is Failure.Lag or Failure.LagInStop;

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
        && (Failure != Failure.ResetWithoutRetry || (Moment == Moment.Holding && Work is Work.Set or Work.AtomicSet));

    public override string ToString() =>
        $"{Failure}/{Moment}/{Work}/{Backend}{(Backend < Backend.Redis ? "" : WritesToPostgres ? "+Postgres" : "+MariaDb")}";
}
