namespace Tenure.Dashboard;

/// <summary>Counts the refused writes of each former leadership. Any thread may use it.</summary>
internal sealed class RefusedWriteList
{
    /// <summary>How many leaderships are kept. A new one replaces the one whose last write is the oldest.</summary>
    public const int Capacity = 100;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Election, long Token), RefusedRow> _rows = [];

    /// <summary>How many writes were refused.</summary>
    public long Count { get; private set; }

    /// <summary>The former leaders that tried to write, the last one first.</summary>
    public RefusedRow[] All()
    {
        lock (_gate) return [.. _rows.Values.OrderByDescending(row => row.Last)];
    }

    public void Add(string election, string? holder, long token, string key, DateTimeOffset now)
    {
        lock (_gate)
        {
            Count++;
            if (_rows.TryGetValue((election, token), out RefusedRow? known))
            {
                _rows[(election, token)] = known with { Last = now, Writes = known.Writes + 1 };
                return;
            }

            if (_rows.Count == Capacity) _rows.Remove(_rows.MinBy(row => row.Value.Last).Key);
            _rows[(election, token)] = new RefusedRow(election, holder, token, key, now, now, Writes: 1);
        }
    }
}

/// <summary>
/// The refused writes of one leadership, whose holder is null if it is unknown. The key is what the first write would
/// have changed: a key of the server, or in an application the kind of the fence.
/// </summary>
internal sealed record RefusedRow(
    string Election, string? Holder, long Token, string Key, DateTimeOffset First, DateTimeOffset Last, long Writes);
