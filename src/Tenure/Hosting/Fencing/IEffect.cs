namespace Tenure;

/// <summary>
/// The writes that must commit once, in one transaction: those of a tick, or of a data step's version. A fence or an ORM asks
/// it whether a write or a commit may go ahead. It reports the problem, and throws if the answer is no.
/// </summary>
internal interface IEffect
{
    /// <summary>What the fences and the ORMs keep about this run.</summary>
    Features Features { get; }

    /// <summary>Call it before a write that is not in the effect's transaction.</summary>
    /// <param name="writer">The context or the fence.</param>
    /// <param name="isRepeatable">Whether the work has asked for a fenced transaction of its own.</param>
    void OnWriteBeside(string writer, bool isRepeatable);

    /// <summary>Call it before a commit of the effect that would leave out changes of this context.</summary>
    void OnUnsavedChanges(string context);
}
