using Microsoft.Extensions.Logging;

namespace Tenure.Takeover;

/// <summary>Ends a leadership whose holder has consented and crashed. The waiting campaign then wins as after a release.</summary>
internal sealed class Evictor(LeaderElection election, PeerList peers)
{
    /// <summary>Most campaigns for a tick have ended by then, also those that have evicted with the help of the record.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly ILogger _logger = election.Context.Log;

    /// <summary>If the evicted process leads again, the evidence was false.</summary>
    private volatile Eviction? _last;

    /// <summary>Returns when the published leadership is over, or the token is cancelled.</summary>
    public async Task WatchAsync(BeaconRecord consent, CancellationToken cancellationToken)
    {
        LeaderInfo leader = consent.Leader;
        PeerWatch watch = _runtime.Peers.Acquire(consent.Beacon);
        try
        {
            if (_last is { } last && leader.TokenNumber > last.Token) watch.Refute(last.Evidence);
            for (bool wasReached = false; !cancellationToken.IsCancellationRequested;)
            {
                PeerStatus status = watch.Status;
                switch (status.State)
                {
                    case PeerState.Reached:
                        _logger.BeaconReached(election.Name, leader.CandidateId, leader.TokenNumber, status.Endpoint!);
                        break;
                    case PeerState.Crashed when wasReached || await watch.ConfirmAsync(status, cancellationToken):
                        if (await TryEvictAsync(leader, watch, status, cancellationToken)) return;
                        break;
                    case PeerState.Unreachable:
                        if (!await ReportWhileLeadingAsync(consent, status, cancellationToken)) return;
                        break;
                }

                wasReached = status.State == PeerState.Reached;
                await status.Replaced.WaitAsync(cancellationToken).SuppressThrowing();
            }
        }
        finally
        {
            _runtime.Peers.Release(watch);
        }
    }

    /// <summary>Reads the lease once after each crash of a peer, and evicts on the consent in its <see cref="LeaseIds">id</see>.</summary>
    public async Task WatchLeaseIdAsync(CancellationToken cancellationToken)
    {
        if (election.Backend.Capabilities.ReadLeaseAsync is not { } read) return;
        (PeerWatch Watch, PeerStatus Status)[] known = [];
        while (await _runtime.Peers.Runtime.TryDelayAsync(CheckInterval, cancellationToken))
        {
            // The last take of a process may still be on its way when the evidence arrives.
            (PeerWatch Watch, PeerStatus Status)[] crashed = [.. peers.Watches.Select(watch => (watch, watch.Status))
                .Where(peer => peer.Status.State == PeerState.Crashed && peer.Status.Age > CheckInterval / 2)];
            if (!crashed.Except(known).Any()) continue;
            known = crashed;
            if (await read(cancellationToken) is not { Holder: { } leader, LeaseId: { } id }) continue;
            foreach ((PeerWatch watch, PeerStatus evidence) in crashed.Where(peer => LeaseIds.BelongsTo(id, peer.Watch.Beacon)))
            {
                if (evidence != _last?.Evidence && await watch.ConfirmAsync(evidence, cancellationToken))
                    await TryEvictAsync(leader, watch, evidence, cancellationToken);
            }
        }
    }

    /// <summary>Returns false if the leadership is over, and true if the status has changed.</summary>
    private async Task<bool> ReportWhileLeadingAsync(BeaconRecord consent, PeerStatus status, CancellationToken cancellationToken)
    {
        if (await election.Backend.GetLeaderAsync(cancellationToken) != consent.Leader) return false;
        election.Context.OncePerFamily(_logger).BeaconUnreachable(election.Name, consent.Leader.CandidateId, consent.Beacon);
        peers.Monitor.AddUnreachable(consent);
        try
        {
            do
            {
                await status.Replaced.WaitAsync(election.Options.LeaseDuration, _runtime.Time, cancellationToken).SuppressThrowing();
                cancellationToken.ThrowIfCancellationRequested();
                if (status.Replaced.IsCompleted) return true;
            }
            while (await election.Backend.GetLeaderAsync(cancellationToken) == consent.Leader);
            return false;
        }
        finally
        {
            peers.Monitor.RemoveUnreachable(consent);
        }
    }

    /// <summary>Returns false if the evidence no longer holds after the service has failed.</summary>
    private async Task<bool> TryEvictAsync(LeaderInfo leader, PeerWatch watch, PeerStatus evidence, CancellationToken cancellationToken)
    {
        Backoff backoff = new(_runtime);
        while (true)
        {
            try
            {
                // The victory that follows ends the watch, possibly before the response arrives. The log needs the response.
                if (!await election.Backend.TryEvictAsync(leader, election.Disposed)) return true;
                _last = new Eviction(leader.TokenNumber, evidence);
                _logger.LeaderEvicted(election.Name, leader.CandidateId, leader.TokenNumber, evidence.Endpoint!);
                return true;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                _logger.FastTakeoverRetries(election.Name, exception.Message);
                await backoff.PauseAsync(cancellationToken);
                if (!await watch.ConfirmAsync(evidence, cancellationToken)) return false;
            }
        }
    }

    private sealed record Eviction(long Token, PeerStatus Evidence);
}
