namespace Tenure;

/// <summary>
/// Runs all works of a leader together during one leadership. A work that fails ends the others, and the host resigns, so
/// that another replica gets its turn.
/// </summary>
internal sealed class LeadershipRun(
    HostedElection hosted, Leadership leadership, IReadOnlyList<LeaderWork> works, CancellationToken stopping)
{
    private readonly LeaderElection _election = hosted.Election;
    private readonly LeaderPolicy _policy =
        new(hosted.Election, leadership, hosted.Logger, stopping) { Drains = works.Any(work => work.Drains) };

    private readonly ReturnedServices _returned =
        new(hosted.Election, leadership, works.Count(work => !work.OnlyServesRequests), hosted.Registration.StopsHostOnLoss);

    private long TokenNumber => leadership.Token.Number;

    /// <summary>Returns when the leadership must end, and all works have ended. It never throws.</summary>
    public async Task RunAsync()
    {
        // A log provider may read it to enrich the lines about the outcome.
        RunFlow.Begin(new RunContext(leadership), isExempt: true);
        await FinishRule.PrepareTakeoverAsync(_election, hosted.Fences, leadership, stopping);
        using ReturnedServices returned = _returned;
        using WorkRun run = new(_election, leadership, _policy, finishTime: null, stopping);
        _policy.Report(await run.RaiseAndExecuteAsync(hosted, (root, lost) => LeadAsync(run, root, lost)));

        // Tasks that a work has left running must be cancelled before the lease is released.
        await run.CancelAsync();
    }

    private async Task LeadAsync(WorkRun whole, WorkScope root, CancellationToken lost)
    {
        WorkOutcome[] outcomes = await RunAllAsync(whole, root);
        if (outcomes.All(outcome => outcome is WorkOutcome.Returned) && !whole.IsCancelled)
        {
            _policy.Log(log => log.WorkEnded(_election.Name, TokenNumber));
            _election.Health.Problems.Clear(ElectionProblem.WorkFailing);
        }

        // After a resignation, the works would run again at once, here or on another replica.
        await Task.Delay(Timeout.Infinite, lost).SuppressThrowing();
    }

    private Task<WorkOutcome[]> RunAllAsync(WorkRun whole, WorkScope root)
    {
        WorkRun[] parts = whole.Split(works.Count, new ReturnedWork(_election.Context, TokenNumber));
        return Task.WhenAll(works.Select((work, index) => new Part(this, whole, parts[index]).RunAsync(root, work)));
    }

    /// <summary>One work with a token of its own, so that its return cancels no other work.</summary>
    private sealed class Part(LeadershipRun owner, WorkRun whole, WorkRun run) : IEndPolicy
    {
        private WorkOutcome? _reported;
        private bool _hasReturned;

        public async Task<WorkOutcome> RunAsync(WorkScope root, LeaderWork work)
        {
            using (run)
            {
                run.EndPolicy = this;
                WorkOutcome outcome = await run.ExecuteAsync(root, work.CallAsync);
                if (!ReferenceEquals(outcome, _reported)) await OnEndedAsync(outcome);
                return outcome;
            }
        }

        public Task OnEndedAsync(WorkOutcome outcome)
        {
            _reported = outcome;
            owner._policy.Report(outcome);
            if (outcome is WorkOutcome.Refused or WorkOutcome.Failed) return whole.CancelAsync();
            if (!whole.IsCancelled) run.BeginDrain();
            if (outcome is WorkOutcome.Returned) OnReturned(service: null);
            return Task.CompletedTask;
        }

        public void OnReturned(string? service)
        {
            // Code that has caught a refusal can return before its token is cancelled.
            bool isUncancelled = !whole.IsCancelled && run.Leadership.Remaining > TimeSpan.Zero;
            if (isUncancelled && !Interlocked.Exchange(ref _hasReturned, true)) owner._returned.OnReturned(service);
        }
    }

    /// <summary>
    /// Only reports a work that has returned. To end the leadership would stop the others on one replica after the other, and
    /// nothing waits for the disposal until it ends.
    /// </summary>
    private sealed class ReturnedWork(ElectionContext context, long token) : IDrainPolicy
    {
        public string OverdueMessage => $"a work of token {token} has returned, but its disposal is still running";

        public TimeSpan BeginDrain() => LeaderPolicy.CancellationGrace;

        public void OnOverdue() => context.Log.DisposalHangs(context.Name, $"a work of token {token}", LeaderPolicy.CancellationGrace);
    }
}
