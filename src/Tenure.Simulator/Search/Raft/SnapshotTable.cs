using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

/// <summary>
/// Gives numbers to all possible states of a member. The next state of a member depends only on its own state and the
/// event. So each event is executed at the real node only once for each state of the member, however many states of the
/// whole cluster contain that state.
/// </summary>
internal sealed class SnapshotTable(RaftOptions[] options, MessageTable messages, bool writesAtOnce)
{
    private readonly MemberDriver _driver = new(messages, writesAtOnce);
    private readonly Numbering<UInt128, Known> _known = new();
    private readonly Dictionary<(int Snapshot, uint Event), Outcome> _outcomes = [];

    public MemberSnapshot this[int snapshot] => _known[snapshot].Snapshot;

    /// <summary>Returns a member that starts with this data on its disk.</summary>
    public int Start(int place, HardState saved, IReadOnlyList<Entry> log) =>
        NumberOf(MemberSnapshot.Start(options[place], saved, log), new Origin(-1, default, saved, log));

    public Outcome Next(int snapshot, MemberEvent happened)
    {
        if (_outcomes.TryGetValue((snapshot, happened.Code), out Outcome outcome)) return outcome;

        MemberSnapshot before = this[snapshot];
        var sent = new List<int>();
        MemberSnapshot after = _driver.Carry(before, happened, options[before.Place], sent);
        outcome = new Outcome(NumberOf(after, new Origin(snapshot, happened, default, [])), [.. sent.Distinct().Order()]);
        _outcomes.Add((snapshot, happened.Code), outcome);
        return outcome;
    }

    /// <summary>
    /// Returns the member after all members have exchanged their names. It is created in the same way as the original.
    /// So the search checks that the code treats all members in the same way, by comparing their messages and states.
    /// </summary>
    public int Renamed(int snapshot, int renaming)
    {
        Known known = _known[snapshot];
        if (renaming == 0) return snapshot;
        if (known.Renamed[renaming] is { } number) return number;

        Origin origin = known.Origin;
        number = origin.Snapshot < 0
            ? Start(
                Renaming.Of(known.Snapshot.Place, renaming),
                origin.Saved with { Vote = Renaming.Of(origin.Saved.Vote, renaming) },
                origin.Log)
            : RenamedStep(origin.Snapshot, origin.Event, renaming);
        known.Renamed[renaming] = number;
        return number;
    }

    private int RenamedStep(int before, MemberEvent happened, int renaming)
    {
        Outcome original = Next(before, happened);
        MemberEvent renamed = happened.Kind is MemberEventKind.Deliver or MemberEventKind.Forget
            ? happened with { Detail = messages.Renamed(happened.Detail, renaming) }
            : happened;
        Outcome outcome = Next(Renamed(before, renaming), renamed);
        IEnumerable<int> expected = original.Sent.Select(message => messages.Renamed(message, renaming)).Order();
        if (!outcome.Sent.SequenceEqual(expected) || !this[outcome.Snapshot].IsLike(this[original.Snapshot]))
            throw new InvalidOperationException(
                $"Members are not treated in the same way: n{this[before].Place + 1} and "
                + $"n{this[outcome.Snapshot].Place + 1} differ at {happened}.");
        return outcome.Snapshot;
    }

    private int NumberOf(MemberSnapshot snapshot, Origin origin) => _known.NumberOf(snapshot.Digest(), new Known(snapshot, origin));

    /// <summary>The result of an event: the new state of the member, and the numbers of its messages.</summary>
    public readonly record struct Outcome(int Snapshot, int[] Sent);

    /// <summary>How a state was created for the first time: by an event, or by a start from a disk.</summary>
    private readonly record struct Origin(int Snapshot, MemberEvent Event, HardState Saved, IReadOnlyList<Entry> Log);

    private sealed record Known(MemberSnapshot Snapshot, Origin Origin)
    {
        public int?[] Renamed { get; } = new int?[Renaming.Count];
    }
}
