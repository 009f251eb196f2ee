using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Tenure.Records;

namespace Tenure.Takeover;

/// <summary>
/// Runs beside the campaigns of a candidate with <see cref="LeaderElectionOptions.FastTakeover"/>. As a leader, it
/// publishes the beacon of this process. As a standby, it watches the leader's beacon, and evicts a leader whose process
/// has ended. The campaign then wins as after a release. No failure here ends a campaign.
/// </summary>
internal sealed class FastTakeover(LeaderElection election, CancellationToken disposed)
{
    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly ILogger _logger = election.Context.Log;

    /// <summary>A lasting cause would otherwise be logged for each campaign.</summary>
    private volatile string? _lastProblem;

    private ILogger SetupLog => election.Context.OncePerFamily(_logger);

    /// <param name="campaign">Waits for the leadership.</param>
    /// <param name="cancellationToken">Ends the campaign.</param>
    public async ValueTask<Leadership> CampaignAsync(
        Func<CancellationToken, ValueTask<Leadership>> campaign, CancellationToken cancellationToken)
    {
        BeaconAddress? beacon = Listen();
        CancellationTokenSource over = new();
        Start(FollowAsync, over.Token);
        try
        {
            Leadership leadership = await campaign(cancellationToken);
            if (beacon is not null) Start(alive => PublishAsync(leadership, beacon, alive), leadership.Lost);
            return leadership;
        }
        finally
        {
            _ = _runtime.CancelWorkAsync(over);
        }
    }

    private BeaconAddress? Listen()
    {
        try
        {
            return _runtime.Beacons.Listen(election.Options.FastTakeoverEndpoint);
        }
        catch (Exception exception) when (exception is SocketException or NetworkInformationException)
        {
            Report($"cannot listen on {election.Options.FastTakeoverEndpoint?.ToString() ?? "a free port"}: {exception.Message}");
            return null;
        }
    }

    private void Start(Func<CancellationToken, Task> work, CancellationToken over) => _ = _runtime.Run(() => GuardAsync(work, over));

    /// <summary>Retries the work after transient errors, which the campaign reports itself.</summary>
    private async Task GuardAsync(Func<CancellationToken, Task> work, CancellationToken over)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over, disposed);
        RetryPolicy policy = new()
        {
            MaxPause = election.Options.RetryDelay,
            OnRetry = exception => _logger.FastTakeoverRetries(election.Name, exception.Message),
        };
        try
        {
            await _runtime.RetryAsync(work, policy, either.Token);
        }
        catch (Exception exception)
        {
            if (!either.IsCancellationRequested && !disposed.IsCancellationRequested) Report(exception.Message);
        }
    }

    private Task PublishAsync(Leadership leadership, BeaconAddress beacon, CancellationToken cancellationToken)
    {
        BeaconRecord own = new(new LeaderInfo(leadership.Token.Holder, leadership.Token.Number), beacon);
        // A leader that was paused before the read must not replace its successor's beacon.
        return new BeaconDocument(election).UpdateAsync(_ => leadership.Remaining > TimeSpan.Zero ? own : null, cancellationToken);
    }

    /// <summary>Watches the beacon that the record names, until the record names another one.</summary>
    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        BeaconDocument document = new(election);
        string? version = RecordVersion.Unknown;
        CancellationTokenSource replaced = new();
        try
        {
            while (true)
            {
                Versioned<BeaconRecord?> found = await document.ReadNextAsync(version, responded: null, cancellationToken);
                version = found.Version;
                // A store that has lost the record says nothing about the leader.
                if (found.State is null) continue;
                _ = _runtime.CancelWorkAsync(replaced);
                replaced = new();
                Start(alive => WatchAsync(found.State, alive), replaced.Token);
            }
        }
        finally
        {
            _ = _runtime.CancelWorkAsync(replaced);
        }
    }

    /// <summary>Returns when the published leadership is over.</summary>
    private async Task WatchAsync(BeaconRecord published, CancellationToken cancellationToken)
    {
        LeaderInfo leader = published.Leader;
        bool isReached = false;
        int failures = 0;
        CrashDetector detector = new(published.Beacon, _runtime)
        {
            Reached = endpoint =>
            {
                if (!isReached) _logger.BeaconReached(election.Name, leader.CandidateId, leader.TokenNumber, endpoint);
                isReached = true;
                failures = 0;
            },
        };
        for (Backoff backoff = new(election.Options.LeaseDuration, _runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            IPEndPoint? endpoint = await detector.WatchAsync(cancellationToken);
            if (endpoint is not null && await TryEvictAsync(leader, detector, endpoint, cancellationToken)) return;
            if (await election.Backend.GetLeaderAsync(cancellationToken) != leader) return;
            isReached = false;
            if (++failures == 2) SetupLog.BeaconUnreachable(election.Name, leader.CandidateId, published.Beacon);
        }
    }

    /// <summary>Returns false if the evidence no longer holds after the service has failed.</summary>
    private async Task<bool> TryEvictAsync(
        LeaderInfo leader, CrashDetector detector, IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        Backoff backoff = new(_runtime);
        while (true)
        {
            try
            {
                // The victory that follows ends the watch, possibly before the response arrives. The log needs the response.
                if (await election.Backend.TryEvictAsync(leader, disposed))
                    _logger.LeaderEvicted(election.Name, leader.CandidateId, leader.TokenNumber, endpoint);
                return true;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                _logger.FastTakeoverRetries(election.Name, exception.Message);
                await backoff.PauseAsync(cancellationToken);
                if (!await detector.IsStillRefusedAsync(endpoint, cancellationToken)) return false;
            }
        }
    }

    private void Report(string problem)
    {
        if (_lastProblem != problem) SetupLog.FastTakeoverFailed(election.Name, OneLine.Of(problem));
        _lastProblem = problem;
    }
}
