namespace Tenure;

/// <summary>Why a fenced operation failed.</summary>
public enum FenceProblem
{
    /// <summary>The fence has seen a higher token, so the leadership of this token is over.</summary>
    StaleToken = 1,

    /// <summary>The fence has already accepted this number from another holder.</summary>
    HeldByAnother,

    /// <summary>The token belongs to another election than the fence.</summary>
    WrongScope,

    /// <summary>The directory, table or object has no fence yet for this election.</summary>
    NotProvisioned,

    /// <summary>The fence's record cannot be read. A damaged record is never treated as an empty one.</summary>
    Damaged,

    /// <summary>
    /// The fence was in use for too long: another process held the lock of the directory or of the database's row, or
    /// kept changing the object.
    /// </summary>
    Busy,

    /// <summary>The directory may be on a file system that other machines use too, so no fence was created.</summary>
    SharedDisk,

    /// <summary>
    /// The lease of this leadership has ended, and nobody has followed yet. Only a fence that knows the lease can detect this.
    /// </summary>
    LeaseEnded,

    /// <summary>
    /// A fenced transaction ended before its work did: the database aborted it, or its connection was lost.
    /// </summary>
    TransactionAborted,

    /// <summary>
    /// A database had lost the token, as after a restore, so a statement with the fence's condition changed nothing. The
    /// fence has the token again, and the statement can be repeated.
    /// </summary>
    Restored,

    /// <summary>
    /// A job has committed a tick that is in the future by the database's clock, so all ticks until then would be skipped.
    /// </summary>
    FutureTick,

    /// <summary>The entries of a log that a reader needs next were deleted.</summary>
    Trimmed,

    /// <summary>The database user may not create or raise the fence of a partition or a job.</summary>
    Denied,

    /// <summary>A past tick was run again, but the database cannot determine whether it has had its effect.</summary>
    UnknownTick,
}

/// <summary>A fenced operation failed.</summary>
public class FenceException : IOException
{
    /// <summary>Reports that a fence could not check a token. Throw it only if the operation has changed nothing.</summary>
    /// <param name="problem">Why the operation failed.</param>
    /// <param name="message">What failed, and how to fix it.</param>
    /// <param name="innerException">The error of the fence's store, if there is one.</param>
    public FenceException(FenceProblem problem, string message, Exception? innerException = null)
        : base(message, innerException)
    {
        Problem = problem;
    }

    /// <summary>Why the operation failed.</summary>
    public FenceProblem Problem { get; }
}

/// <summary>
/// The fence refused a token. Do not retry with the same token: its leadership is over, or it belongs to another
/// election.
/// </summary>
/// <remarks>
/// This is an exception and not a return value, so that nobody can overlook a refused write. It derives from
/// <see cref="IOException"/>, so exclude it from code that retries I/O errors.
/// </remarks>
public sealed class FenceRefusedException : FenceException
{
    /// <summary>Reports a refused token. <see cref="FenceStatus.ThrowIfRefused"/> also finds the reason, and logs it.</summary>
    /// <param name="problem">Why the fence refused the token.</param>
    /// <param name="presented">The token that was refused.</param>
    /// <param name="status">The fence's state when it refused the token.</param>
    public FenceRefusedException(FenceProblem problem, FencingToken presented, FenceStatus status)
        : this(
            problem,
            presented,
            status,
            Describe(
                problem,
                presented ?? throw new ArgumentNullException(nameof(presented)),
                status ?? throw new ArgumentNullException(nameof(status))))
    {
    }

    /// <inheritdoc cref="FenceRefusedException(FenceProblem, FencingToken, FenceStatus)"/>
    /// <param name="message">What was refused, and how to fix it.</param>
    public FenceRefusedException(FenceProblem problem, FencingToken presented, FenceStatus status, string message)
        : base(problem, message)
    {
        Presented = presented;
        Status = status;
    }

    /// <summary>Logs the refusal, and returns the exception to throw.</summary>
    /// <param name="fence">The kind of the fence, for the log.</param>
    /// <param name="message">Replaces the usual description of the problem.</param>
    internal static FenceRefusedException By(
        string fence, FenceProblem problem, FencingToken presented, FenceStatus status, string? message = null)
    {
        presented.Writes?.Refused(fence, presented, problem, status);
        return new(problem, presented, status, message ?? Describe(problem, presented, status))
        {
            IsInJournal = presented.Writes is not null,
        };
    }

    /// <summary>False for the refusal of a remote fence or an application's own, and for a token that was parsed.</summary>
    internal bool IsInJournal { get; private init; }

    /// <summary>The token that was refused.</summary>
    public FencingToken Presented { get; }

    /// <summary>The fence's state when it refused the token.</summary>
    public FenceStatus Status { get; }

    /// <summary>The highest token that the fence has accepted, or null if it has not accepted any.</summary>
    public FencingToken? Highest => Status.Highest;

    /// <summary>
    /// Returns the refusal that caused the exception, or null. ORMs and HTTP clients wrap the exceptions of their
    /// handlers.
    /// </summary>
    internal static FenceRefusedException? FindIn(Exception? exception) =>
        exception is null ? null : exception as FenceRefusedException ?? FindIn(exception.InnerException);

    private static string Describe(FenceProblem problem, FencingToken presented, FenceStatus status) => problem switch
    {
        FenceProblem.WrongScope =>
            $"The fence is for the election '{status.Scope}' and refuses the token {presented}.",
        FenceProblem.HeldByAnother when status.Highest is null =>
            $"The fence refuses the token {presented}: another candidate already uses this number.",
        FenceProblem.HeldByAnother =>
            $"The fence refuses the token {presented}: '{status.Highest.Holder}' already uses this number.",
        FenceProblem.LeaseEnded =>
            $"The fence refuses the token {presented}: its own lease had expired.",
        _ when status.Highest is null => $"The fence refuses the token {presented}: it is no longer valid.",
        _ => $"The fence refuses the token {presented}: it was replaced by the token {status.Highest}.",
    };
}
