namespace Tenure.Protocols;

/// <summary>
/// Keeps the names that a list has lost while their removal is in doubt. A doubt begins with a read that lacks over half of the
/// names: a database that is being restored, or a cache that is being filled, returns such a list without an error.
/// docs/dev/adr/0067 has the reasons for the rules.
/// </summary>
/// <param name="spacing">The least time between two reads that count. So refreshes add names, but hasten no removal.</param>
internal sealed class RemovalHold(TimeSpan spacing)
{
    /// <summary>A removal applies after this many reads, counted from the last one in which a lost name has returned.</summary>
    public const int QuietReads = 3;

    /// <summary>After this many reads it applies although names still return.</summary>
    public const int MaxReads = 30;

    /// <summary>Completes a message about a list that has lost over half of its names.</summary>
    public static readonly string Outlook =
        $"their removal applies after {QuietReads} reads in which none returns, and after {MaxReads} reads at the latest";

    /// <summary>The names that all reads of the doubt have lacked. It never grows, so a name that flaps returns only once.</summary>
    private HashSet<string> _lost = [];

    private int _reads;
    private int _quietReads;
    private MonotonicTime _nextCountAt;

    public bool IsHolding => _lost.Count > 0;

    /// <summary>Returns the time until a read counts, or null if no removal is in doubt.</summary>
    public TimeSpan? UntilNextRead(MonotonicTime now) => !IsHolding ? null : now < _nextCountAt ? _nextCountAt - now : TimeSpan.Zero;

    public void CountNextRead() => _nextCountAt = MonotonicTime.LongAgo;

    /// <summary>Returns the names to use from now on: those that were read, and those whose removal is in doubt.</summary>
    /// <param name="present">The names in use.</param>
    /// <param name="read">The names that the source has returned.</param>
    /// <param name="maxCount">Added names that do not fit beside the kept ones wait for the end of the doubt.</param>
    /// <param name="now">The time.</param>
    public HashSet<string> Apply(IReadOnlyCollection<string> present, IReadOnlyCollection<string> read, int maxCount, MonotonicTime now)
    {
        HashSet<string> listed = [.. read];
        HashSet<string> kept = [.. present];
        if (IsHolding) kept.ExceptWith(TakeConfirmed(listed, now));
        if (!IsHolding) DoubtIfShrunk(kept, listed, now);
        if (!IsHolding) return listed;

        string[] added = [.. read.Where(name => !kept.Contains(name)).Take(maxCount - kept.Count)];
        kept.UnionWith(added);
        return kept;
    }

    /// <summary>Returns the names whose removal this read confirms, which ends the doubt.</summary>
    private HashSet<string> TakeConfirmed(HashSet<string> listed, MonotonicTime now)
    {
        bool isRefilling = _lost.RemoveWhere(listed.Contains) > 0;
        if (isRefilling) _quietReads = 0;
        if (now >= _nextCountAt) Count(now);
        if (_quietReads < QuietReads && _reads < MaxReads) return [];
        HashSet<string> confirmed = _lost;
        _lost = [];
        return confirmed;
    }

    private void DoubtIfShrunk(HashSet<string> kept, HashSet<string> listed, MonotonicTime now)
    {
        HashSet<string> lost = [.. kept.Where(name => !listed.Contains(name))];
        if (lost.Count * 2 <= kept.Count) return;
        _lost = lost;
        _reads = 0;
        _quietReads = 0;
        Count(now);
    }

    private void Count(MonotonicTime now)
    {
        _reads++;
        _quietReads++;
        _nextCountAt = now + spacing;
    }
}
