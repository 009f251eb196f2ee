namespace Tenure;

/// <summary>
/// The rule of a host's startup: a backend that refuses the first requests stops the host, and an outage or a later refusal does
/// not. A leader's first request is its campaign. This class applies the rule to requests that a workload may need much later.
/// </summary>
internal static class AccessCheck
{
    /// <summary>Runs the workload beside its first requests, so that an outage of what only they need delays no work.</summary>
    /// <param name="election">The candidate with the workload's name.</param>
    /// <param name="request">Sends the first requests. It is repeated until it succeeds, and this class reports no outage.</param>
    /// <param name="run">Runs the workload until its token is cancelled.</param>
    /// <param name="stopping">Ends both.</param>
    /// <exception cref="LeaderElectionException">The backend has refused the requests, and the workload has ended.</exception>
    public static async Task RunBesideAsync(
        LeaderElection election, Func<CancellationToken, Task> request, Func<CancellationToken, Task> run, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        CancellationToken ended = over.Token;
        Task running = run(ended);
        Task check = election.Runtime.Run(() => RequestAsync(election, request, ended));
        await Task.WhenAny(running, check);

        // Any other exception of the check says nothing about the access, and the workload meets it too if it matters.
        LeaderElectionException? refusal = check.Exception?.InnerException as LeaderElectionException;
        if (refusal is null) await running.SuppressThrowing();
        await election.Runtime.CancelAsync(over).SuppressThrowing();
        await running.SuppressThrowing();

        // A campaign that was refused too has logged that.
        bool isRefused = refusal is not null && !stopping.IsCancellationRequested && !running.IsFaulted;
        if (isRefused) election.Logger.CampaignGivenUp(election.Name, refusal!.Message);
        await (isRefused ? check : running);
    }

    /// <summary>Returns false if the backend refuses the read.</summary>
    public static async Task<bool> CanReadAsync(IVersionedObject record, CancellationToken cancellationToken)
    {
        try
        {
            await record.ReadAsync(cancellationToken);
            return true;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            return exception.IsDamage;
        }
    }

    private static async Task RequestAsync(LeaderElection election, Func<CancellationToken, Task> request, CancellationToken ended)
    {
        Backoff backoff = new(election.Options.RetryDelay, election.Runtime);
        for (bool isFirst = true; ; isFirst = !election.Health.HasReachedService)
        {
            try
            {
                await request(ended);
                return;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient || !isFirst)
            {
                if (!exception.IsTransient) ReportLateRefusal(election, exception);
                await backoff.PauseAsync(ended);
            }
        }
    }

    /// <summary>
    /// Logs a refused request, and reports it in the health check without stopping the host. Other requests have succeeded since the
    /// outage, so the login may have been changed under a working host.
    /// </summary>
    private static void ReportLateRefusal(LeaderElection election, LeaderElectionException refusal)
    {
        election.Context.Failures.For(refusal).CampaignFailed(election.Name, refusal.Message);
        ElectionProblem problem = new(ElectionProblem.WorkFailing, $"the backend refuses a request that the work needs: {refusal.Message}");
        election.Health.Problems.Raise(problem, 2 * election.Options.RetryDelay);
    }
}
