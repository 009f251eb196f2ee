using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// The policy of leader work during one leadership: all works run together. A work that fails ends the others, and the host
/// resigns, so that another replica gets its turn.
/// </summary>
internal sealed class LeadershipRun(
    HostedElection hosted, LeaderElection election, Leadership leadership, IReadOnlyList<LeaderWork> works, CancellationToken stopping)
    : IDrainPolicy
{
    /// <summary>Work that passes on its cancellation token has ended by then.</summary>
    public static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly LeaderElection _election = election;
    private readonly long _began = election.Runtime.Time.GetTimestamp();
    private TimeSpan _grace;
    private int _running = works.Count;

    /// <summary>Limits the lines about a failure that many short leaderships share. Without it, each one is logged.</summary>
    public FailureLog? SharedFailures { get; init; }

    string IDrainPolicy.OverdueMessage => $"the work of token {TokenNumber} was cancelled, but is still running";

    private long TokenNumber => leadership.Token.Number;

    private bool StillLeads => leadership.Remaining > TimeSpan.Zero;

    /// <summary>Returns when all works have ended. It never throws.</summary>
    public async Task RunAsync()
    {
        // A log provider may read it to enrich the lines about the outcome.
        Leadership.Current = leadership;
        using WorkRun run = new(_election, leadership, policy: this, finishTime: null, stopping);
        WorkOutcome[] outcomes = [];
        WorkOutcome whole = await run.RaiseAndExecuteAsync(hosted, async (root, _) => outcomes = await RunAllAsync(run, root));
        Report(whole);

        // Tasks that a work has left running must be cancelled before the lease is released.
        await run.CancelAsync();
        bool haveAllReturned = outcomes.Append(whole).All(outcome => outcome is WorkOutcome.Returned);
        if (!haveAllReturned) return;

        // The work of another election than the host's own, such as a job of a set, is meant to return.
        if (_election == hosted.Election) Log(log => log.WorkEnded(_election.Name, TokenNumber));
        if (leadership.LossReason != LossReason.Stalled) _election.Health.Problems.Clear(ElectionProblem.WorkFailing);
    }

    TimeSpan IDrainPolicy.BeginDrain()
    {
        TimeSpan drainTimeout = _election.Options.DrainTimeout;
        bool isPlanned = leadership.LossReason is null or LossReason.HandedOver;
        bool mayFinish = isPlanned && works.Any(work => work.Drains);
        _grace = mayFinish ? drainTimeout + CancellationGrace : CancellationGrace;

        // After a failure, a work that ignores its token must not keep the failed one from running on another replica. The
        // watchdog ends with the leadership.
        if (!stopping.IsCancellationRequested) leadership.StartWatchdog(drainTimeout.AtLeast(_grace));
        return _grace;
    }

    void IDrainPolicy.OnOverdue() => _election.Context.Log.WorkStillRuns(_election.Name, TokenNumber, _grace);

    private Task<WorkOutcome[]> RunAllAsync(WorkRun whole, WorkScope root)
    {
        WorkRun[] parts = whole.Split(works.Count, new ReturnedWork(_election.Context, TokenNumber));
        return Task.WhenAll(works.Select((work, index) => new Part(this, whole, parts[index]).RunAsync(root, work)));
    }

    private void Report(WorkOutcome outcome)
    {
        if (outcome is WorkOutcome.Refused refused) ReportRefusal(refused.Refusal);
        if (outcome is WorkOutcome.Failed failed) ReportFailure(failed.Exception);
    }

    /// <summary>The work is not at fault: a newer leader has written. This process may not know of its loss yet.</summary>
    private void ReportRefusal(FenceRefusedException refusal)
    {
        _election.Journal.ListRefusal(refusal);
        bool isUnexplained = StillLeads && refusal.Problem != FenceProblem.LeaseEnded;
        string advice = isUnexplained ? " " + ElectionJournal.RefusalAdvice(_election.Name, refusal.Status) : "";
        Log(log => (isUnexplained ? Limited(log, refusal) : log).WorkRefused(
            _election.Name, refusal.Presented.Number, refusal.Highest?.Number, refusal.Message + advice));
        if (!isUnexplained) return;
        _election.Journal.Refused(refusal.Presented, refusal.Problem, refusal.Status);
        leadership.Cause = new EndCause(ElectionProblem.TokenRefused);
    }

    private void ReportFailure(Exception exception)
    {
        // After a loss, errors are to be expected: the next leader ends this one's database connections.
        if (StillLeads)
        {
            _election.Journal.WorkFailed(exception, _election.Runtime.Time.GetElapsedTime(_began));
            leadership.Cause = new EndCause("work_failed");
        }

        Log(log => Limited(log, exception).WorkThrew(_election.Name, TokenNumber, exception));
    }

    private ILogger Limited(ILogger log, Exception failure) =>
        SharedFailures?.For(failure.Message.Replace($"'{_election.Name}'", "", StringComparison.Ordinal)) ?? log;

    /// <summary>Writes at once, so that the line is not lost if the process exits next.</summary>
    private void Log(Action<ILogger> write)
    {
        try
        {
            write(hosted.Logger);
        }
        catch (Exception)
        {
            // A log that fails must not keep the leader from cancelling its other works and resigning.
        }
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
                WorkOutcome outcome = await run.ExecuteAsync(root, (scope, lost) => work.RunAsync(scope, run.Leadership, lost));
                if (!ReferenceEquals(outcome, _reported)) await OnEndedAsync(outcome);
                return outcome;
            }
        }

        public Task OnEndedAsync(WorkOutcome outcome)
        {
            bool isLast = _reported is null && Interlocked.Decrement(ref owner._running) == 0;
            _reported = outcome;
            owner.Report(outcome);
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

        public TimeSpan BeginDrain() => CancellationGrace;

        public void OnOverdue() => context.Log.DisposalHangs(context.Name, $"a work of token {token}", CancellationGrace);
    }
}
