using Tenure.Groups;
using Tenure.Jobs;

namespace Tenure;

/// <summary>The state of one candidate: whether it campaigns, whether it leads, and which problems it has.</summary>
internal sealed class ElectionHealth(LeaderElectionOptions options, TimeProvider time)
{
    /// <summary>Work that fails after a long run fails rarely, and is not reported until its next failure.</summary>
    private static readonly TimeSpan MaxRunAllowance = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private volatile Leadership? _leadership;
    private volatile ElectionError? _service;
    private volatile ElectionError? _work;
    private volatile ElectionError? _refusal;
    private volatile string? _hungWork;
    private volatile bool _hasReachedService;
    private volatile bool _isBehindGroup;
    private long? _vacantSince;
    private int _campaigns;

    /// <summary>Whether a campaign of this candidate waits.</summary>
    public bool IsCampaigning => Volatile.Read(ref _campaigns) > 0;

    /// <summary>The present leadership; null if the candidate does not lead, or waits for a group.</summary>
    public Leadership? Leadership =>
        OtherKind is null && _leadership is { LossReason: null } leadership && leadership.Left > TimeSpan.Zero ? leadership : null;

    /// <summary>The token number of the candidate's last leadership, which may still last.</summary>
    public long? LastToken => _leadership?.Token.Number;

    /// <summary>Why requests to the coordination service fail; null if they succeed.</summary>
    public ElectionError? ServiceError => _service;

    /// <summary>Whether the service has ever accepted a request, and so the candidate's settings and credentials.</summary>
    public bool HasReachedService => _hasReachedService;

    /// <summary>Reports the election's job; null if a host runs none.</summary>
    public JobMonitor? Job { get; set; }

    /// <summary>Reports the group with the election's name; null if the candidate belongs to none.</summary>
    public GroupMonitor? Group { get; set; }

    /// <summary>Says that the work waits for replicas that use its name for another kind; null if it does not.</summary>
    public string? OtherKind { get; set; }

    /// <summary>The problems that the candidate has now, without those of its job.</summary>
    public IEnumerable<ElectionProblem> Problems()
    {
        if (_service is { } service) yield return new(ElectionProblem.ServiceUnreachable, service.Message, service.IsFatal);
        if (Vacancy() is { } vacancy && vacancy > options.LeaseDuration)
            yield return new(ElectionProblem.NoLeader, $"nobody has led for {vacancy.TotalSeconds:0} s");
        if ((_hungWork ?? Recent(_work)) is { } work) yield return new(ElectionProblem.WorkFailing, work);
        if (Recent(_refusal) is { } refusal) yield return new(ElectionProblem.TokenRefused, refusal);
        if ((_isBehindGroup && IsCampaigning ? ElectionProblem.WaitsForGroup : OtherKind) is { } wait)
            yield return new(ElectionProblem.OtherKind, wait);
        foreach (ElectionProblem problem in Group?.Problems() ?? []) yield return problem;
    }

    public void CampaignBegan() => Interlocked.Increment(ref _campaigns);

    public void CampaignEnded()
    {
        if (Interlocked.Decrement(ref _campaigns) > 0) return;
        lock (_gate) _vacantSince = null;
    }

    public void Leads(Leadership leadership)
    {
        (_leadership, _isBehindGroup) = (leadership, false);
        lock (_gate) _vacantSince = null;
        RequestSucceeded();
    }

    /// <summary>
    /// A campaign or a renewal has failed. A campaign that keeps failing does so at least once in its longest retry
    /// delay.
    /// </summary>
    public void RequestFailed(string message, bool isFatal) =>
        _service = new(message, time.GetTimestamp(), options.RetryDelay * 1.5, isFatal);

    /// <summary>The service has granted or renewed a lease.</summary>
    public void RequestSucceeded() => (_hasReachedService, _service) = (true, null);

    public void PollFailed(string message)
    {
        lock (_gate) _vacantSince = null;
        if (Recent(_service) is null && _service is not { IsFatal: true }) _service = new(message, time.GetTimestamp(), TimeSpan.Zero);
    }

    /// <summary>
    /// The service has reported who leads. That does not show that it accepts writes, so a campaign's error remains until the
    /// campaign would have failed again.
    /// </summary>
    public void PollSucceeded(LeaderInfo? leader)
    {
        _hasReachedService = true;
        _isBehindGroup = leader is not null && NameClaim.IsGroup(leader);
        if (Recent(_service) is null && _service is not { IsFatal: true }) _service = null;
        lock (_gate) _vacantSince = leader is null && IsCampaigning && Leadership is null ? _vacantSince ?? time.GetTimestamp() : null;
    }

    /// <summary>
    /// The work has failed after it ran for this long. The problem lasts until the work could have had its turn and failed
    /// again. So it has no gaps while the work keeps failing, and it also ends if another candidate leads from now on.
    /// </summary>
    public void WorkFailed(string message, TimeSpan ran) => _work = Recurring(message, ran);

    public void WorkSucceeded() => _work = null;

    /// <summary>The work does not end although it was signalled to. Null means that it has ended after all.</summary>
    public void WorkHangs(string? message) => _hungWork = message;

    /// <summary>A fence has refused the token of a leadership that still lasts. It is reported as long as failed work.</summary>
    public void TokenRefused(string message) => _refusal = Recurring(message, TimeSpan.Zero);

    private ElectionError Recurring(string message, TimeSpan ran) =>
        new(
            message,
            time.GetTimestamp(),
            options.RetryDelay + options.LeaseDuration + (ran * 2 < MaxRunAllowance ? ran * 2 : MaxRunAllowance));

    private string? Recent(ElectionError? error) =>
        error is not null && time.GetElapsedTime(error.At) < error.RecursWithin ? error.Message : null;

    private TimeSpan? Vacancy()
    {
        lock (_gate) return _vacantSince is { } since ? time.GetElapsedTime(since) : null;
    }
}
