using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>
/// An action that must wait for two things. A quorum must confirm the leader after the request, and this member must
/// have applied everything that was committed by then.
/// </summary>
internal abstract class Confirmation
{
    /// <summary>Whether nobody waits for the result any more.</summary>
    public virtual bool IsOver(MonotonicTime now) => false;

    public abstract void Confirmed(MonotonicTime now);

    /// <summary>
    /// Called if the quorum has confirmed the leader, but committed entries are not applied yet. Returns true if the action
    /// does not depend on them, and is done.
    /// </summary>
    public virtual bool TryFinishEarly(MonotonicTime now) => false;

    /// <summary>Called if there was no confirmation in time, or if the node stops.</summary>
    public abstract void Failed(NodeFailure failure);
}
