namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// All concessions to limits that the manual states. Never add one that the manual does not have.
/// </summary>
internal static class Limits
{
    /// <summary>Only a guard refuses Dapper, or a context that is not the container's, outside a fenced transaction.</summary>
    public static bool MayBypassTheContext(Situation at) => at.Setup.IsGuarded;

    /// <summary>
    /// Tenure cannot prevent a commit on the driver's own transaction. Only a guard refuses the statements after it,
    /// and nothing keeps the effect of a tick whole.
    /// </summary>
    public static bool MayCommitOnTheDriver(Situation at) => at.Setup.IsGuarded && !at.IsInTick;

    /// <summary>A job that commits the driver's transaction must not catch a database error before it.</summary>
    public static bool MayCatch(Situation at) => !(at.IsInTick && at.CommitsOnDriver);

    /// <summary>A run may claim its tick once for each database.</summary>
    public static bool MayStoreTheTick(Situation at, IReadOnlySet<Place?> stored) => !stored.Contains(at.Place);

    /// <summary>
    /// CheckAsync and Condition need a raised fence. The host raises a SqlFence only in its data source, and AddTenure only in the
    /// database that its context has without a tenant.
    /// </summary>
    public static bool MustRaiseByHand(Frame frame) =>
        frame.Place != Place.Main || frame.Setup is { Work: WorkKind.Job, Tenancy: Tenancy.RequiredTenant };

    /// <summary>
    /// Behind PgBouncer, a connection that was lost after CheckAsync is refused, and the host hands the leadership over.
    /// Then only the next run has to succeed.
    /// </summary>
    public static bool HasHandedOver(Setup setup, Leadership leadership) =>
        setup is { Engine: Engine.PgBouncer, HasSqlFence: true } && leadership.LossReason == LossReason.HandedOver;

    /// <summary>A context is refused after the transaction with its claim has failed. Then only the next run has to succeed.</summary>
    public static bool NeedsNewContext(Run run, Exception refusal) =>
        run.IsDisturbed && refusal.Message.Contains("has claimed the tick", StringComparison.Ordinal);

    /// <summary>On SQLite, a leader that is paused in a transaction blocks all other writers until it continues.</summary>
    public static bool BlocksOtherWriters(Frame frame) => frame.Setup.Engine == Engine.Sqlite && frame.IsInTransaction;
}
