namespace Tenure.Jobs;

/// <summary>
/// Finds out which of the jobs that wait for a slot here were begun by another replica, so that this one stands by for them. If the
/// other fails, its locks may be what keeps all slots busy. One query of each fence shows these jobs, however many wait.
/// </summary>
/// <remarks>
/// No fence shows the lease of a job that the other had just finished, or not yet begun. Where readers time a lease, the wait for it
/// would begin only after the takeovers have freed a slot. So there, the waiting jobs are also read while no run ends.
/// </remarks>
internal sealed class BacklogWatch(JobDispatcher dispatcher)
{
    /// <summary>How late a job has to be. Where readers time a lease, a standby must begin within five seconds of its renewal.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private LeaderElection Set => dispatcher.Set;

    /// <param name="stopping">Ends the watch with an exception.</param>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Set.Runtime.DelayAsync(Interval, stopping);
            long since = dispatcher.Now - (long)Interval.TotalMilliseconds;
            if (!dispatcher.HasBacklog(since)) continue;
            IMultiElectionFence[] fences = [.. dispatcher.Site.Fences.OfType<IMultiElectionFence>()];
            if (fences is not [] && Set.Backend.Capabilities.ReadersTimeLeases) dispatcher.ReadWaitingIfStalled(since);
            foreach (IMultiElectionFence fence in fences) await ReadAsync(fence, stopping);
            await Set.Runtime.DelayAsync(Interval, stopping);
        }
    }

    private async Task ReadAsync(IMultiElectionFence fence, CancellationToken stopping)
    {
        try
        {
            dispatcher.OnRaised(await Set.Runtime.WithTimeoutAsync(Set.Options.LeaseDuration, ListAsync, stopping));
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            string problem = $"the fence cannot be read, so a takeover may wait for a free slot: {Reason.ForHealth(exception)}";
            Set.Health.Problems.Raise(new(ElectionProblem.WorkFailing, problem), Set.Options.LeaseDuration + (3 * Interval));
        }

        async Task<List<FencingToken>> ListAsync(CancellationToken limited)
        {
            // The fence may block before its first await.
            await Set.Runtime.SwitchToThreadPool();
            return await fence.PeekTokensAsync(limited);
        }
    }
}
