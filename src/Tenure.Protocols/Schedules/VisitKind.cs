namespace Tenure.Protocols.Schedules;

/// <summary>How the <see cref="JobQueue"/> begins a visit.</summary>
internal enum VisitKind
{
    /// <summary>It reads the record. If another replica has the lease, or has left a run open, it may go on as a standby.</summary>
    Read,

    /// <summary>It has a slot, and may campaign.</summary>
    WithSlot,

    /// <summary>It has a place in the <see cref="Lookahead"/>. It may campaign, and needs a slot before its first start.</summary>
    Ahead,
}
