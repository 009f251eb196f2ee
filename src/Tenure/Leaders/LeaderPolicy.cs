using Microsoft.Extensions.Logging;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>What one leadership does about work that fails, is refused by a fence, or ignores its cancellation.</summary>
internal sealed class LeaderPolicy(LeaderElection election, Leadership leadership, ILogger logger, CancellationToken stopping)
    : IDrainPolicy
{
    /// <summary>Work that passes on its cancellation token has ended by then.</summary>
    public static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly long _began = election.Runtime.Time.GetTimestamp();
    private TimeSpan _grace;

    /// <inheritdoc cref="LeaderWork.Drains"/>
    public bool Drains { get; init; }

    /// <summary>Limits the lines about a failure that many short leaderships share. Without it, each one is logged.</summary>
    public FailureLog? SharedFailures { get; init; }

    string IDrainPolicy.OverdueMessage => $"the work of token {TokenNumber} was cancelled, but is still running";

    private long TokenNumber => leadership.Token.Number;

    private bool StillLeads => leadership.Remaining > TimeSpan.Zero;

    public void Report(WorkOutcome outcome)
    {
        if (outcome is WorkOutcome.Refused refused) ReportRefusal(refused.Refusal);
        if (outcome is WorkOutcome.Failed failed) ReportFailure(failed.Exception);
    }

    /// <summary>Writes at once, so that the line is not lost if the process exits next.</summary>
    public void Log(Action<ILogger> write)
    {
        try
        {
            write(logger);
        }
        catch (Exception)
        {
            // A log that fails must not keep the leader from cancelling its other works and resigning.
        }
    }

    TimeSpan IDrainPolicy.BeginDrain()
    {
        TimeSpan drainTimeout = election.Options.DrainTimeout;
        bool isPlanned = leadership.LossReason is null or LossReason.HandedOver;
        bool mayFinish = isPlanned && Drains;
        _grace = mayFinish ? drainTimeout + CancellationGrace : CancellationGrace;

        // After a failure, a work that ignores its token must not keep the failed one from running on another replica. The
        // watchdog ends with the leadership. At a stop, the host's own timeout ends the process.
        if (!stopping.IsCancellationRequested || election.Context.Family.IsTakenOut) leadership.StartWatchdog(drainTimeout.AtLeast(_grace));
        return _grace;
    }

    void IDrainPolicy.OnOverdue() => election.Context.Log.WorkStillRuns(election.Name, TokenNumber, _grace);

    /// <summary>
    /// Logs that a fence has refused the work, and reports a problem if this process still leads. The work is not at fault: a newer
    /// leader has written. This process may not know of its loss yet.
    /// </summary>
    private void ReportRefusal(FenceRefusedException refusal)
    {
        election.Journal.ListRefusal(refusal);
        bool isUnexplained = StillLeads && refusal.Problem != FenceProblem.LeaseEnded;
        string advice = isUnexplained ? " " + ElectionJournal.RefusalAdvice(election.Name, refusal.Status) : "";
        Log(log => (isUnexplained ? Limited(log, refusal) : log).WorkRefused(
            election.Name, refusal.Presented.Number, refusal.Highest?.Number, refusal.Message + advice));
        if (!isUnexplained) return;
        election.Journal.Refused(refusal.Presented, refusal.Problem, refusal.Status);
        leadership.Cause = new EndCause(ElectionProblem.TokenRefused);
        leadership.GaveUp ??= GiveUp.SteppedDown;
    }

    private void ReportFailure(Exception exception)
    {
        // After a loss, errors are to be expected: the next leader ends this one's database connections.
        if (StillLeads)
        {
            election.Journal.WorkFailed(exception, election.Runtime.Time.GetElapsedTime(_began));
            leadership.Cause = new EndCause("work_failed");
            // An error after a handover or a stop has another cause than a sick replica.
            if (leadership.LossReason is null && !stopping.IsCancellationRequested) leadership.GaveUp ??= GiveUp.Failed;
        }

        Log(log => Limited(log, exception).WorkThrew(election.Name, TokenNumber, exception));
    }

    private ILogger Limited(ILogger log, Exception failure) =>
        SharedFailures?.For(failure.Message.Replace($"'{election.Name}'", "", StringComparison.Ordinal)) ?? log;
}
