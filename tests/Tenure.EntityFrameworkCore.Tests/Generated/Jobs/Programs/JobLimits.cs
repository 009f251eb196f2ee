namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>All concessions to limits that the manual states. Never add one that the manual does not have.</summary>
internal static class JobLimits
{
    /// <summary>Tenure stops a cancelled run's tick, but cannot see a commit on the driver's transaction.</summary>
    public static bool MayOmitToken(JobApplication job) => job.HasTick && !job.CommitsOnDriver;

    /// <summary>A job that commits the driver's transaction must not go on after a database error or a lost connection.</summary>
    public static bool MayIgnoreErrors(JobApplication job) => !job.CommitsOnDriver;

    /// <summary>While PostgreSQL changes the partition column, the guard accepts the owner of any partition.</summary>
    public static bool MayLeavePartitionsUnchecked(JobApplication job) => job.Engine == Engine.Postgres
        && job.Deployment is { From.Writers: GuardWriters.LeaderAndGroup, To.IsWidened: true };

    /// <summary>A migration without a connection cannot restore a guard that its raw SQL has removed.</summary>
    public static bool MaySwapTable(Mishap mishap) => mishap != Mishap.LostConnection;

    /// <summary>A plain job that catches the error of its transaction has succeeded. A filter cannot hide an atomic job's.</summary>
    public static bool MayIgnoreFailedCall(JobApplication job) => job.IsAtomic;

    /// <summary>Without a tick, a retry after a lost response to the commit has a second effect.</summary>
    public static bool MayLoseResponse(JobApplication job) => job.HasTick;

    /// <summary>On SQLite, a transaction blocks other writers, other transactions and the next leader.</summary>
    public static bool BlocksOtherWriters(JobApplication job, Phase phase) =>
        job.Engine == Engine.Sqlite && phase == Phase.Inside;
}
