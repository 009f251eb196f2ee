using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Dashboard;

namespace Tenure;

/// <summary>Reports what happens to one candidate to the log, the metrics, and the health check.</summary>
internal sealed class ElectionJournal(ElectionContext context)
{
    private readonly ILogger _log = context.Log;
    private readonly string _candidate = context.Options.CandidateId;
    private volatile bool _isHosted;

    public ElectionContext Context => context;

    /// <summary>Learns when a leadership begins or ends.</summary>
    public LeaderMonitor? Monitor { private get; set; }

    private string Name => context.Name;

    private Instruments Instruments => context.Instruments;

    /// <summary>The tags of the counters. Only a host's elections have one, because their number is fixed at its startup.</summary>
    public KeyValuePair<string, object?>[] Tags { get; set; } = [];

    /// <summary>Where fences log their verdicts on this candidate's tokens.</summary>
    public WriteJournal Writes => LazyInitializer.EnsureInitialized(
        ref field, () => new WriteJournal(context.Logger, context.Runtime, Refused) { RefusedWrites = RefusedWrites });

    /// <summary>For the dashboard. Only a host's candidate has the list, and its siblings share it.</summary>
    public RefusedWriteList? RefusedWrites { get; set; }

    private StarvationLog Starvation => LazyInitializer.EnsureInitialized(ref field, () => new StarvationLog(context));

    /// <summary>Whether the candidate belongs to a host, and has not been disposed of.</summary>
    public bool IsHosted => _isHosted;

    /// <summary>
    /// Whether campaigns are also retried after the service has refused them. Credentials that worked once and fail now were
    /// rotated, or a permission was withdrawn. If that stopped a host, it would stop all replicas at the same moment.
    /// </summary>
    public bool RetriesRefusals => _isHosted && Health.HasReachedService;

    /// <summary>The candidate's state, for a health check.</summary>
    public ElectionHealth Health { get; } = new(context.Options, context.Runtime.Time);

    /// <summary>
    /// A leader whose lease is valid has no successor. If a fence knows a higher number, that number comes from another
    /// service, or from before the service lost its data.
    /// </summary>
    public static string RefusalAdvice(string election, FenceStatus fence) =>
        "As far as this process knows, it still leads, but the fence knows a higher number. If the election was moved to another backend "
        + $"or restored, use `tenure repair`, or for this election run: "
        + $"tenure lift {election} --above {(object?)fence.Highest?.Number ?? "TOKEN"} (see docs/backends/moving.md).";

    public void JoinHost()
    {
        Tags = [new(TenureDiagnostics.ElectionTag, Name)];
        _isHosted = true;
        RefusedWrites = new RefusedWriteList();
        Instruments.HostedElections[Health] = Name;
    }

    public void LeaveHost()
    {
        _isHosted = false;
        Instruments.HostedElections.TryRemove(Health, out _);
    }

    /// <summary>Starts an activity for a trace. Returns null if nobody listens.</summary>
    public Activity? Begin(string activity) => Instruments.Activities?.StartActivity(activity)
        ?.SetTag(TenureDiagnostics.ElectionTag, Name)
        .SetTag(TenureDiagnostics.CandidateTag, _candidate);

    /// <summary>Logs the start, so that nobody thinks that a waiting candidate hangs.</summary>
    public void CampaignBegan()
    {
        _log.Standing(Name, _candidate);
        Health.CampaignBegan();
    }

    public void CampaignEnded() => Health.CampaignEnded();

    public void Waiting(LeaderInfo leader) => _log.Waiting(Name, _candidate, leader.CandidateId, leader.TokenNumber);

    public void CampaignFailed(Exception exception, bool isFatal)
    {
        if (isFatal) _log.CampaignGivenUp(Name, exception.Message);
        else context.Failures.For(exception).CampaignFailed(Name, exception.Message);
        Instruments.CampaignFailures.Add(1, Tags);
        context.Family.Outage.OnFailure();
        Health.RequestFailed(exception.Message, isFatal);
    }

    /// <summary>The backend has granted a request.</summary>
    public void Granted()
    {
        context.Family.Outage.OnResponse(context.Runtime.Time);
        Health.RequestSucceeded();
    }

    public void Elected(Leadership leadership, TimeSpan took)
    {
        context.Failures.Recovered();
        _log.Elected(Name, _candidate, leadership.Token.Number);
        Instruments.TimeToLead.Record(took.TotalSeconds);
        Instruments.Leaderships.Add(1, Tags);
        Health.Leads(leadership);
        Monitor?.OnOwnChange(hasEnded: false);
    }

    /// <summary>A renewal was confirmed with this much time left until the deadline.</summary>
    /// <param name="isLate">Whether so little was left that the next failure could have ended the leadership.</param>
    public void Extended(long token, TimeSpan left, bool isLate)
    {
        if (isLate) _log.RenewalLate(Name, token, left);
        Instruments.RemainingAtRenewal.Record(left.TotalSeconds);
    }

