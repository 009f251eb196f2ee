using Tenure.Protocols;

namespace Tenure.Node.Loop;

/// <summary>
/// Frees what compactions have made invisible: always in memory, and for clients who request it also on the disk, by a
/// snapshot that replaces the log before it. It works in small steps, so that the member goes on with everything else.
/// </summary>
internal sealed class DefragmentHandler(SnapshotHandler snapshots)
{
    /// <summary>The versions that one batch visits, which takes about a millisecond.</summary>
    public const int StepsInBatch = 512;

    private readonly List<ClientDefragment> _open = [];

    /// <summary>When the next step is due. There is no reason to wait for it, so this is the time of the last one.</summary>
    public MonotonicTime NextDeadline { get; private set; } = MonotonicTime.Never;

    public void Add(ClientDefragment request) => _open.Add(request);

    public void Advance(AppliedState applied, MonotonicTime now)
    {
        // The end of a long entry causes the next batch.
        NextDeadline = MonotonicTime.Never;
        if (applied.LongEntry is not null) return;
        if (applied.Sweep(StepsInBatch))
        {
            NextDeadline = now;
            return;
        }

        foreach (ClientDefragment request in _open)
        {
            if (request.IsInMemoryOnly) request.Succeed(true);
            else snapshots.Enqueue(request);
        }

        _open.Clear();
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientDefragment request in _open) request.Fail(failure);
        _open.Clear();
    }
}
