namespace Tenure;

/// <summary>Who has begun a fenced transaction that the fence does not commit.</summary>
internal enum TransactionKind
{
    /// <summary>The application, through the fence or a fenced context.</summary>
    Explicit,

    /// <summary>Other code than the fence, which only checks the token in it.</summary>
    Borrowed,

    /// <summary>A fenced context, for one write. The application may assume that it is still in an earlier transaction.</summary>
    Implicit,
}
