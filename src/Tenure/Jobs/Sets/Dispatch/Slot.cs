using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

internal enum SlotState
{
    /// <summary>The visit only reads, stands by, or has had its turn.</summary>
    None,

    /// <summary>It has a place in the <see cref="Lookahead"/>, and needs a slot before its first start.</summary>
    Ahead,

    Held,
}

/// <summary>What one <see cref="JobVisit"/> has of its replica's capacity.</summary>
internal sealed class Slot(JobDispatcher dispatcher, VisitKind kind)
{
    public SlotState State { get; private set; } = kind switch
    {
        VisitKind.WithSlot => SlotState.Held,
        VisitKind.Ahead => SlotState.Ahead,
        _ => SlotState.None,
    };

    /// <summary>Whether it counts among the replica's <see cref="CrashRetries"/>.</summary>
    public bool IsForCrashRetry { get; private set; }

    /// <summary>Whether a run has started in it.</summary>
    public bool HasServedRun { get; set; }

    /// <summary>For a standby that has won.</summary>
    public bool TryTake()
    {
        if (dispatcher.TryTakeSlot()) State = SlotState.Held;
        return State == SlotState.Held;
    }

    /// <inheritdoc cref="JobDispatcher.WaitForSlotAsync"/>
    public async Task<bool> WaitAsync(CancellationToken cancellationToken)
    {
        State = await dispatcher.WaitForSlotAsync(cancellationToken) ? SlotState.Held : SlotState.None;
        dispatcher.LeaveLookahead();
        return State == SlotState.Held;
    }

    /// <summary>Returns false if the next start is a retry after a crash, and must wait for others of that kind.</summary>
    public bool TryBegin(CrashRetry retry)
    {
        if (IsForCrashRetry || retry == CrashRetry.None) return true;
        return IsForCrashRetry = dispatcher.TryBeginRetry(retry);
    }

    public void Release()
    {
        if (IsForCrashRetry) dispatcher.EndRetry();
        if (State == SlotState.Held) dispatcher.ReleaseSlot(HasServedRun);
        if (State == SlotState.Ahead) dispatcher.LeaveLookahead();
        IsForCrashRetry = false;
        State = SlotState.None;
    }
}
