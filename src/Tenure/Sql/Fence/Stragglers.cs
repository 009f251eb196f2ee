using System.Diagnostics;

namespace Tenure;

/// <summary>
/// The sessions of former leaders that can still write although their transactions are over. An idle session is ended
/// at once. A busy one may be reporting that its last transaction was committed, so it first has as long as an open
/// transaction. A former leader that goes on trying has new sessions, which the fence has refused. They do not matter.
/// </summary>
/// <param name="row">The fence's row, which has the token already.</param>
/// <param name="token">The present token.</param>
/// <param name="options">The fence's options.</param>
internal sealed class Stragglers(FenceRow row, FencingToken token, SqlFenceOptions options)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(FenceTable.WaitTimeout);

    private List<long>? _left;
    private long _listed;
    private bool _isGraceOver;

    public FencingToken Token => token;

    /// <summary>Ends the sessions that are due, without waiting. Call it until it returns true: all have ended.</summary>
    /// <exception cref="FenceException">A session has not ended in time.</exception>
    public async Task<bool> TryEndAsync(CancellationToken cancellationToken)
    {
        List<long> present = await row.StragglersAsync(token, cancellationToken);
        if (_left is null) _listed = Stopwatch.GetTimestamp();
        _left = _left is null ? present : [.. _left.Intersect(present)];
        if (_left.Count == 0) return true;

        TimeSpan waited = Stopwatch.GetElapsedTime(_listed);
        if (_isGraceOver && waited > Grace + options.LockTimeout) throw StillEnding();
        _isGraceOver = waited > Grace;
        List<long> due = _left;
        if (!_isGraceOver) due = [.. _left.Intersect(await row.IdleStragglersAsync(token, cancellationToken))];
        _left = [.. _left.Except(due), .. await row.EndAsync(due, token, cancellationToken)];
        return false;
    }

    private FenceException StillEnding() => new(
        FenceProblem.Busy,
        $"The database has not yet terminated a connection of a former leader of {row.Subject}, which may still write. "
        + "The fence has the new token already. Try again.");
}
