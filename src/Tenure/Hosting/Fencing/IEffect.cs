namespace Tenure;

/// <summary>
/// The writes that must commit once, in one transaction: those of a tick, or of a data step's version. Fences and ORMs tell it
/// what that transaction would leave out. It reports the problem, and throws if the write or the commit must not go ahead.
/// </summary>
internal interface IEffect
{
    /// <summary>What the fences and the ORMs keep about this run.</summary>
    Features Features { get; }

    /// <summary>Set by an ORM, and called when the work has returned. It names a context of the run with unsaved changes.</summary>
    Func<string?>? FindUnsaved { get; set; }

    /// <summary>Call it before a write that is not in the effect's transaction.</summary>
    /// <param name="writer">The context or the fence.</param>
    /// <param name="isRepeatable">Whether the work has asked for a fenced transaction of its own.</param>
    void OnWriteBeside(string writer, bool isRepeatable);
}
