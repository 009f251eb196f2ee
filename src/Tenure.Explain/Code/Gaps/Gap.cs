namespace Tenure.Explain.Code.Gaps;

/// <summary>Why a write of a former leader may go through.</summary>
internal enum Gap
{
    /// <summary>The lease can end before the write, which carries no token.</summary>
    LeaseMayEnd,

    /// <summary>A token is at hand, and the write goes without it.</summary>
    TokenNotSent,

    /// <summary>The token is sent, and nothing compares it.</summary>
    TokenNotCompared,

    /// <summary>The code checks who leads, or waits to be notified, and then writes.</summary>
    CheckTrusted,
}
