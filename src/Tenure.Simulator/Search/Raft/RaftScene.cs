using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

/// <summary>The beginning of a search, with three members and the content of their disks, and the limits of the search.</summary>
internal sealed record RaftScene(
    string Name, RaftBounds Bounds, int MaxAppendBytes, IReadOnlyList<(HardState State, IReadOnlyList<Entry> Log)> Disks)
{
    private const int Large = 1 << 20;

    /// <summary>
    /// All deadlines have always passed, so the search decides when a timeout happens. So members cannot hold back
    /// their votes.
    /// </summary>
    private static readonly RaftOptions Timeless = new()
    {
        Id = NodeId.None,
        HeartbeatInterval = TimeSpan.Zero,
        ElectionTimeoutMin = TimeSpan.Zero,
        ElectionTimeoutMax = TimeSpan.Zero,
        CheckQuorum = false,
        HeartbeatsOvertake = false,
        ActOnRefusedConnections = false,
    };

    private static readonly RaftBounds AfterTwoTerms =
        new(Terms: 4, Timeouts: 2, Proposals: 0, Crashes: 0, Writes: 1, Heartbeats: 0, PreVote: false);

    private static readonly IReadOnlyList<(HardState State, IReadOnlyList<Entry> Log)> Empty = [Disk(), Disk(), Disk()];

    /// <summary>From empty disks: all ways in which an election can succeed or fail.</summary>
    public static RaftScene Elections { get; } = new(
        "raft, elections",
        new RaftBounds(Terms: 2, Timeouts: 6, Proposals: 0, Crashes: 1, Writes: 9, Heartbeats: 0, PreVote: false),
        Large,
        Empty);

    /// <summary>From empty disks: one command, and all ways to lose it.</summary>
    public static RaftScene Replication { get; } = new(
        "raft, one proposal",
        new RaftBounds(Terms: 2, Timeouts: 2, Proposals: 1, Crashes: 0, Writes: 9, Heartbeats: 0, PreVote: false),
        Large,
        Empty);

    /// <summary>
    /// Two leaders have come and gone without replicating anything, as in figure 8 of the paper (§5.4.2). Entries are
    /// sent one by one, so that the entries of the old term have an effect.
    /// </summary>
    public static RaftScene FigureEight { get; } = new(
        "raft, figure 8", AfterTwoTerms, MaxAppendBytes: 1, [Disk(2, 1), Disk(2, 2), Disk(2)]);

    /// <summary>A log of an old term is longer than the log of a newer term. The newer term counts for more (§5.4.1).</summary>
    public static RaftScene LongerLog { get; } = new(
        "raft, a longer log of an older term", AfterTwoTerms, Large, [Disk(2, 1, 1, 1), Disk(2, 2), Disk(2)]);

    /// <summary>From empty disks: one command, and a crash at any moment.</summary>
    public static RaftScene Crash { get; } = new(
        "raft, one proposal and a crash",
        new RaftBounds(Terms: 2, Timeouts: 2, Proposals: 1, Crashes: 1, Writes: 0, Heartbeats: 0, PreVote: false),
        Large,
        Empty);

    /// <summary>
    /// From empty disks: old responses reach a member when it campaigns or leads again, and has lost what they were
    /// about.
    /// </summary>
    public static RaftScene LateResponses { get; } = new(
        "raft, late responses",
        new RaftBounds(Terms: 2, Timeouts: 2, Proposals: 0, Crashes: 1, Writes: 1, Heartbeats: 0, PreVote: false)
        {
            KeepsLateResponses = true,
        },
        Large,
        Empty);

    /// <summary>
    /// From empty disks: everything together. The disks complete each write at once. Nevertheless, the search needs
    /// more memory than a usual machine has. It is for people with a larger machine, or with a better way to remove
    /// states.
    /// </summary>
    public static RaftScene Everything { get; } = new(
        "raft, two proposals and a crash",
        new RaftBounds(Terms: 2, Timeouts: 2, Proposals: 2, Crashes: 1, Writes: 0, Heartbeats: 0, PreVote: false),
        Large,
        Empty);

    public static IReadOnlyList<RaftScene> All { get; } = [FigureEight, LongerLog, Elections, Replication, Crash, LateResponses];

    public SearchResult Run(int maxStates, Action<string, long, int>? progress)
    {
        var space = new RaftSpace(Bounds, Timeless with { MaxAppendBytes = MaxAppendBytes }, Disks);
        return BreadthFirst.Run(Name, Bounds.ToString(), space, maxStates, (states, depth) => progress?.Invoke(Name, states, depth));
    }

    /// <summary>Creates a disk from its term and the terms of its entries, as in the figures of the paper.</summary>
    private static (HardState State, IReadOnlyList<Entry> Log) Disk(ulong term = 0, params ulong[] entries) => (
        new HardState(new Term(term), NodeId.None, LogIndex.Zero),
        [.. entries.Select((each, place) => new Entry(new Term(each), new LogIndex((ulong)place + 1), EntryKind.NoOp, default))]);
}
