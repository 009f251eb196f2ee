namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>All concessions to limits that the manual states. Never add one that the manual does not have.</summary>
internal static class JobLimits
{
    /// <summary>Tenure stops a cancelled run's tick, but cannot see a commit on the driver's transaction.</summary>
    public static bool MayOmitToken(JobApplication job) => job.HasTick && !job.CommitsOnDriver;

    /// <summary>A job that commits the driver's transaction must not catch a database error before it.</summary>
    public static bool MayIgnoreErrors(JobApplication job) => !job.CommitsOnDriver;

    /// <summary>It must not continue after a lost connection either, unless strict fencing sees its writes.</summary>
    public static bool MayContinueAfterClose(JobApplication job) =>
        MayIgnoreErrors(job) || (job.IsStrict && !job.Has(Traits.BypassesContext));

    /// <summary>While PostgreSQL changes the partition column, the guard accepts the owner of any partition.</summary>
    public static bool MayLeavePartitionsUnchecked(JobApplication job) => job.Engine == Engine.Postgres
        && job.Deployment is { From.Writers: GuardWriters.LeaderAndGroup, To.IsWidened: true };

    /// <summary>A migration without a connection cannot restore a guard that its raw SQL has removed.</summary>
    public static bool MaySwapTable(Mishap mishap) => mishap != Mishap.LostConnection;

    /// <summary>Strict fencing cannot take back an ExecuteFencedAsync that is followed by a tick.</summary>
    public static bool MayWriteFencedBeforeTick(JobApplication job) => job.HasTick && !job.IsStrict;

    /// <summary>Only strict fencing fails a run that returns although ExecuteOnceAsync has thrown.</summary>
    public static bool MayIgnoreFailedCall(JobApplication job) =>
        job is { IsStrict: true, Form: Form.ExecuteOnce or Form.FenceExecuteOnce };

    /// <summary>Without a tick, a retry after a lost response to the commit has a second effect.</summary>
    public static bool MayLoseResponse(JobApplication job) => job.HasTick;

    /// <summary>On SQLite, a transaction blocks other writers, other transactions and the next leader.</summary>
    public static bool BlocksOtherWriters(JobApplication job, Phase phase) =>
        job.Engine == Engine.Sqlite && phase == Phase.Inside;

    /// <summary>Only PostgreSQL can refuse a commit on the driver that comes before the end of the delegate.</summary>
    public static bool KeepsEarlyCommit(JobApplication job) => job.Engine != Engine.Postgres;
}
