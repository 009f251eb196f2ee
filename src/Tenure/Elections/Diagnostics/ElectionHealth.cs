using System.Collections.Immutable;

namespace Tenure;

/// <summary>The state of one candidate: whether it campaigns, whether it leads, and which problems it and its work have.</summary>
internal sealed class ElectionHealth(LeaderElectionOptions options, TimeProvider time)
{
    /// <summary>Work that fails after a long run fails rarely, and is not reported until its next failure.</summary>
    private static readonly TimeSpan MaxRunAllowance = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private ImmutableArray<IWorkloadMonitor> _monitors = [];
    private volatile Leadership? _leadership;
    private volatile LeaderInfo? _polledLeader;
    private volatile ElectionProblem? _hungWork;
    private volatile bool _hasReachedService;
    private long? _requestFailedAt;
    private long? _vacantSince;
    private int _campaigns;
    private int _hungWorks;

    /// <summary>The raised problems. <see cref="GetStatus"/> adds those that follow from a state, such as a long vacancy.</summary>
    public ProblemSet Problems { get; } = new(time);

    /// <inheritdoc cref="BackendCapabilities.FindFault"/>
    public Func<string?>? FindFault { private get; set; }

    public ImmutableArray<IWorkloadMonitor> Monitors => _monitors;

    /// <summary>All kinds of problems that this candidate can have.</summary>
    public IEnumerable<string> ProblemKinds => ElectionProblem.Kinds.Union(_monitors.SelectMany(monitor => monitor.ProblemKinds));

    /// <summary>The problems without those that the monitors report.</summary>
    public IEnumerable<ElectionProblem> OwnProblems => ProblemKinds.Select(FindProblem).OfType<ElectionProblem>();

    /// <summary>Whether a campaign of this candidate waits.</summary>
    public bool IsCampaigning => Volatile.Read(ref _campaigns) > 0;

    /// <inheritdoc cref="ElectionProblem.OtherKind"/>
    public bool WaitsForOtherKind => Problems.Find(ElectionProblem.OtherKind) is not null;

    /// <summary>The present leadership; null if the candidate does not lead, or its work may not start yet.</summary>
    public Leadership? Leadership
    {
        get
        {
            Leadership? last = _leadership;
            bool lasts = last is not null && last.LossReason is null && last.Left > TimeSpan.Zero;
            return lasts && !WaitsForOtherKind ? last : null;
        }
    }

    /// <summary>When the candidate's last leadership has begun.</summary>
    public DateTimeOffset LeadsSince { get; private set; }

    /// <summary>The candidate's last leadership, which may still last.</summary>
    public Leadership? LastLeadership => _leadership;

    public long? LastToken => _leadership?.Token.Number;

    /// <summary>Whether a vacancy is a problem although this candidate does not campaign.</summary>
    public bool ExpectsLeader { get; set; }

    /// <summary>Why this candidate leaves a vacancy to others; null if it campaigns.</summary>
    public string? VacancyCause { get; set; }

    /// <summary>The result of the last poll since this candidate's last victory.</summary>
    public LeaderInfo? PolledLeader => _polledLeader;

    /// <summary>Why requests to the backend fail; null if they succeed. Each failure is a new object.</summary>
    public ElectionProblem? ServiceError => Problems.Find(ElectionProblem.ServiceUnreachable);

    /// <summary>Whether the service has ever accepted a request, and so the candidate's settings and credentials.</summary>
    public bool HasReachedService => _hasReachedService;

    /// <summary>How long a problem must stay away to count as over.</summary>
    public TimeSpan QuietPeriod => options.RetryDelay + options.LeaseDuration;

    /// <summary>Replaces a monitor of the same type, because a host can be started again.</summary>
    public void SetMonitor(IWorkloadMonitor monitor)
    {
        lock (_gate) _monitors = _monitors.RemoveAll(other => other.GetType() == monitor.GetType()).Add(monitor);
    }

    /// <summary>Combines the candidate's own problems with the readings of its monitors.</summary>
    public WorkloadStatus GetStatus()
    {
        WorkloadStatus[] readings = [.. _monitors.Select(monitor => monitor.GetStatus())];
        return new WorkloadStatus([.. OwnProblems, .. readings.SelectMany(reading => reading.Problems)])
        {
            Role = readings.Select(reading => reading.Role).FirstOrDefault(role => role is not null),
            Warnings = [.. readings.SelectMany(reading => reading.Warnings)],
            Details = readings.SelectMany(reading => reading.Details),
            Members = readings.Select(reading => reading.Members).FirstOrDefault(members => members is not null),
            Data = readings.SelectMany(reading => reading.Data),
        };
    }

    public void CampaignBegan() => Interlocked.Increment(ref _campaigns);

    public void CampaignEnded()
    {
        if (Interlocked.Decrement(ref _campaigns) > 0) return;
        lock (_gate) _vacantSince = null;
    }

