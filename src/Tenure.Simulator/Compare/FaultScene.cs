namespace Tenure.Simulator.Compare;

/// <summary>One fault for the leader of five candidates.</summary>
/// <param name="Name">The name of the fault, in one word.</param>
/// <param name="Begin">Begins the fault.</param>
/// <param name="End">Ends the fault after <see cref="Lasting"/>.</param>
internal sealed record FaultScene(string Name, string Text, Action<Trial, Candidate> Begin, Action<Trial, Candidate> End)
{
    private const int CandidateCount = 5;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Afterwards = TimeSpan.FromSeconds(4);

    public static IReadOnlyList<FaultScene> All { get; } =
    [
        new("kill", "the leader's process is killed, and back after 4 s", Kill, (_, leader) => leader.Start()),
        new("pause", "the leader's process is paused for 4 s", (_, leader) => leader.Pause(), (_, leader) => leader.Resume()),
        new("partition", "the leader and one other are cut off for 4 s", Cut, (trial, leader) => trial.Arena.Heal(Minority(leader))),
    ];

    public FaultOutcome Play(string protocol, IEnumerable<ulong> seeds)
    {
        var trials = new List<(Observations Seen, WriteCounter Writes, bool HasTokens)>();
        foreach (ulong seed in seeds) trials.Add(Play(protocol, seed));

        bool hasTokens = trials.All(trial => trial.HasTokens);
        return new FaultOutcome(
            protocol,
            Name,
            Statistics.Of(trials.Select(trial => trial.Seen.WithoutLeader.TotalMilliseconds)),
            Statistics.Of(trials.Select(trial => trial.Seen.TwoLeaders.TotalMilliseconds)),
            trials.Sum(trial => trial.Writes.Arrived),
            trials.Sum(trial => trial.Writes.Stale),
            hasTokens ? trials.Sum(trial => trial.Writes.StalePastFence) : null);
    }

    private (Observations Seen, WriteCounter Writes, bool HasTokens) Play(string protocol, ulong seed)
    {
        var trial = new Trial(protocol, CandidateCount, seed);
        trial.RunUntilAgreed();
        trial.BeginWriting();
        trial.Arena.RunUntil(trial.Arena.Now + Settling);
        Candidate leader = trial.RunUntilAgreed();
        bool hasTokens = leader.Token is not null;
        int[] cut = Name == "partition" ? Minority(leader) : [];

        Begin(trial, leader);
        Observations during = trial.Watch(Lasting, candidate => !cut.Contains(candidate.Number));
        End(trial, leader);
        Observations after = trial.Watch(Afterwards, _ => true);
        return (
            new Observations(during.WithoutLeader + after.WithoutLeader, during.TwoLeaders + after.TwoLeaders),
            trial.Writes,
            hasTokens);
    }

    private static void Kill(Trial trial, Candidate leader)
    {
        leader.Kill();
        // The other processes notice first that the connection is closed, and then that the port refuses connections.
        trial.Arena.Scheduler.After(TimeSpan.FromMilliseconds(3), () => trial.Contest.Refuse(leader.Number));
    }

    private static void Cut(Trial trial, Candidate leader) => trial.Arena.Cut(Minority(leader));

    private static int[] Minority(Candidate leader) => [leader.Number, (leader.Number + 1) % CandidateCount];
}

/// <param name="WithoutLeader">The time without a leader in milliseconds, one number for each trial.</param>
/// <param name="TwoLeaders">The time in which more than one process considered itself leader, in milliseconds.</param>
/// <param name="Writes">The number of writes in all trials.</param>
/// <param name="Stale">The number of writes that came after a write of a later leader.</param>
/// <param name="StalePastFence">How many of these a fence would have accepted; null if there is no token for a fence.</param>
internal sealed record FaultOutcome(
    string Protocol, string Scene, Statistics WithoutLeader, Statistics TwoLeaders, int Writes, int Stale, int? StalePastFence);
