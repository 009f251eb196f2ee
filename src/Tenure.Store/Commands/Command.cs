namespace Tenure.Store;

/// <summary>
/// The commands that change the store. A command is replicated as bytes (<see cref="CommandCodec"/>). Every member
/// applies the same commands in the same order, so the result must not depend on the member or the time.
/// </summary>
internal abstract record Command
{
    /// <summary>What was requested.</summary>
    public Command WithoutCaller() => this is CallerCommand called ? called.Command : this;

    /// <summary>Whether it only stores data, as an import does. Elections and locks use leases, comparisons and deletions.</summary>
    public bool IsPlainPut() => this switch
    {
        CallerCommand called => called.Command.IsPlainPut(),
        PutCommand put => put.Lease == LeaseId.None,
        TransactionCommand transaction => transaction.Comparisons.Count == 0 && transaction.Success.All(each => each.IsPlainPut()),
        _ => false,
    };
}

/// <summary>The commands that a transaction may contain: put, delete, range and nested transaction.</summary>
internal abstract record Operation : Command;

/// <summary>Writes a key.</summary>
internal sealed record PutCommand(Bytes Key, Bytes Value) : Operation
{
    public LeaseId Lease { get; init; }

    /// <summary>Whether the response contains the previous version.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Keeps the present value. The key must exist.</summary>
    public bool IgnoreValue { get; init; }

    /// <summary>Keeps the present lease. The key must exist.</summary>
    public bool IgnoreLease { get; init; }
}

internal sealed record DeleteRangeCommand(KeyRange Range) : Operation
{
    /// <summary>Whether the response contains the deleted versions.</summary>
    public bool PrevKv { get; init; }
}

/// <summary>
/// A transaction. It evaluates all comparisons, including those of nested transactions, before it writes anything. Then
/// it executes one branch. All its changes get one revision. If one operation cannot be executed, none is.
/// </summary>
internal sealed record TransactionCommand(
    IReadOnlyList<Comparison> Comparisons,
    IReadOnlyList<Operation> Success,
    IReadOnlyList<Operation> Failure) : Operation
{
    /// <summary>Whether it writes nothing, whichever branches run.</summary>
    public bool OnlyReads() => Success.All(OnlyReads) && Failure.All(OnlyReads);

    /// <summary>How many reads, and comparisons of ranges, it has on all levels.</summary>
    public int CountReads()
    {
        int reads = 0;
        for (int i = 0; i < Comparisons.Count; i++) reads += Comparisons[i].Range.IsSingleKey ? 0 : 1;
        for (int i = 0; i < Success.Count; i++) reads += CountReads(Success[i]);
        for (int i = 0; i < Failure.Count; i++) reads += CountReads(Failure[i]);
        return reads;
    }

    /// <summary>Returns its comparisons of ranges, on all levels and in all branches.</summary>
    public IEnumerable<Comparison> RangeComparisons() => Comparisons
        .Where(comparison => !comparison.Range.IsSingleKey)
        .Concat(Success.Concat(Failure).OfType<TransactionCommand>().SelectMany(nested => nested.RangeComparisons()));

    private static bool OnlyReads(Operation operation) =>
        operation is TransactionCommand nested ? nested.OnlyReads() : operation is RangeQuery;

    private static int CountReads(Operation operation) =>
        operation is TransactionCommand nested ? nested.CountReads() : operation is RangeQuery ? 1 : 0;
}

/// <summary>Removes all versions that were replaced at or before <paramref name="At"/>.</summary>
internal sealed record CompactCommand(Revision At) : Command;

/// <summary>
/// Grants a lease. The store keeps the time to live as it is, because it has no clock. The proposer has already applied
/// the minimum, and knows the deadline.
/// </summary>
internal sealed record LeaseGrantCommand(LeaseId Lease, long TtlSeconds) : Command;

/// <summary>
/// Stores the remaining time of leases (ADR 57). The first checkpoint of a lease stores its full time, whatever it says:
/// it may have been meant for an earlier lease with the same id. Only a leader proposes this command, one at a time.
/// </summary>
internal sealed record LeaseCheckpointCommand(IReadOnlyList<LeaseCheckpoint> Checkpoints) : Command;

/// <param name="RemainingSeconds">0 clears the checkpoint.</param>
internal readonly record struct LeaseCheckpoint(LeaseId Lease, long RemainingSeconds);

/// <summary>Raises an alarm, or ends it.</summary>
internal sealed record AlarmCommand(Alarm Alarm, bool Raises) : Command;

/// <summary>
/// Lets a restored store go on at a higher revision, and compacts all before it. Each member may propose this, and only the
/// first proposal has an effect.
/// </summary>
internal sealed record RevisionBumpCommand(Revision To) : Command;

/// <summary>Changes users, roles or what they may do. Each action uses only some of the fields.</summary>
internal sealed record AccessCommand(AccessAction Action) : Command
{
    public Bytes User { get; init; }

    public Bytes Role { get; init; }

    public KeyPermission Permission { get; init; }

    /// <summary>What the server needs to recognise a password, or the key for tokens when users are enabled.</summary>
    public Secret Secret { get; init; }

    public bool HasNoPassword { get; init; }
}

/// <summary>What changes. The numbers are part of the log's format.</summary>
internal enum AccessAction : byte
{
    Enable = 1,
    Disable = 2,
    AddUser = 3,
    DeleteUser = 4,
    SetPassword = 5,
    GrantRole = 6,
    RevokeRole = 7,
    AddRole = 8,
    DeleteRole = 9,
    GrantPermission = 10,
    RevokePermission = 11,
}

/// <summary>A command with the one who requested it. The store checks its rights when it applies the command.</summary>
internal sealed record CallerCommand(Caller Caller, Command Command) : Command;

/// <summary>
/// Ends a lease and deletes its keys in one revision. A client requests this, or the leader has seen the lease expire.
/// </summary>
internal sealed record LeaseRevokeCommand(LeaseId Lease) : Command;
