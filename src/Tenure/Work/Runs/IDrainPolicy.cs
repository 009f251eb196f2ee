namespace Tenure;

/// <summary>How long a <see cref="WorkRun"/> waits for cancelled work, and what happens if it does not end.</summary>
internal interface IDrainPolicy
{
    /// <summary>What the health check says while the work is overdue.</summary>
    string OverdueMessage { get; }

    /// <summary>Called once, when the work is cancelled. Returns how long it may take to end. It must not block.</summary>
    TimeSpan BeginDrain();

    /// <summary>Called once, if the run has not been disposed of within that time. It must not block.</summary>
    void OnOverdue();
}