    /// <summary>The leader did not do what was due, for this time. It may have stalled for longer.</summary>
    public void Paused(long token, TimeSpan pause) => _log.StoodStill(Name, token, pause);

    public void Renewed(TimeSpan took, bool isGone)
    {
        context.Failures.Recovered(nameof(LogMessages.RenewalFailed));
        Instruments.RenewalDuration.Record(
            took.TotalSeconds,
            new KeyValuePair<string, object?>(TenureDiagnostics.OutcomeTag, isGone ? "gone" : "renewed"));
        Granted();
    }

    public void RenewalFailed(TimeSpan took, Exception exception)
    {
        context.Failures.For(exception).RenewalFailed(Name, exception.Message);
        Starvation.Check();
        Instruments.RenewalDuration.Record(took.TotalSeconds, new KeyValuePair<string, object?>(TenureDiagnostics.OutcomeTag, "failed"));
        context.Family.Outage.OnFailure();
        Health.RequestFailed(exception.Message, isFatal: false);
    }

    public void LeadershipEnded(long token, LossReason reason, EndCause? cause)
    {
        Monitor?.OnOwnChange(hasEnded: true);
        if (reason != LossReason.Resigned && cause?.LogEnd is not null) cause.LogEnd(_log);
        else if (reason.IsGivenBack()) _log.Resigning(Name, token);
        else _log.Lost(Name, token, reason);
        if (reason == LossReason.DeadlinePassed) DeadlinePassed();
        Instruments.Leaderships.Add(-1, Tags);
        string tag = reason == LossReason.Resigned && cause is not null ? cause.Reason : TagOf(reason);
        Instruments.Losses.Add(1, [.. Tags, new(TenureDiagnostics.ReasonTag, tag)]);
    }

    /// <summary>The health check names only the exception's type, because its message can contain the application's data.</summary>
    public void WorkFailed(Exception exception, TimeSpan ran) =>
        Health.WorkFailed($"the work failed with {Reason.ForHealth(exception)}", ran);

    public void WorkStalled(long token, TimeSpan timeout)
    {
        _log.WorkStalled(Name, token, timeout);
        Health.WorkFailed($"the work reported no progress for {timeout}", timeout);
    }

    /// <summary>A fence has refused a token of this candidate. That is a problem only if its leadership still lasts.</summary>
    public void Refused(FencingToken token, FenceProblem problem, FenceStatus fence)
    {
        if (Health.Leadership?.Token != token || problem == FenceProblem.LeaseEnded) return;
        Health.TokenRefused(problem == FenceProblem.WrongScope
            ? $"a fence for the election '{fence.Scope}' refuses the token"
            : $"a fence refuses the token {token.Number}. {RefusalAdvice(Name, fence)}");
    }

    /// <summary>Lists a refusal that has ended the work on the dashboard, unless its fence has done that.</summary>
    public void ListRefusal(FenceRefusedException refusal)
    {
        FencingToken token = refusal.Presented;
        if (!refusal.IsInJournal) RefusedWrites?.Add(token.Scope, token.Holder, token.Number, "other", context.Runtime.Time.GetUtcNow());
    }

    /// <summary>Another candidate could lead before this candidate's work had ended.</summary>
    public void Overlapped(long token, LossReason? reason)
    {
        // If the leadership was taken away, the line about the loss has already reported this.
        if (!reason.IsTakenAway()) _log.Overlapped(Name, token);
        Instruments.Overlaps.Add(1, Tags);
    }

    public void DrainTimedOut(long token, TimeSpan limit) => _log.DrainTimedOut(Name, token, limit);

    public void LostCallbackThrew(long token, Exception callback) => _log.LostCallbackThrew(Name, token, callback);

    public void ReleaseFailed(Exception exception) => context.Failures.For(exception).ReleaseFailed(Name, exception.Message);

    /// <summary>On a backend that has become slow, a renewal's timeout can outlast the lease, so no request may have failed yet.</summary>
    private void DeadlinePassed()
    {
        Starvation.Check();
        if (Health.ServiceError is null) Health.RequestFailed("no renewal was confirmed before the lease ended", isFatal: false);
    }

    private static string TagOf(LossReason reason) => reason switch
    {
        LossReason.Resigned => "resigned",
        LossReason.DeadlinePassed => "deadline_passed",
        LossReason.Paused => "paused",
        LossReason.LeaseGone => "lease_gone",
        LossReason.Removed => "removed",
        LossReason.Refused => "refused",
        LossReason.HandedOver => "handed_over",
        LossReason.Stalled => "stalled",
        _ => throw new UnreachableException(),
    };
}
