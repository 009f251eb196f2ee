using Tenure.Node.Disk;

namespace Tenure.Node;

/// <summary>
/// Decides when a member that has stopped starts again, for <c>tenure serve</c> and for embedded members. The member must
/// then read its data again, because nobody knows which part of its last write is on the disk.
/// </summary>
internal sealed class NodeSupervisor(string dataDirectory, TimeProvider time)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private TimeSpan _pause = MinPause;
    private long _started = time.GetTimestamp();

    /// <summary>Whether the member can start again after this failure, without an operator's repair of its data.</summary>
    public static bool IsTemporary(Exception? failure) => failure is Snapshots.SnapshotTooLargeException || FullDisk.IsReasonOf(failure);

    /// <summary>Returns why the member starts again now; null if it does not.</summary>
    /// <param name="failure">Why the node has stopped, or could not start.</param>
    public async Task<string?> WaitForRestartAsync(Exception? failure, CancellationToken cancellationToken)
    {
        if (!IsTemporary(failure) || cancellationToken.IsCancellationRequested) return null;
        if (!FullDisk.IsReasonOf(failure)) return "it has received a snapshot that replaces its store";

        if (time.GetElapsedTime(_started) > MaxPause) _pause = MinPause;
        for (TimeSpan pause = _pause; ; pause = MinPause)
        {
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested) return null;
            if (FullDisk.IsOver(dataDirectory)) break;
        }

        // A member that needs more space than there is must not start again and again, and disturb the others.
        _pause = 2 * _pause < MaxPause ? 2 * _pause : MaxPause;
        _started = time.GetTimestamp();
        return "there is space on the disk";
    }
}
