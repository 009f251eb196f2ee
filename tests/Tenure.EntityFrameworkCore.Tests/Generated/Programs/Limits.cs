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

    /// <summary>A run may call ExecuteOnceAsync once for each database.</summary>
    public static bool MayStoreTheTick(Situation at, IReadOnlySet<Place?> stored) => !stored.Contains(at.Place);

    /// <summary>CheckAsync and Condition need a raised fence, and the host raises a SqlFence only in its data source.</summary>
    public static bool MustRaiseByHand(Frame frame) => frame.Place != Place.Main;

    /// <summary>
    /// Behind PgBouncer, a connection that was lost after CheckAsync is refused, and the host hands the leadership over.
    /// Then only the next run has to succeed.
    /// </summary>
    public static bool HasHandedOver(Setup setup, Leadership leadership) =>
        setup is { Engine: Engine.PgBouncer, HasSqlFence: true } && leadership.LossReason == LossReason.HandedOver;

    /// <summary>On SQLite, a leader that is paused in a transaction blocks all other writers until it continues.</summary>
    public static bool BlocksOtherWriters(Frame frame) => frame.Setup.Engine == Engine.Sqlite && frame.IsInTransaction;
}
