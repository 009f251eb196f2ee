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

    private int _running = works.Count;

    private long TokenNumber => leadership.Token.Number;

    /// <summary>Returns when all works have ended. It never throws.</summary>
    public async Task RunAsync()
    {
        // A log provider may read it to enrich the lines about the outcome.
        Leadership.Current = leadership;
        using WorkRun run = new(_election, leadership, _policy, finishTime: null, stopping);
        WorkOutcome[] outcomes = [];
        WorkOutcome whole = await run.RaiseAndExecuteAsync(hosted, async (root, _) => outcomes = await RunAllAsync(run, root));
        _policy.Report(whole);
        bool isUninterrupted = leadership.LossReason is null && !stopping.IsCancellationRequested;

        // Tasks that a work has left running must be cancelled before the lease is released.
        await run.CancelAsync();
        bool haveAllReturned = outcomes.Append(whole).All(outcome => outcome is WorkOutcome.Returned);
        if (!haveAllReturned) return;

        _policy.Log(log => log.WorkEnded(_election.Name, TokenNumber));
        // A program may stop its host after the first return.
        UnprotectedWrites once = hosted.WorkServices.Unprotected;
        if (isUninterrupted && works.All(work => work.IsUserCode) && !once.IsFirst("a return") && once.IsFirst("a repetition"))
            _policy.Log(log => log.WorkRepeats(_election.Name));
        if (leadership.LossReason != LossReason.Stalled) _election.Health.Problems.Clear(ElectionProblem.WorkFailing);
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
            bool isLast = _reported is null && Interlocked.Decrement(ref owner._running) == 0;
            _reported = outcome;
            owner._policy.Report(outcome);
            if (isLast || outcome is WorkOutcome.Refused or WorkOutcome.Failed) return whole.CancelAsync();
            if (!whole.IsCancelled) run.BeginDrain();
            return Task.CompletedTask;
        }
    }

    /// <summary>
    /// Only reports a work that has returned while others run. To end the leadership would stop these on one replica after
    /// the other, and nothing waits for the disposal until they end.
    /// </summary>
    private sealed class ReturnedWork(ElectionContext context, long token) : IDrainPolicy
    {
        public string OverdueMessage => $"a work of token {token} has returned, but its disposal is still running";

        public TimeSpan BeginDrain() => LeaderPolicy.CancellationGrace;

        public void OnOverdue() => context.Log.DisposalHangs(context.Name, $"a work of token {token}", LeaderPolicy.CancellationGrace);
    }
}
