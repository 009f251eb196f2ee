namespace Tenure.Protocols.Groups;

/// <summary>One piece of work of a group: a numbered partition, or a name within its partition.</summary>
internal readonly record struct WorkKey(int Partition, string? Name = null);

/// <summary>Something that a member's driver must do.</summary>
internal abstract record WorkEffect(WorkKey Key);

/// <summary>Raise the fences to the token and run the work. Report its end with <see cref="MemberCore.Ended"/>.</summary>
internal sealed record StartPartition(WorkKey Key, long Token) : WorkEffect(Key);

/// <summary>Cancel the work. It counts as running until its end is reported.</summary>
internal sealed record StopPartition(WorkKey Key, StopReason Reason) : WorkEffect(Key);

/// <summary>
/// Restart work that is <see cref="WorkProgress.Paused"/>. While requests use its token, run it again with that token. Otherwise
/// end it with <see cref="WorkResult.Renewed"/>.
/// </summary>
internal sealed record ResumePartition(WorkKey Key) : WorkEffect(Key);

/// <summary>How far work has come since its <see cref="StartPartition"/>.</summary>
internal enum WorkProgress
{
    Raising,
    Started,

    /// <summary>The user's code has returned or failed, but requests are still served with its token.</summary>
    Paused,

    /// <summary>It has resigned or stalled, and has not ended yet.</summary>
    Ending,
}

internal enum StopReason
{
    /// <summary>Another member is to have the partition.</summary>
    Moved,

    /// <summary>This member leaves, the name is no longer listed, or the token is too low.</summary>
    Unwanted,

    /// <summary>The record names another owner. Only a restore can cause that.</summary>
    Taken,
}

/// <summary>How work has ended.</summary>
internal enum WorkResult
{
    Returned,
    Failed,

    /// <summary>The work has resigned or stalled, so another member should try.</summary>
    Resigned,

    /// <summary>Its pause is over, and it needs a new token.</summary>
    Renewed,
}
