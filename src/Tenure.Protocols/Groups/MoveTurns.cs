using static Tenure.Protocols.Groups.GroupState;

namespace Tenure.Protocols.Groups;

/// <summary>
/// Says when a member stops the work that it gives to each successor. Each pair of giver and taker has a turn of its own.
/// Otherwise the givers' writes would conflict, and all takers would raise their fences at once, while the partitions have no
/// owner. A turn is only a time, so slow work delays no other turn.
/// </summary>
internal sealed class MoveTurns(byte seat)
{
    private static readonly TimeSpan MaxTurn = TimeSpan.FromMilliseconds(40);

    /// <summary>With many pairs the turns are shorter, so that a member that leaves is not kept waiting.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(800);

    private Dictionary<byte, MonotonicTime> _byTaker = [];

    /// <summary>In a group of names, when the batch of each partition begins.</summary>
    private Dictionary<int, MonotonicTime> _byPartition = [];

    /// <summary>Whether the member has nothing to give.</summary>
    public bool IsEmpty => _byTaker.Count == 0;

    public IEnumerable<MonotonicTime> Times => _byTaker.Values.Concat(_byPartition.Values);

    public bool HasCome(int partition, byte taker, MonotonicTime now) =>
        _byTaker.TryGetValue(taker, out MonotonicTime time) && now >= _byPartition.GetValueOrDefault(partition, time);

    /// <summary>Gives a turn to each new taker. The others keep theirs.</summary>
    public void Observe(GroupState state, MonotonicTime now)
    {
        ReadOnlySpan<byte> owners = state.Owners.AsSpan(), successors = state.Successors.AsSpan();
        SortedSet<(byte Giver, byte Taker)> pairs = [];
        for (int partition = 0; successors[partition..].IndexOfAnyExcept(Nobody) is var offset and >= 0; partition += offset + 1)
            pairs.Add((owners[partition + offset], successors[partition + offset]));

        TimeSpan turn = MaxTurn * pairs.Count > MaxWait ? MaxWait / pairs.Count : MaxTurn;
        _byTaker = pairs.Index().Where(pair => pair.Item.Giver == seat).ToDictionary(
            pair => pair.Item.Taker, pair => _byTaker.GetValueOrDefault(pair.Item.Taker, now + (turn * pair.Index)));
    }

    /// <summary>
    /// Divides the newly planned moves into batches of the size that a taker starts at once. So a name waits for its turn while
    /// it still runs. The batches are larger if they would take longer than <paramref name="maxTime"/>.
    /// </summary>
    public void Spread(GroupState state, int[] weights, StartPacer pace, TimeSpan maxTime, MonotonicTime now)
    {
        Dictionary<int, MonotonicTime> before = _byPartition;
        _byPartition = [];
        foreach ((byte taker, MonotonicTime turn) in _byTaker)
        {
            int[] incoming = [.. Enumerable.Range(0, state.Owners.Length).Where(partition => state.Successors[partition] == taker)];
            int[] own = [.. incoming.Where(partition => state.Owners[partition] == seat)];
            TimeSpan interval = pace.Interval * incoming.DistinctBy(partition => state.Owners[partition]).Count();
            int maxBatches = 1 + (int)(maxTime / interval);
            int size = Math.Max(pace.BatchSize, 1 + (own.Sum(partition => weights[partition]) / maxBatches));
            int names = 0;
            foreach (int partition in own)
            {
                int batch = weights[partition] == 0 ? 0 : names / size;
                _byPartition[partition] = before.GetValueOrDefault(partition, (turn > now ? turn : now) + (interval * batch));
                names += weights[partition];
            }
        }
    }
}
