using Tenure.Raft;

namespace Tenure.Simulator.Compare;

/// <summary>One run of one contest with one fault, observed every millisecond.</summary>
internal sealed class Trial
{
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan WriteEvery = TimeSpan.FromMilliseconds(5);

    /// <summary>The longest time between the check whether the candidate leads and its write.</summary>
    private static readonly TimeSpan MaxThought = TimeSpan.FromMilliseconds(4);

    private static readonly TimeSpan MaxTravel = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly Arena _arena;
    private readonly LeadershipPeriods _periods;
    private readonly World.RandomStream _random;

    /// <param name="raft">The timeouts of the protocol <c>raft</c>; by default those of production.</param>
    public Trial(string protocol, int candidates, ulong seed, RaftOptions? raft = null)
    {
        _arena = new Arena(seed, candidates + LeaseContest.Coordinators);
        Contest = protocol switch
        {
            "bully" => new BullyContest(_arena, candidates),
            "raft" => new RaftContest(_arena, candidates, raft),
            "lease" => new LeaseContest(_arena, candidates),
            _ => throw new ArgumentException($"there is no protocol '{protocol}'", nameof(protocol)),
        };
        _periods = new LeadershipPeriods(Contest.Candidates);
        _random = World.RandomStream.Of(seed, "writers");
        Contest.Start();
    }

    public IContest Contest { get; }

    public WriteCounter Writes { get; } = new();

    public Arena Arena => _arena;

    /// <summary>Runs until all living candidates know the same living leader.</summary>
    public Candidate RunUntilAgreed()
    {
        TimeSpan end = _arena.Now + WaitTimeout;
        while (_arena.Now < end)
        {
            _arena.RunUntil(_arena.Now + Sample);
            if (AgreedLeader() is { } leader) return leader;
        }

        throw new InvalidOperationException($"No leader in {WaitTimeout.TotalSeconds} simulated seconds: seed {_arena.Seed}.");
    }

    /// <summary>From now on, all candidates write while they consider themselves leader.</summary>
    public void BeginWriting()
    {
        foreach (Candidate candidate in Contest.Candidates) WriteAgain(candidate);
    }

    /// <summary>Continues the run and adds up the observations.</summary>
    /// <param name="isReached">Whether clients can reach this candidate. A leader that they cannot reach does not count.</param>
    public Observations Watch(TimeSpan span, Func<Candidate, bool> isReached)
    {
        TimeSpan none = TimeSpan.Zero;
        TimeSpan two = TimeSpan.Zero;
        TimeSpan end = _arena.Now + span;
        while (_arena.Now < end)
        {
            _arena.RunUntil(_arena.Now + Sample);
            _periods.Observe();
            if (!Contest.Candidates.Any(candidate => candidate.ConsidersItselfLeader && !candidate.IsPaused && isReached(candidate)))
                none += Sample;
            if (Contest.Candidates.Count(candidate => candidate.ConsidersItselfLeader) > 1) two += Sample;
        }

        return new Observations(none, two);
    }

    private Candidate? AgreedLeader()
    {
        Candidate[] alive = [.. Contest.Candidates.Where(candidate => candidate.IsAlive)];
        int leader = alive[0].KnownLeader;
        return leader >= 0 && alive.All(candidate => candidate.KnownLeader == leader) && Contest.Candidates[leader].ConsidersItselfLeader
            ? Contest.Candidates[leader]
            : null;
    }

    private void WriteAgain(Candidate candidate) => candidate.HappenAfter(_random.Between(TimeSpan.Zero, 2 * WriteEvery), () =>
    {
        WriteAgain(candidate);
        if (!candidate.ConsidersItselfLeader) return;
        _periods.Observe();
        (int period, ulong? token) = (_periods.Of(candidate), candidate.Token);
        TimeSpan travel = _random.Between(TimeSpan.Zero, MaxTravel);
        candidate.HappenAfter(
            _random.Between(TimeSpan.Zero, MaxThought),
            () => _arena.Scheduler.After(travel, () => Writes.Arrive(period, token)));
    });
}

/// <param name="WithoutLeader">The time without a leader that clients can reach.</param>
/// <param name="TwoLeaders">The time in which more than one candidate considered itself leader.</param>
internal readonly record struct Observations(TimeSpan WithoutLeader, TimeSpan TwoLeaders);
