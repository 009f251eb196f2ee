namespace Tenure.Contract;

/// <summary>The common parts of the contract's tests: candidates of a separate election, and waiting with a deadline.</summary>
public abstract class ElectionTestBase : IAsyncLifetime
{
    /// <summary>How long a test waits before it fails. The time is long, because a busy machine is slow.</summary>
    protected static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollAgain = TimeSpan.FromMilliseconds(20);

    private readonly List<LeaderElection> _candidates = [];

    /// <summary>The name of an election that no other test uses.</summary>
    protected string Election { get; } = $"contract-{Guid.NewGuid():n}";

    /// <summary>The election in which preferred candidates campaign while they wait.</summary>
    protected string Board => Election + ".preferred";

    /// <summary>The shortest lease that works reliably on a busy machine.</summary>
    protected virtual TimeSpan Lease => TimeSpan.FromSeconds(2);

    /// <summary>The lease of a steady candidate.</summary>
    private protected TimeSpan SteadyLease => Lease * 5;

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        foreach (LeaderElection candidate in _candidates) candidate.Dispose();
        return Task.CompletedTask;
    }

    protected LeaderElection Candidate(
        ICoordinator coordinator,
        string id,
        TimeSpan? lease = null,
        TimeProvider? time = null,
        double? clockDrift = null,
        Preference preference = Preference.None,
        TimeSpan? drainTimeout = null,
        string? election = null)
    {
        LeaderElectionOptions options = Options(id, lease, clockDrift);
        options.Preference = preference;
        options.DrainTimeout = drainTimeout ?? options.DrainTimeout;
        return Enlist(coordinator.CreateCandidate(election ?? Election, options, time ?? TimeProvider.System));
    }

    /// <summary>Creates a candidate that reaches the service only through this relay.</summary>
    protected LeaderElection Candidate(
        IRemoteCoordinator coordinator, string id, Relay way, TimeSpan? lease = null, double? clockDrift = null) =>
        Enlist(coordinator.CreateCandidate(Election, Options(id, lease, clockDrift), way.Port));

    /// <summary>
    /// Creates a candidate for a test in which no lease is meant to expire. It renews as often as any other, but keeps
    /// its lease while a busy machine stalls for seconds.
    /// </summary>
    private protected LeaderElection SteadyCandidate(
        ICoordinator coordinator, string id, Preference preference = Preference.None, TimeSpan? lease = null, string? election = null)
    {
        LeaderElectionOptions options = SteadyOptions(id);
        (options.Preference, options.LeaseDuration) = (preference, lease ?? SteadyLease);
        return Enlist(coordinator.CreateCandidate(election ?? Election, options, TimeProvider.System));
    }

    /// <summary>Creates a steady candidate that reaches the service only through this relay.</summary>
    private protected LeaderElection SteadyCandidate(IRemoteCoordinator coordinator, string id, Relay way) =>
        Enlist(coordinator.CreateCandidate(Election, SteadyOptions(id), way.Port));

    protected static async Task<Leadership> CampaignAsync(LeaderElection candidate)
    {
        using CancellationTokenSource deadline = new(Deadline);
        try
        {
            return await candidate.CampaignAsync(deadline.Token);
        }
        catch (OperationCanceledException exception) when (deadline.IsCancellationRequested)
        {
            throw new TimeoutException($"Not elected within {Deadline.TotalSeconds} s.", exception);
        }
    }

    /// <summary>Starts a campaign, and returns when the service knows that it waits behind the others.</summary>
    protected async Task<Task<Leadership>> QueueAsync(
        ICoordinator coordinator, LeaderElection candidate, CancellationToken cancellationToken = default)
    {
        int? before = await coordinator.CountCandidatesAsync(Election);
        Task<Leadership> campaign = candidate.CampaignAsync(cancellationToken).AsTask();
        if (before is not null)
            await UntilAsync("one candidate more", async () => await coordinator.CountCandidatesAsync(Election) > before);
        return campaign;
    }

    protected static async Task LostAsync(Leadership leadership)
    {
        TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration registration = leadership.Lost.Register(lost.SetResult);
        await lost.Task.WaitAsync(Deadline);
    }

    /// <summary>Returns after the next confirmed renewal.</summary>
    protected static async Task RenewedAsync(Leadership leadership)
    {
        TimeSpan left = leadership.Remaining;
        await UntilAsync("a renewal", () =>
        {
            leadership.LossReason.ShouldBeNull("nobody may lose a lease that is renewed");
            TimeSpan now = leadership.Remaining;
            bool isRenewed = now > left;
            left = now;
            return Task.FromResult(isRenewed);
        });
    }

    protected static async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        using CancellationTokenSource deadline = new(Deadline);
        while (!await condition())
        {
            if (deadline.IsCancellationRequested) throw new TimeoutException($"Not within {Deadline.TotalSeconds} s: {what}");
            await Task.Delay(PollAgain);
        }
    }

    private LeaderElectionOptions Options(string id, TimeSpan? lease, double? clockDrift)
    {
        LeaderElectionOptions options = new() { CandidateId = id, LeaseDuration = lease ?? Lease };
        options.ClockDrift = clockDrift ?? options.ClockDrift;
        return options;
    }

    private LeaderElectionOptions SteadyOptions(string id) =>
        new() { CandidateId = id, LeaseDuration = SteadyLease, RenewInterval = Lease / 3 };

    /// <summary>Disposes of the candidate at the end of the test.</summary>
    private protected LeaderElection Enlist(LeaderElection candidate)
    {
        _candidates.Add(candidate);
        return candidate;
    }
}
