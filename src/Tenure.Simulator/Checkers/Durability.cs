using Tenure.Simulator.Histories;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks that durable data stays. A member that restarts must find everything that its disk had confirmed, its vote,
/// and the entries that it had acknowledged. Entries that a leader calls committed must be on the disks of a majority.
/// </summary>
internal sealed class Durability
{
    public const string Name = "durability";

    private readonly Dictionary<ulong, Promises> _promises = [];

    /// <summary>A member has sent a vote.</summary>
    public void Voted(ulong member, ulong term, ulong candidate)
    {
        Promises promises = Of(member);
        if (term >= promises.VotedIn) (promises.VotedIn, promises.VotedFor) = (term, candidate);
    }

    /// <summary>A member has acknowledged everything up to this entry.</summary>
    public void Acknowledged(ulong member, ulong index, ulong term)
    {
        Promises promises = Of(member);
        if (index >= promises.AcknowledgedIndex) (promises.AcknowledgedIndex, promises.AcknowledgedTerm) = (index, term);
    }

    /// <summary>A member cuts off its log, because a later leader requested it. The entries there were never committed.</summary>
    public void Truncated(ulong member, ulong from, ObservedLog log)
    {
        Promises promises = Of(member);
        if (from == 0 || promises.AcknowledgedIndex < from) return;
        (promises.AcknowledgedIndex, promises.AcknowledgedTerm) = (from - 1, log.TermAt(from - 1));
    }

    /// <summary>A fault has destroyed confirmed data, so the member need not have it any more.</summary>
    public void Forgive(ulong member) => _promises[member] = new Promises { IsForgiven = true };

    /// <summary>
    /// A member starts with this data on its disk. <paramref name="before"/> is what was known about its log when it
    /// ended.
    /// </summary>
    public Violation? Recovered(ulong member, ulong term, ulong vote, ObservedLog before, ObservedLog now)
    {
        Promises promises = Of(member);
        if (promises.IsForgiven)
        {
            promises.IsForgiven = false;
            return null;
        }

        if (term < promises.VotedIn || (term == promises.VotedIn && promises.VotedFor != 0 && vote != promises.VotedFor))
            return Lost($"the vote for {promises.VotedFor} in term {promises.VotedIn}; it recovered a vote for {vote} in term {term}");
        // A snapshot from the leader is committed, so the entries after one that conflicts with it can never be.
        if (now.Supersedes(before))
        {
            (promises.AcknowledgedIndex, promises.AcknowledgedTerm) = (0, 0);
            return null;
        }

        if (!now.Holds(promises.AcknowledgedIndex, promises.AcknowledgedTerm))
            return Lost($"entry {promises.AcknowledgedIndex}@{promises.AcknowledgedTerm}, which it had acknowledged; "
                + $"its log ends at {now.LastIndex}");
        return now.Holds(before.DurableIndex, before.TermAt(before.DurableIndex))
            ? null
            : Lost($"entry {before.DurableIndex}, which its disk had confirmed; its log ends at {now.LastIndex}");

        Violation Lost(string what) => new(Name, $"member {member} lost {what}");
    }

    /// <summary>
    /// A leader calls an entry committed. A majority of each set of voters must have it on disk. There is one set, or
    /// two with a joint configuration.
    /// </summary>
    public static Violation? Committed(
        ulong leader, ulong index, ulong term, IReadOnlyList<IReadOnlyList<ulong>> voterSets, Func<ulong, ObservedLog> logOf)
    {
        foreach (IReadOnlyList<ulong> voters in voterSets)
        {
            int holders = 0;
            foreach (ulong voter in voters)
                if (logOf(voter).HoldsDurably(index, term)) holders++;
            if (holders * 2 > voters.Count) continue;
            return new Violation(
                Name, $"leader {leader} calls entry {index}@{term} committed, but only {holders} of {voters.Count} voters have it on disk");
        }

        return null;
    }

    private Promises Of(ulong member)
    {
        if (!_promises.TryGetValue(member, out Promises? promises)) _promises.Add(member, promises = new Promises());
        return promises;
    }

    private sealed class Promises
    {
        public ulong VotedIn { get; set; }

        public ulong VotedFor { get; set; }

        public ulong AcknowledgedIndex { get; set; }

        public ulong AcknowledgedTerm { get; set; }

        public bool IsForgiven { get; set; }
    }
}