    public void Leads(Leadership leadership)
    {
        LeadsSince = time.GetUtcNow();
        _leadership = leadership;
        _polledLeader = null;
        lock (_gate) _vacantSince = null;
        RequestSucceeded();
    }

    /// <summary>A campaign or a renewal has failed.</summary>
    public void RequestFailed(string message, bool isFatal)
    {
        lock (_gate)
        {
            _requestFailedAt = time.GetTimestamp();
            Problems.Raise(new(ElectionProblem.ServiceUnreachable, message, isFatal));
        }
    }

    /// <summary>The service has granted or renewed a lease.</summary>
    public void RequestSucceeded()
    {
        _hasReachedService = true;
        lock (_gate)
        {
            _requestFailedAt = null;
            Problems.Clear(ElectionProblem.ServiceUnreachable);
        }
    }

    public void PollFailed(string message)
    {
        lock (_gate)
        {
            _vacantSince = null;
            if (!AreRequestsFailing()) Problems.Raise(new(ElectionProblem.ServiceUnreachable, message));
        }
    }

    /// <summary>
    /// The service has said who leads. That does not show that it accepts writes, so a campaign's error remains until the
    /// campaign would have failed again.
    /// </summary>
    public void PollSucceeded(LeaderInfo? leader)
    {
        _hasReachedService = true;
        _polledLeader = leader;
        lock (_gate)
        {
            if (!AreRequestsFailing()) Problems.Clear(ElectionProblem.ServiceUnreachable);
            bool isVacant = leader is null && (IsCampaigning || ExpectsLeader) && Leadership is null;
            if (isVacant) _vacantSince ??= time.GetTimestamp();
            else _vacantSince = null;
        }
    }

    /// <summary>
    /// The work has failed after it ran for this long. The problem lasts until the work could have had its turn and failed
    /// again. So it has no gaps while the work keeps failing, and it also ends if another candidate leads from now on.
    /// </summary>
    public void WorkFailed(string message, TimeSpan ran) => Problems.Raise(new(ElectionProblem.WorkFailing, message), RecursWithin(ran));

    /// <summary>A work does not end although it was cancelled. Call <see cref="HungWorkEnded"/> if it ends after all.</summary>
    public void WorkHangs(string message)
    {
        lock (_gate)
        {
            _hungWorks++;
            _hungWork = new(ElectionProblem.WorkFailing, message);
        }
    }

    public void HungWorkEnded()
    {
        lock (_gate)
        {
            if (--_hungWorks == 0) _hungWork = null;
        }
    }

    /// <summary>A fence has refused the token of a leadership that still lasts. It is reported as long as failed work.</summary>
    public void TokenRefused(string message) => Problems.Raise(new(ElectionProblem.TokenRefused, message), QuietPeriod);

    private TimeSpan RecursWithin(TimeSpan ran) => QuietPeriod + (ran * 2).AtMost(MaxRunAllowance);

    /// <summary>
    /// Whether the last failed request is fatal or recent. A campaign that keeps failing does so at least once in its longest retry
    /// delay, unless it was given up.
    /// </summary>
    private bool AreRequestsFailing()
    {
        if (_requestFailedAt is null) return false;
        return ServiceError?.IsFatal == true || time.GetElapsedTime(_requestFailedAt.Value) < options.RetryDelay * 1.5;
    }

    private ElectionProblem? FindProblem(string kind) => kind switch
    {
        ElectionProblem.NoLeader => FindVacancy() ?? Problems.Find(kind),
        ElectionProblem.WorkFailing => FindFailingWork(),
        ElectionProblem.ServiceUnreachable when ServiceError is not { IsFatal: true } && FindFault?.Invoke() is { } fault =>
            new(kind, fault),
        _ => Problems.Find(kind),
    };

    /// <summary>
    /// Returns one problem for hung and failed work together, or null. One name of a group can hang for good, which must not hide the
    /// later failures of others.
    /// </summary>
    private ElectionProblem? FindFailingWork()
    {
        ElectionProblem? hung = _hungWork;
        ElectionProblem? failed = Problems.Find(ElectionProblem.WorkFailing);
        if (hung is null || failed is null) return hung ?? failed;
        return hung with { Message = $"{hung.Message}; {failed.Message}" };
    }

    private ElectionProblem? FindVacancy()
    {
        TimeSpan vacancy;
        lock (_gate) vacancy = _vacantSince is null ? TimeSpan.Zero : time.GetElapsedTime(_vacantSince.Value);
        if (vacancy <= options.LeaseDuration) return null;
        string cause = VacancyCause is { } known ? $": {known}" : "";
        return new(ElectionProblem.NoLeader, $"nobody has led for {vacancy.TotalSeconds:0} s{cause}");
    }
}
