using Tenure.Raft;

namespace Tenure.Simulator.Search.Raft;

/// <summary>
/// Gives numbers to sets of messages. A message stays in its sender's set after it was sent. It may arrive at any later
/// moment, any number of times, or never. So delays, losses, repetitions and a changed order need no events of their
/// own.
/// </summary>
internal sealed class SentSets(MessageTable messages)
{
    private readonly NumberedSets _sets = new();
    private readonly Dictionary<(int Set, NodeId To), int[]> _to = [];

    public int With(int set, int message) => _sets.With(set, message);

    /// <summary>Returns the messages of the set for one member.</summary>
    public int[] To(int set, NodeId member)
    {
        if (_to.TryGetValue((set, member), out int[]? part)) return part;

        part = [.. _sets[set].Where(message => messages[message].To == member)];
        _to.Add((set, member), part);
        return part;
    }

    public int Where(int set, Predicate<int> isKept) => _sets.Where(set, isKept);

    public int Renamed(int set, int renaming) => _sets.NumberOf(_sets[set].Select(message => messages.Renamed(message, renaming)));
}
