using Tenure.Raft;

namespace Tenure.Simulator.Compare.Tuning;

/// <summary>One attempt of a Raft cluster to elect a leader: a term, and the votes of everybody who campaigned in it.</summary>
/// <param name="At">When the first candidate of the term requested votes.</param>
/// <param name="Votes">The number of votes for each candidate, by the member's number. The first member has number 1.</param>
/// <param name="Winner">The member that leads in this term; null if nobody got a majority.</param>
internal sealed record VoteCount(ulong Term, TimeSpan At, IReadOnlyDictionary<int, int> Votes, int? Winner)
{
    public const int Members = 5;

    /// <summary>Without a leader after this time, the run ends.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// Starts all members at the same moment, and returns all attempts until one of them leads. Each member draws its
    /// timeout between the two given ones.
    /// </summary>
    public static IReadOnlyList<VoteCount> Run(TimeSpan minTimeout, TimeSpan maxTimeout, ulong seed)
    {
        var arena = new Arena(seed, Members);
        var timings = new RaftOptions { Id = NodeId.None, ElectionTimeoutMin = minTimeout, ElectionTimeoutMax = maxTimeout };
        var contest = new RaftContest(arena, Members, timings);
        SortedDictionary<ulong, Tally> terms = [];
        contest.Sent += message => Count(terms, message, arena.Now);
        contest.Start();
        while (!terms.Values.Any(term => term.Winner is not null) && arena.Now < WaitTimeout) arena.RunUntil(arena.Now + Sample);
        return [.. terms.Select(term => new VoteCount(term.Key, term.Value.At, term.Value.Votes, term.Value.Winner))];
    }

    private static void Count(SortedDictionary<ulong, Tally> terms, Message message, TimeSpan now)
    {
        if (message is not (VoteRequest or VoteResponse { Granted: true } or AppendRequest)) return;
        if (!terms.TryGetValue(message.Term.Value, out Tally? term)) terms.Add(message.Term.Value, term = new Tally(now));
        if (message is VoteRequest) term.Votes.TryAdd((int)message.From.Value, 1); // A candidate votes for itself.
        else if (message is VoteResponse) term.Votes[(int)message.To.Value]++;
        else term.Winner ??= (int)message.From.Value;
    }

    private sealed class Tally(TimeSpan at)
    {
        public TimeSpan At => at;

        public SortedDictionary<int, int> Votes { get; } = [];

        public int? Winner { get; set; }
    }
}
