using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What a member runs.</summary>
/// <param name="RunAsync">Passes the code of one partition or name to its run. The code runs until its leadership is lost.</param>
internal sealed record GroupWork(Func<WorkRun, Partition, Task<WorkOutcome>> RunAsync)
{
    /// <summary>For code that needs no services.</summary>
    public GroupWork(Func<Partition, Leadership, Task> work)
        : this((WorkRun run, Partition partition) => run.ExecuteAsync(_ => work(partition, run.Leadership)))
    {
    }

    /// <summary>Null without a host.</summary>
    public WorkServices? Services { get; init; }

    /// <summary>Are raised before each start.</summary>
    public IReadOnlyList<IGroupFence> Fences { get; init; } = [];

    /// <summary>Whether a partition serves requests during the pause after its work has failed or returned.</summary>
    public bool ServesRequests { get; init; }

    /// <summary>Lists the names, in a group of names.</summary>
    public Func<CancellationToken, Task<IEnumerable<string>>>? Names { get; init; }
}

/// <summary>Keeps a process in a group, for a host and for the command line: it takes a seat, and another one after each loss.</summary>
internal sealed class GroupRunner
{
    /// <summary>The first members of a group wait three seconds for each other, which is no problem.</summary>
    private static readonly TimeSpan MinMissingTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxMoveTime = TimeSpan.FromSeconds(3);

    private volatile Membership? _membership;

    /// <param name="election">The candidate with the group's name.</param>
    /// <param name="options">Valid options, with a layout.</param>
    /// <param name="work">What the member runs.</param>
    /// <param name="group">Receives each state that this member reads or writes.</param>
    public GroupRunner(LeaderElection election, GroupOptions options, GroupWork work, PartitionGroup group)
    {
        Election = election;
        Work = work;
        Journal = new GroupJournal(election, group);
        Settings = new(options.Layout, options.SettleTime, election.Options.RetryDelay, election.Options.TokensAbove)
        {
            NamesInterval = options.NamesInterval,
            MissingAfter = election.Options.LeaseDuration.AtLeast(MinMissingTime),
            SetAsideTime = options.SetAsideTime,
            IgnoresCrashes = election.Options.IsInDevelopment && !options.HasSetAsideTime,
            StartsPerSecond = options.StartsPerSecond,
            MaxMoveTime = work.Names is null ? TimeSpan.Zero : (election.Options.DrainTimeout / 10).AtMost(MaxMoveTime),
        };
        NameJournal = new NameJournal(election);
        if (work.Names is not null) election.Health.SetMonitor(NameJournal);
        Replica = options.ReplicaId ?? election.Runtime.NewGuid();
        Names = work.Names is null ? null : new NameList(work.Names, options.NamesInterval, election.Runtime, Journal);
        Admission = new Admission(options.JoinDrained, Journal, election.Runtime);
        group.Member = this;
    }

    /// <summary>Raised by the member's loop, so a handler must not block.</summary>
    public event Action<Membership>? OverviewChanged;

    public LeaderElection Election { get; }

    public GroupWork Work { get; }

    public GroupJournal Journal { get; }

    public NameJournal NameJournal { get; }

    /// <summary>
    /// Whether the second record counts as refused until a read succeeds. It outlasts a membership, so that the next one joins at once.
    /// </summary>
    public bool IsNamesRecordDown { get; set; }

    /// <summary>A membership changes them for the next one.</summary>
    public MemberSettings Settings { get; set; }

    public Guid Replica { get; }

    public Admission Admission { get; }

    public NameList? Names { get; }

    /// <summary>Null while the process has no seat.</summary>
    public Membership? Membership => _membership;

    /// <summary>Whether a victory for a seat waits for a <see cref="DepositionNotice"/>.</summary>
    public bool AwaitsDeposed { get; init; }

    /// <summary>It lasts as long as the election, so the runners of a host that is put back share it.</summary>
    private LeaderElection Claimant => Election.Context.Family.Share(Election.OpenClaimant);

    public void OnOverviewChanged(Membership membership)
    {
        NameJournal.Changed(membership.Overview);
        OverviewChanged?.Invoke(membership);
    }

    /// <summary>Ends only with an exception: the cancellation, after the member has left, or a refusal of its first join.</summary>
    /// <exception cref="LeaderElectionException">The service or the group refuses this process, and it was never a member.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        CallerContext.Leave();
        Journal.Began(stopping);
        Admission.Start(stopping);
        // Never disposed of: that would drop the callbacks which the cancellation has left to the thread pool.
        CancellationTokenSource over = new();
        try
        {
            Task hasNames = Names?.Start(() => _membership?.Wake(), over.Token) ?? Task.CompletedTask;
            for (Backoff backoff = new(Election.Options.RetryDelay, Election.Runtime); ; await backoff.PauseAsync(stopping))
            {
                try
                {
                    // A member without a list would own partitions, and run nothing for them.
                    await hasNames.WaitAsync(stopping);
                    await RunOneMembershipAsync(backoff, stopping);
                }
                catch (LeaderElectionException exception) when (exception.IsTransient || Journal.HasJoined)
                {
                    // What worked once must not stop the host: it would stop all replicas at the same moment.
                    Journal.RequestFailed(exception);
                }
            }
        }
        finally
        {
            _ = Election.Runtime.CancelWorkAsync(over);
        }
    }

    private async Task RunOneMembershipAsync(Backoff backoff, CancellationToken stopping)
    {
        SeatFinder seats = new(Election, Settings.Layout, Journal, AwaitsDeposed);
        await using NameClaim claim = new(Election, Claimant, Journal);
        // The read comes first, so that a wrong layout stops a deployment while its old replicas still run.
        await claim.BeginAsync(hasRecord: (await seats.ReadAsync(stopping)).Version is not null, stopping);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, claim.Lost);
        try
        {
            // The name is also free after an operator has deposed a leader whose work still runs.
            if (AwaitsDeposed) await new DepositionNotice(Election).TryWaitAsync(either.Token);
            await using Seat seat = await seats.TakeAsync(either.Token);
            await claim.WaitAsync(either.Token);
            backoff.Begin();
            _membership = new Membership(this, seat, claim);
            if (Names is not null) StatusPublisher.Start(this, _membership, seat);
            await _membership.RunAsync(either.Token);
        }
        catch (OperationCanceledException) when (claim.Lost.IsCancellationRequested)
        {
            // The next attempt waits for the leader that has won the name.
        }
        finally
        {
            _membership = null;
        }
    }
}
