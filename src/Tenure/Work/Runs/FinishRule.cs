using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// A leader that nobody has replaced may finish: see docs/dev/adr/0103. After a lost lease, its writes go ahead for the drain
/// timeout, as long as the main fence has its token. That only lifts the stop. A fenced write is still checked in its transaction.
/// </summary>
internal static class FinishRule
{
    /// <summary>Outlasts the pause of a usual retry loop, and fits into the five seconds that a takeover has beyond the lease.</summary>
    private static readonly TimeSpan GraceAfterOutage = TimeSpan.FromSeconds(3);

    /// <summary>Returns the fence that decides about the writes of a run whose lease has ended; null if they are stopped anyway.</summary>
    public static IMainFence? FindFence(RunContext run)
    {
        if (run.Caller?.IsAborted == true || run.Services is not { } services) return null;
        // Without a reason, the deadline has only just passed, or the process has just woken from a pause.
        if (run.Leadership.LossReason is LossReason.Resigned or LossReason.HandedOver or LossReason.Stalled) return null;
        try
        {
            if (services.Host.GetService<IHostApplicationLifetime>()?.ApplicationStopping.IsCancellationRequested == true) return null;
            HostedElection? hosted = HostedElection.Find(services.Host, services.Election);
            return run.Leadership.SinceEnd < hosted?.Election.Options.DrainTimeout ? MainOf(hosted.Fences) : null;
        }
        catch (ObjectDisposedException)
        {
            // The run has outlived its host.
            return null;
        }
    }

    /// <summary>
    /// Call it after a victory, before the raise. After an outage, it leaves the former leader time to store what it has done. Then
    /// it starts to look for locks that the raise cannot end.
    /// </summary>
    /// <param name="election">The host's candidate for the registration.</param>
    /// <param name="fences">The fences that are about to be raised.</param>
    /// <param name="leadership">Its loss ends the wait.</param>
    /// <param name="stopping">Ends the wait, without an exception.</param>
    public static async Task PrepareTakeoverAsync(
        LeaderElection election, IEnumerable<IFence> fences, Leadership leadership, CancellationToken stopping)
    {
        if (MainOf(fences) is not { } main) return;
        TimeSpan? left = GraceAfterOutage - election.Context.Family.Outage.SinceEnd(election.Runtime.Time);
        if (left > TimeSpan.Zero)
        {
            election.Context.OncePerFamily(election.Context.Log).FormerLeaderAwaited(election.Name, left.Value);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stopping);
            await election.Runtime.TryDelayAsync(left.Value, either.Token);
        }

        AbandonedLocks.Watch(election, main);
    }

    /// <summary>The application's own database comes first among the fences.</summary>
    private static IMainFence? MainOf(IEnumerable<IFence> fences) => fences.OfType<IMainFence>().FirstOrDefault();
}
