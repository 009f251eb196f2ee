using Tenure.Protocols;

namespace Tenure.Simulator.Groups;

/// <summary>One call of a member's work, or one request, until it returns.</summary>
internal sealed class WorkRun(GroupProcess process, Partition partition, Leadership leadership)
{
    /// <summary>The latest deadline that the work has read, by its process's clock. It may rely on it.</summary>
    private MonotonicTime _promised = MonotonicTime.LongAgo;

    public GroupProcess Process => process;

    public Partition Partition => partition;

    public Leadership Leadership => leadership;

    /// <summary>Whether the work has reason to consider itself the owner, even if it was cancelled.</summary>
    public bool IsOwner => !process.IsDead && (leadership.Left > TimeSpan.Zero || process.Elapsed < _promised);

    public bool IsRunning => !process.IsDead && leadership.LossReason is null && leadership.Left > TimeSpan.Zero;

    /// <summary>Whether a request with its token was open when it returned.</summary>
    public bool HasLeftRequest { get; set; }

    /// <summary>Whether no request was admitted shortly after its defect had made it throw.</summary>
    public bool HasEndedRequests { get; set; }

    /// <summary>Whether its partition has had another owner, which is gone.</summary>
    public bool HasOutlivedSuccessor { get; set; }

    /// <summary>Whether the second record has lost data since its cancellation.</summary>
    public bool MayHaveLostHold { get; set; }

    public bool SharesTokenWith(WorkRun other) => other.Process == process
        && other.Partition.Name == partition.Name
        && other.Leadership.Token.Number == leadership.Token.Number;

    /// <summary>Reads the remaining time, as work does before a step that no fence protects.</summary>
    public bool HasTime()
    {
        TimeSpan remaining = leadership.Remaining;
        if (remaining > TimeSpan.Zero) _promised = process.Elapsed + remaining;
        return remaining > TimeSpan.Zero;
    }

    public override string ToString() => $"{partition} on {process.Name} with {leadership.Token.Number}";
}
