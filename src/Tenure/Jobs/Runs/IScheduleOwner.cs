using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What campaigns for a job, and follows its <see cref="ScheduleRunner"/>. No method may block.</summary>
internal interface IScheduleOwner
{
    /// <summary>Makes the runner return before its next start. Unlike a stop, it never limits a run.</summary>
    CancellationToken Yielding => CancellationToken.None;

    /// <inheritdoc cref="JobScheduler.IsJobNew"/>
    bool IsJobNew => false;

    /// <summary>Precedes the first step. If it returns false, the runner ends without a write.</summary>
    Task<bool> MayBeginAsync(CancellationToken stop) => Task.FromResult(true);

    /// <summary>Gets each state that the leader has read or written, before its next step.</summary>
    void OnObserved(ScheduleState? state, Leadership leadership);

    /// <summary>Precedes the start of a tick. Returns what to write instead, such as the pause of a whole tenant job, or null.</summary>
    Task<ScheduleState?> HoldBackAsync(ScheduleState state, long tick, CancellationToken cancellationToken) =>
        Task.FromResult<ScheduleState?>(null);

    /// <summary>The record has got another schedule during a run, or a report of one.</summary>
    void OnConflict()
    {
    }

    /// <summary>Follows the disposal of a run, before its result is stored.</summary>
    void OnWorkEnded()
    {
    }

    /// <summary>A leadership has ended against its will, as it does in a restore.</summary>
    void OnLeaseLost()
    {
    }
}
