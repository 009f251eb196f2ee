using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>A client's linearizable read. Its response is the root at the time of the confirmation.</summary>
internal sealed class ReadConfirmation(ClientRead read, AppliedState applied) : Confirmation
{
    public override bool IsOver(MonotonicTime now) => read.Deadline <= now || read.IsCompleted;

    public override void Confirmed(MonotonicTime now) => read.Succeed(applied.Root);

    public override void Failed(NodeFailure failure) => read.Fail(failure);
}
