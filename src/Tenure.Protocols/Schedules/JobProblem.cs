namespace Tenure.Protocols.Schedules;

/// <summary>The page knows these names. Of several problems in one record, it shows the first.</summary>
internal enum JobProblem
{
    Unreadable,
    InFuture,
    Overdue,
    Failing,
    Conflict,

    /// <summary>A database has lost commits of the job.</summary>
    EffectsLost,

    /// <summary>The schedule that the replica has read is not valid, so the job keeps its last one.</summary>
    Invalid,

    /// <summary>The read has failed, so the job's condition is unknown.</summary>
    Unreachable,
}
