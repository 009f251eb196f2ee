using Tenure.Raft;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Compare.Tuning;

/// <summary>What an election timeout costs: a long one when the leader dies, and a short one when the leader only pauses.</summary>
/// <param name="WithoutLeader">The time from the death of the leader's machine to the next leader, in milliseconds.</param>
/// <param name="Deposed">How many times a healthy cluster changed its leader in one minute.</param>
internal sealed record TimeoutChoice(TimeSpan Heartbeat, TimeSpan MinTimeout, TimeSpan MaxTimeout, Statistics WithoutLeader, int Deposed)
{
    private const int Members = 5;
    private const int Deaths = 20;

    /// <summary>The longest pause of the leader's process, such as for a garbage collection. There is one each second.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>The timeouts that are compared, as multiples of the heartbeat. Their proportions are those of production.</summary>
    private static readonly int[] Heartbeats = [10, 30, 100, 300, 1000];

    public static IEnumerable<TimeoutChoice> All() => Heartbeats.Select(milliseconds => Try(TimeSpan.FromMilliseconds(milliseconds)));

    private static TimeoutChoice Try(TimeSpan heartbeat)
    {
        var timings = new RaftOptions
        {
            Id = NodeId.None,
            HeartbeatInterval = heartbeat,
            ElectionTimeoutMin = 3 * heartbeat,
            ElectionTimeoutMax = 5 * heartbeat,
        };
        Statistics withoutLeader = Statistics.Of(Enumerable.Range(1, Deaths).Select(seed => AfterDeath(timings, (ulong)seed)));
        return new TimeoutChoice(heartbeat, timings.ElectionTimeoutMin, timings.ElectionTimeoutMax, withoutLeader, CountChanges(timings));
    }

    /// <summary>The machine dies with its process, so no connection is refused, and only silence reveals its end.</summary>
    private static double AfterDeath(RaftOptions timings, ulong seed)
    {
        var trial = new Trial("raft", Members, seed, timings);
        trial.RunUntilAgreed();
        trial.Arena.RunUntil(trial.Arena.Now + Settling + RandomStream.Of(seed, "death").Between(TimeSpan.Zero, timings.HeartbeatInterval));
        trial.RunUntilAgreed().Kill();
        TimeSpan death = trial.Arena.Now;
        while (!trial.Contest.Candidates.Any(candidate => candidate.ConsidersItselfLeader)) trial.Arena.RunUntil(trial.Arena.Now + Sample);
        return (trial.Arena.Now - death).TotalMilliseconds;
    }

    private static int CountChanges(RaftOptions timings)
    {
        var trial = new Trial("raft", Members, seed: 1, timings);
        trial.RunUntilAgreed();
        RandomStream random = RandomStream.Of(1, "pauses");
        HashSet<ulong?> terms = [];
        TimeSpan end = trial.Arena.Now + Minute;
        for (TimeSpan pause = trial.Arena.Now + Settling; trial.Arena.Now < end; trial.Arena.RunUntil(trial.Arena.Now + Sample))
        {
            terms.UnionWith(
                trial.Contest.Candidates.Where(candidate => candidate.ConsidersItselfLeader).Select(candidate => candidate.Token));
            if (trial.Arena.Now < pause) continue;
            pause += Settling;
            if (trial.Contest.Candidates.FirstOrDefault(candidate => candidate.ConsidersItselfLeader) is not { } leader) continue;
            leader.Pause();
            trial.Arena.Scheduler.After(random.Between(MinPause, MaxPause), leader.Resume);
        }

        return terms.Count - 1;
    }
}
