using Tenure.Node;
using Tenure.Protocols.Leases;
using Tenure.Raft;
using Tenure.Raft.ClusterLeader;
using Tenure.Store;

namespace Tenure.Embedded;

/// <summary>
/// One campaign for the leadership of the cluster itself. Its lease is the followers' promise to elect nobody else for
/// a time after their last contact with the leader.
/// </summary>
internal sealed class ClusterLeaderSession(
    CampaignId campaign, string election, string candidateId, ClusterLeaderBackend backend, ElectionRuntime runtime) : IElectionSession
{
    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await backend.RunningAsync(cancellationToken);
        Task changed = running.Candidates.Changed;
        if (backend.OutageOf(running) is { } outage) throw outage;
        ThrowIfElectionIsAnother(running.Node);
        // A member that is about to lose its vote must be free to hand the cluster over at any time.
        if (!backend.IsListed || KindSwitch.HasStoreCandidate(election, running.Node.Root))
        {
            running.Candidates.Leave(campaign);
            await runtime.DelayAsync(backend.PollInterval, cancellationToken);
            return null;
        }

        if (!running.Candidates.TryTakeSeat(campaign, election, candidateId) || running.Candidates.TermOf(campaign) is not { } term)
        {
            await changed.WaitAsync(cancellationToken);
            return null;
        }

        TimeSpan lease = await ConfirmAsync(running, term, cancellationToken);
        return lease > TimeSpan.Zero ? lease : null;
    }

    public async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await backend.RunningAsync(cancellationToken);
        ClusterCandidates candidates = running.Candidates;
        if (candidates.TermOf(campaign) is { } open && KindSwitch.LiftFor(open, election, running.Node.Root) is { } lift)
            await ProposeAsync(running, lift, cancellationToken);
        if (candidates.Claim(campaign) is not { } term) return null;

        // Wait until the store names this campaign as the leader, so that observers learn of the leadership at once.
        while (candidates.IsLeading(campaign))
        {
            Task changed = candidates.Changed;
            if (candidates.IsPublished()) return candidates.IsLeading(campaign) ? TokenOf(term, running.Node.Root) : null;
            if (candidates.IsLeading(campaign)) await changed.WaitAsync(cancellationToken);
        }

        return null;
    }

    public async Task LiftTokensAsync(long above, CancellationToken cancellationToken)
    {
        RunningNode running = await backend.RunningAsync(cancellationToken);
        if (running.Candidates.TermOf(campaign) is { } term)
            await ProposeAsync(running, TermOffsets.ToLift(term, above), cancellationToken);
    }

    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await backend.RunningAsync(cancellationToken);
        return running.Candidates.TermOf(campaign) is { } term ? await ConfirmAsync(running, term, cancellationToken) : TimeSpan.Zero;
    }

    public async Task WaitForRemovalAsync(CancellationToken cancellationToken)
    {
        ClusterCandidates candidates = (await backend.RunningAsync(cancellationToken)).Candidates;
        while (true)
        {
            Task changed = candidates.Changed;
            if (!candidates.IsLeading(campaign)) return;
            await changed.WaitAsync(cancellationToken);
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        RunningNode running = await backend.RunningAsync(cancellationToken);
        running.Candidates.Leave(campaign);
        // Such a member does not lead, and deletes its record when it recovers.
        if (running.Outage is not null) return;
        using TimeoutScope timeout = runtime.StartTimeout(backend.WaitTimeout, cancellationToken);
        try
        {
            Task changed = running.Candidates.Changed;
            for (; !running.Candidates.IsSettled(); changed = running.Candidates.Changed) await changed.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new LeaderElectionException(
                $"{backend.Name} has not handed over the leadership within {backend.WaitTimeout.TotalMilliseconds:0} "
                + "ms, and continues to try",
                isTransient: true);
        }
    }

    /// <summary>Returns null if a candidate on the store has come first.</summary>
    private long? TokenOf(Term term, StoreRoot root) =>
        KindSwitch.HasStoreCandidate(election, root) || KindSwitch.LiftFor(term, election, root) is not null
            ? null
            : TermOffsets.TokenOf(term, root);

    private async Task ProposeAsync(RunningNode running, Command command, CancellationToken cancellationToken)
    {
        try
        {
            await running.Node.ProposeAsync(command, cancellationToken);
        }
        catch (NodeException exception)
        {
            throw backend.ToError(exception, running);
        }
    }

    private void ThrowIfElectionIsAnother(ClusterNode node)
    {
        CandidateRecord? other = CandidateRecords.In(node.Root, node).Select(entry => entry.Record)
            .FirstOrDefault(record => record.Election != election);
        if (other is not null)
            throw new LeaderElectionException(
                $"Election '{election}': the leader of the embedded cluster already decides election "
                + $"'{other.Election}', where '{other.Candidate}' is a candidate.",
                isTransient: false);
    }

    /// <summary>
    /// Asks a quorum to confirm that this member leads, and returns the time of the lease. The members that respond
    /// elect nobody else for that time after their last contact with the leader. That contact was after the call began, so the caller
    /// can count from there. Returns zero if this member does not lead in that term.
    /// </summary>
    private async Task<TimeSpan> ConfirmAsync(RunningNode running, Term term, CancellationToken cancellationToken)
    {
        ClusterCandidates candidates = running.Candidates;
        using TimeoutScope timeout = runtime.StartTimeout(candidates.Lease, cancellationToken);
        try
        {
            Term? confirmed = await running.Node.ConfirmLeadershipAsync(timeout.Token);
            return confirmed == term && candidates.TryExtend(campaign) ? candidates.Lease : TimeSpan.Zero;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new LeaderElectionException(
                $"{backend.Name} leads, but no quorum has confirmed it within {candidates.Lease.TotalMilliseconds:0} ms",
                isTransient: true);
        }
        catch (NodeException exception)
        {
            throw backend.ToError(exception, running);
        }
    }
}
