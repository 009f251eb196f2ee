using Microsoft.Extensions.Logging;

namespace Tenure.Takeover;

/// <summary>Ends a leadership whose holder has consented and crashed. The waiting campaign then wins as after a release.</summary>
internal sealed class Evictor(LeaderElection election, TakeoverMonitor monitor)
{
    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly ILogger _logger = election.Context.Log;

    /// <summary>The evidence of the last eviction. If its process leads again, it was false.</summary>
    private volatile PeerStatus? _used;

    /// <summary>Returns when the published leadership is over, or the token is cancelled.</summary>
    public async Task WatchAsync(BeaconRecord consent, CancellationToken cancellationToken)
    {
        LeaderInfo leader = consent.Leader;
        PeerWatch watch = _runtime.Peers.Acquire(consent.Beacon);
        try
        {
            if (_used is { } used) watch.Refute(used);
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

    /// <summary>Returns false if the leadership is over, and true if the status has changed.</summary>
    private async Task<bool> ReportWhileLeadingAsync(BeaconRecord consent, PeerStatus status, CancellationToken cancellationToken)
    {
        if (await election.Backend.GetLeaderAsync(cancellationToken) != consent.Leader) return false;
        election.Context.OncePerFamily(_logger).BeaconUnreachable(election.Name, consent.Leader.CandidateId, consent.Beacon);
        monitor.AddUnreachable(consent);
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
            monitor.RemoveUnreachable(consent);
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
                _used = evidence;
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
}
