namespace Tenure.Analyzers;

/// <summary>What a program assumes about its leadership at some place in its code.</summary>
internal enum LeaderState
{
    /// <summary>The code does not say. It may run in every process.</summary>
    Unknown,

    /// <summary>The program has a leadership in hand.</summary>
    Leads,

    /// <summary>The program has just checked whether it still leads.</summary>
    Checked,

    /// <summary>The program has resigned, or has found out that it does not lead.</summary>
    Over,
}
