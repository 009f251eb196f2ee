namespace Tenure.Store;

/// <summary>The result of a command. It is the same on every member.</summary>
/// <param name="Revision">The store's revision after the command, for the header of the response.</param>
internal abstract record CommandResult(Revision Revision)
{
    /// <summary>
    /// Returns the result with a <see cref="RangeResult"/> in place of each <see cref="DeferredRange"/>. It may be many
    /// times as large as the store, so a caller must know that its reads are small.
    /// </summary>
    public virtual CommandResult Evaluated() => this;
}

/// <param name="Previous">The previous version, if the command requested it and there was one.</param>
internal sealed record PutResult(Revision Revision, KeyValue? Previous) : CommandResult(Revision);

/// <param name="Deleted">How many keys were deleted.</param>
/// <param name="Previous">The deleted versions in key order, if the command requested them; otherwise empty.</param>
internal sealed record DeleteRangeResult(Revision Revision, long Deleted, IReadOnlyList<KeyValue> Previous) : CommandResult(Revision);

/// <param name="More">Whether the limit has left out keys. It is never true if only the count was requested.</param>
/// <param name="Count">How many keys the range has at that revision, regardless of limit and filters.</param>
internal sealed record RangeResult(Revision Revision, IReadOnlyList<KeyValue> KeyValues, bool More, long Count) : CommandResult(Revision);

/// <param name="Succeeded">Whether all comparisons were true. This decides which branch was executed.</param>
/// <param name="Results">One for each operation of that branch.</param>
internal sealed record TransactionResult(Revision Revision, bool Succeeded, IReadOnlyList<CommandResult> Results) : CommandResult(Revision)
{
    public override TransactionResult Evaluated()
    {
        var results = new CommandResult[Results.Count];
        for (int i = 0; i < results.Length; i++) results[i] = Results[i].Evaluated();
        return this with { Results = results };
    }
}

internal sealed record CompactResult(Revision Revision) : CommandResult(Revision);

internal sealed record LeaseGrantResult(Revision Revision, LeaseId Lease, long TtlSeconds) : CommandResult(Revision);

internal sealed record LeaseCheckpointResult(Revision Revision) : CommandResult(Revision);

/// <param name="Deleted">How many keys the lease had.</param>
internal sealed record LeaseRevokeResult(Revision Revision, long Deleted) : CommandResult(Revision);

/// <param name="Changed">The alarm that was raised or ended; null if it had already been so.</param>
internal sealed record AlarmResult(Revision Revision, Alarm? Changed) : CommandResult(Revision);

internal sealed record AccessResult(Revision Revision) : CommandResult(Revision);

/// <summary>The command was refused and has changed nothing.</summary>
internal sealed record CommandFailure(Revision Revision, StoreError Error) : CommandResult(Revision);

/// <summary>Why the store refused a command. Each value corresponds to an error of etcd.</summary>
internal enum StoreError : byte
{
    KeyNotProvided,

    /// <summary>The put has both a value and <see cref="PutCommand.IgnoreValue"/>.</summary>
    ValueProvided,

    /// <summary>The put has both a lease and <see cref="PutCommand.IgnoreLease"/>.</summary>
    LeaseProvided,

    /// <summary>The put shall keep a value or lease, but the key does not exist.</summary>
    KeyNotFound,

    /// <summary>A transaction would write the same key twice.</summary>
    DuplicateKey,
    TooManyOperations,
    FutureRevision,
    Compacted,
    LeaseNotFound,
    LeaseExists,
    LeaseTtlTooLarge,

    /// <summary>An alarm says that there is no space left.</summary>
    NoSpace,

    /// <summary>An alarm says that members disagree about what is stored.</summary>
    Corrupt,

    /// <summary>Users are enabled, but the command does not say who the caller is. It was sent before they were.</summary>
    CallerNeeded,

    /// <summary>The caller has not said which user it is.</summary>
    UserEmpty,

    /// <summary>The caller's token is not valid, or the user's password has changed since.</summary>
    InvalidToken,
    PermissionDenied,

    UserNotFound,
    UserExists,
    RoleEmpty,
    RoleNotFound,
    RoleExists,
    RoleNotGranted,
    PermissionNotGranted,

    /// <summary>While users are enabled, the user root must keep its role. Or a permission's range contains nothing.</summary>
    InvalidAccess,

    /// <summary>Users cannot be enabled without the user root.</summary>
    RootUserMissing,

    /// <summary>Users cannot be enabled while the user root does not have the role root.</summary>
    RootRoleMissing,

    /// <summary>The name of a user or role, or the key of a permission, is longer than allowed.</summary>
    NameTooLong,

    /// <summary>There are too many users, roles or permissions.</summary>
    TooManyNames,
}
