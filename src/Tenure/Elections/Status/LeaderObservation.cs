using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Turns a backend's reports into the changes of <see cref="ILeaderElection.ObserveAsync"/>. A backend that cannot be reached reports
/// nothing, so its last leader would stand for ever. When this process has reason to doubt that leader, the sequence returns
/// null, and observes the backend anew.
/// </summary>
internal static class LeaderObservation
{
    public static async IAsyncEnumerable<LeaderInfo?> ChangesAsync(
        IElectionBackend backend, LeaderMonitor monitor, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        bool isFirst = true;
        LeaderInfo? last = null;
        while (true)
        {
            using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, monitor.NextDoubt);
            if (isFirst && monitor.IsCutOff)
            {
                yield return null;
                CallerContext.Leave();
                isFirst = false;
            }

            await using IAsyncEnumerator<LeaderInfo?> reports = backend.ObserveAsync(over.Token).GetAsyncEnumerator(over.Token);
            for (bool isDoubted = false; !isDoubted;)
            {
                LeaderInfo? leader;
                try
                {
                    if (!await reports.MoveNextAsync()) yield break;
                    leader = monitor.HasEnded(reports.Current) ? null : reports.Current;
                }
                catch (OperationCanceledException) when (over.IsCancellationRequested)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (isFirst) break;
                    isDoubted = true;
                    leader = monitor.HasEnded(last) || monitor.IsCutOff ? null : last;
                }

                try
                {
                    if (isFirst || leader != last) yield return leader;
                }
                finally
                {
                    CallerContext.Leave(); // The caller has requested the next item, or disposes of the enumerator.
                }

                (isFirst, last) = (false, leader);
            }
        }
    }
}
