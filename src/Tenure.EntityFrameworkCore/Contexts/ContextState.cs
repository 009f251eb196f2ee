using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// What the fence remembers about a context that leader work has created or used. It is valid for one lease of a pooled
/// context, so the next user of that context gets none of it.
/// </summary>
internal sealed class ContextState
{
    private static readonly ConditionalWeakTable<DbContext, ContextState> States = [];

    private readonly DbContextId _lease;

    private ContextState(DbContextId lease, RunOrigin origin)
    {
        _lease = lease;
        Origin = origin;
        Creator = origin.IsOfScope ? (RunFlow.Replaced ?? origin.Run)?.Leadership : null;
    }

    public RunOrigin Origin { get; }

    /// <summary>
    /// The leadership of the thread that created the context. It is not the origin's in a callback of a shared client that
    /// another work has started.
    /// </summary>
    public Leadership? Creator { get; }

    /// <summary>Null unless a failed delegate has left the tracker dirty, and no later one has committed on a clean tracker.</summary>
    public Leftovers? Leftovers { get; set; }

    /// <summary>The entities of the last save that the fence has refused.</summary>
    public object[]? Refused { get; set; }

    /// <summary>The last claim of <c>ClaimOnceAsync</c>.</summary>
    public ContextClaim? Claim { get; set; }

    /// <summary>The last claim whose transaction the context has used, whoever has made it.</summary>
    public TickClaim? Joined { get; set; }

    /// <summary>Whether the application accepts its changes only after the commit, so that saved ones look unsaved.</summary>
    public bool AcceptsLate { get; set; }

    /// <inheritdoc cref="SqlProvider.WritingFunctions"/>
    public HashSet<string>? WritingFunctions { get; set; }

    /// <summary>EF Core's id of the last transaction that began with the fence's check. Drivers reuse their transaction objects.</summary>
    public Guid? FencedTransactionId { get; set; }

    /// <summary>The same transaction. It stays after an error that may have undone the check.</summary>
    public BegunTransaction? Begun { get; set; }

    /// <summary>The error that <c>SaveChanges</c> has ignored when it released its savepoint in this transaction.</summary>
    public Exception? IgnoredFailure { get; set; }

    /// <summary>The rows of the last query that had a transaction of its own.</summary>
    public CommittingReader? LastReader { get; set; }

    /// <summary>The transaction of a command that would otherwise have run in autocommit mode.</summary>
    public CommandTransaction? CommandTransaction { get; set; }

    /// <summary>The transaction of <c>ExecuteFencedAsync</c>, while it begins.</summary>
    public ContextTransaction? StartingTransaction { get; set; }

    /// <summary>Who has last shown a token on the open connection.</summary>
    public LeaderContext? MarkedBy { get; set; }

    /// <summary>Whether EF Core itself is opening the connection.</summary>
    public bool IsOpening { get; set; }

    /// <summary>Whether it is opened for an atomic run, whose transaction checks the token before the first command.</summary>
    public bool IsOpeningAtomic { get; set; }

    /// <summary>Whether the application has opened it through EF Core, which then keeps it open, also after it had to reopen it.</summary>
    public bool IsKeptOpen { get; set; }

    /// <summary>Whether the session may now find another table of fences than its connection string suggests.</summary>
    public bool MayHaveChangedSchema { get; set; }

    /// <summary>Whether <c>ExecuteUnfencedAsync</c> is running.</summary>
    public bool IsUnfenced { get; set; }

    /// <summary>The container's connection, if the context's options had that.</summary>
    public WorkConnection? Shared { get; set; }

    /// <summary>Null unless an atomic run is using it.</summary>
    public Participant? Participant { get; set; }

    public static CommandTransaction? TakeCommandTransaction(DbContext? context)
    {
        if (Find(context) is not { CommandTransaction: { } current } state) return null;
        state.CommandTransaction = null;
        return current;
    }

    public static ContextState? Find(DbContext? context) =>
        context is not null && States.TryGetValue(context, out ContextState? state) && state._lease == context.ContextId ? state : null;

    /// <summary>Returns the run for which the context works now, if any.</summary>
    public static RunContext? RunOf(DbContext? context) => (Find(context)?.Origin ?? default).Find();

    public static ContextState Create(DbContext context, DbContextId lease, RunOrigin origin = default)
    {
        ContextState state = new(lease, origin);
        States.AddOrUpdate(context, state);
        return state;
    }
}
