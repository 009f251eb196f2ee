namespace Tenure.Protocols.Schedules;

/// <summary>How the <see cref="JobQueue"/> begins a visit.</summary>
internal enum VisitKind
{
    /// <summary>It only reads the record.</summary>
    Read,

    /// <summary>It has a slot, and may campaign.</summary>
    WithSlot,

    /// <summary>It has a place in the <see cref="Lookahead"/>. It may campaign, and needs a slot before its first start.</summary>
    Ahead,
}
