using System.Collections.Concurrent;

namespace Tenure;

/// <summary>A campaign that never waits for another candidate. It ends as soon as another candidate leads.</summary>
/// <param name="election">The candidate.</param>
/// <param name="retryFor">How long transient errors are retried.</param>
internal sealed class UnopposedCampaign(LeaderElection election, TimeSpan retryFor)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The leaderships that such campaigns have won in this process. Its candidates have the same name by default, so the
    /// name cannot distinguish a rival in this process from this candidate.
    /// </summary>
    private static readonly ConcurrentDictionary<(string Election, LeaderInfo Leader), bool> Won = [];

    private TimeProvider Time => election.Runtime.Time;

    /// <summary>Returns the candidate that leads; null if nobody does, or only a reserve, which is asked to hand over.</summary>
    /// <exception cref="LeaderElectionException">The service does not respond, so the leader is unknown.</exception>
    public async Task<LeaderInfo?> FindLeaderAsync(CancellationToken cancellationToken)
    {
        LeaderInfo? leader = await RetryAsync(election.GetLivingLeaderAsync, cancellationToken);
        return leader is null || await IsReserveAsync(leader, cancellationToken) ? null : leader;
    }

    /// <summary>
    /// Campaigns until this candidate or a rival leads, and returns the one or the other. A campaign that does not win
    /// leaves nothing at the service.
    /// </summary>
    /// <exception cref="LeaderElectionException">The service does not respond any more, or elects nobody.</exception>
    public async Task<(Leadership? Leadership, LeaderInfo? Rival)> RunAsync(CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        election.Reserves.StopOwnReserve();
        Task<LeaderInfo> rival = FindRivalAsync(over.Token);
        Task<Leadership> campaign = election.CampaignWithoutRequestAsync(over.Token).AsTask();
        await Task.WhenAny(campaign, rival);
        // This ends the task that still runs. If this candidate won at the same moment, the victory counts.
        await election.Runtime.CancelWorkAsync(over);
        try
        {
            Leadership leadership = await campaign;
            (string, LeaderInfo) key = (election.Name, new LeaderInfo(leadership.Token.Holder, leadership.Token.Number));
            Won[key] = true;
            if (election.MayHaveReserves) election.Reserves.StartClosing();
            leadership.Lost.UnsafeRegister(_ => Won.TryRemove(key, out bool _), null);
            return (leadership, null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, await rival);
        }
    }

    /// <summary>
    /// Returns the other candidate as soon as one leads. A leader with this candidate's name is first taken for this
    /// candidate, whose campaign is about to report the victory. That report takes no longer than a lease lasts, so
    /// after this time the leader must be another candidate with the same name.
    /// </summary>
    private async Task<LeaderInfo> FindRivalAsync(CancellationToken over)
    {
        long began = Time.GetTimestamp(), vacant = began;
        ElectionProblem? earlier = election.Health.ServiceError;
        while (true)
        {
            await election.Runtime.DelayAsync(PollInterval, over);
            if (await RetryAsync(each => election.GetLeaderAsync(each).AsTask(), over) is { } leader)
            {
                bool isRival = leader.CandidateId != election.Options.CandidateId || Won.ContainsKey((election.Name, leader));
                TimeSpan led = Time.GetElapsedTime(vacant);
                if (!isRival && led <= election.Options.LeaseDuration) continue;

                // A reserve drains its requests first. One that has crashed, or a client that ignores the record, hands nothing over.
                bool mayHandOver = led < election.Options.DrainTimeout + election.MaxTakeover;
                if (mayHandOver && await IsReserveAsync(leader, over)) continue;
                over.ThrowIfCancellationRequested();
                if (!mayHandOver) election.Reserves.StartClosing();
                return leader;
            }

            // A service can serve reads and refuse writes, as a read-only replica does. The campaign would retry for ever.
            vacant = Time.GetTimestamp();
            ElectionProblem? error = election.Health.ServiceError;
            bool hasFailedSince = error is not null && !ReferenceEquals(error, earlier);
            if (hasFailedSince && Time.GetElapsedTime(began) >= retryFor)
                throw new LeaderElectionException(error!.Message, isTransient: true);
        }
    }

    /// <summary>Asks the reserves to hand over, and returns whether this leader may be one of them.</summary>
    private async Task<bool> IsReserveAsync(LeaderInfo leader, CancellationToken cancellationToken)
    {
        if (!election.MayHaveReserves) return false;
        election.Reserves.StopOwnReserve();
        return await election.Reserves.RequestHandoverAsync(cancellationToken) || election.Reserves.LastToken?.Number == leader.TokenNumber;
    }

    private async Task<LeaderInfo?> RetryAsync(Func<CancellationToken, Task<LeaderInfo?>> read, CancellationToken cancellationToken)
    {
        long began = Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await read(cancellationToken);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient && Time.GetElapsedTime(began) < retryFor)
            {
                await election.Runtime.DelayAsync(PollInterval, cancellationToken);
            }
        }
    }
}
