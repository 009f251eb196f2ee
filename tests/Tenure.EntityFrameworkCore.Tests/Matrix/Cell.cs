using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Matrix;

/// <summary>How the code reaches the database.</summary>
internal enum Way
{
    Context,
    ContextFactory,

    /// <summary>A context whose options are not the container's.</summary>
    OwnFactory,

    /// <summary>Dapper on <c>GetDbConnection()</c>, which it opens for each command.</summary>
    ContextConnection,

    /// <summary>The same on a connection that the context has opened before the pause.</summary>
    OpenContextConnection,

    /// <summary>The driver's own import, on the cast and open connection of a context.</summary>
    BulkImport,

    /// <summary>The <c>DbConnection</c> that <c>AddTenure</c> registers.</summary>
    TenuresConnection,

    /// <summary>An <c>IDbConnection</c> that the application has registered.</summary>
    RegisteredConnection,
    DbDataSource,
    DriversSource,
    NewConnection,
    Hangfire,
}

/// <summary>Who builds the handler that gets the way through its constructor.</summary>
internal enum Builder { OwnScope, HandlerScope, SingletonBus, Autofac, RoutedEndpoint }

/// <summary>The pool of contexts. A cold one is empty, and a used one is full of the contexts of earlier requests.</summary>
internal enum Pool { NoPool, ColdPool, UsedPool }

internal enum Work { Job, AtomicJob, Seed, LeaderWork, AtomicTenantJob, TenantWork }

/// <summary>What happens in the first attempt. A pause is between its read and its write, and a successor raises the fence.</summary>
internal enum Fault
{
    NoFault,

    /// <summary>The code throws after its write.</summary>
    Retry,

    /// <summary>The lease ends, and the replica knows that before the write starts.</summary>
    Pause,

    /// <summary>The replica still considers itself leader, as if it had been paused after its last check.</summary>
    PauseAfterCheck,
}

internal enum Protection
{
    /// <summary>The database refuses a former leader's write, and an atomic run's write is in its transaction.</summary>
    Fenced,

    /// <summary>As <see cref="Fenced"/>, but by a check of the lease under SQLite's write lock, so the lease must have ended.</summary>
    FencedByLease,

    /// <summary>No command starts after the lease has ended. An atomic run fails at its write, and is not repeated.</summary>
    Stopped,
    NoHook,
}

internal sealed record Cell(Engine Engine, Work Work, Builder Builder, Way Way, Pool Pool, Fault Fault)
{
    public Protection Protection => (Way, Builder) switch
    {
        (Way.DriversSource or Way.NewConnection or Way.Hangfire, _)
            or (Way.DbDataSource, Builder.SingletonBus or Builder.Autofac or Builder.RoutedEndpoint) =>
            Engine == Engine.Sqlite ? Protection.NoHook : Protection.Stopped,
        (Way.ContextConnection or Way.OpenContextConnection or Way.BulkImport, _) when Engine == Engine.Sqlite => Protection.FencedByLease,
        _ => Protection.Fenced,
    };

    public bool IsAtomic => Work is Work.AtomicJob or Work.Seed or Work.AtomicTenantJob;

    public bool IsLasting => Work is Work.LeaderWork or Work.TenantWork;

    public bool IsPaused => Fault is Fault.Pause or Fault.PauseAfterCheck;

    public bool MustBeRefused => IsAtomic && Protection == Protection.Stopped;

    /// <summary>An atomic run refuses a cast to the driver's classes, and a context that is not the container's.</summary>
    public bool MayBeRefused => MustBeRefused || (IsAtomic && Way is Way.BulkImport or Way.OwnFactory);

    /// <summary>Nobody can end an open transaction on SQLite, so the successor of an atomic run must wait for its end.</summary>
    public bool BlocksSuccessor => IsAtomic && Engine == Engine.Sqlite;

    private bool HasPromise => Protection switch
    {
        Protection.Fenced => true,
        Protection.NoHook => !IsAtomic && !IsPaused,
        _ => Fault != Fault.PauseAfterCheck,
    };

    private bool UsesPool => Way is Way.Context or Way.ContextFactory or Way.ContextConnection or Way.OpenContextConnection
        or Way.BulkImport or Way.TenuresConnection;

    private bool IsPossible => (Pool == Pool.NoPool || UsesPool)
        && (Way != Way.Hangfire || Engine == Engine.Postgres)
        && (Builder != Builder.RoutedEndpoint || IsLasting)
        && !(Fault == Fault.PauseAfterCheck && BlocksSuccessor);

    public static IEnumerable<Cell> Of(Engine engine) =>
        from work in Enum.GetValues<Work>()
        from builder in Enum.GetValues<Builder>()
        from way in Enum.GetValues<Way>()
        from pool in Enum.GetValues<Pool>()
        from fault in Enum.GetValues<Fault>()
        let cell = new Cell(engine, work, builder, way, pool, fault)
        where cell is { IsPossible: true, HasPromise: true }
        select cell;

    public override string ToString() => $"{Engine} {Work} {Builder} {Way} {Pool} {Fault}";
}
