namespace Tenure;

/// <summary>
/// The writes that must commit once, in one transaction: those of a tick, or of a seed's version. Fences and ORMs tell it
/// what that transaction would leave out. It logs a warning about that.
/// </summary>
internal interface IEffect
{
    /// <summary>What the fences and the ORMs keep about this run.</summary>
    Features Features { get; }

    /// <summary>Set by an ORM, and called when the work has returned. It names a context of the run with unsaved changes.</summary>
    Func<string?>? FindUnsaved { get; set; }

    /// <summary>Call it for a write that is not in the effect's transaction.</summary>
    /// <param name="writer">The context or the fence.</param>
    void OnWriteBeside(string writer);
}
