using Tenure.Explain.Code.Tables;

namespace Tenure.Explain.Code.Gaps;

/// <summary>What the code relies on. Messages use these names.</summary>
internal enum HoldKind
{
    Lock,

    /// <summary>Only the keep-alive shows that the process holds something.</summary>
    Lease,

    /// <summary>The library has called this code, because the process leads.</summary>
    Leadership,

    /// <summary>The code has checked whether the process leads, or has read a flag that is set on a loss.</summary>
    Check,
}

/// <summary>Code that assumes that no other process runs it.</summary>
/// <param name="At">Where it takes the lock.</param>
/// <param name="From">Its first lexeme.</param>
/// <param name="Library">The library, or null if only names speak for a lock.</param>
/// <param name="Variables">The lock and its handle.</param>
internal sealed record Hold(int At, int From, HoldKind Kind, Certainty Certainty, LockLibrary? Library, params string[] Variables)
{
    /// <summary>Its last lexeme.</summary>
    public int To { get; set; }
}
