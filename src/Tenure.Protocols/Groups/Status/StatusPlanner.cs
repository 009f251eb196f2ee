using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>Decides which status pages a member writes.</summary>
/// <param name="token">The token of the member's seat.</param>
internal sealed class StatusPlanner(long token)
{
    /// <summary>A work can restart many times a minute, for days. That rewrites its page only so often.</summary>
    public static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, (StatusPage Page, MonotonicTime At)> _stored = [];

    /// <summary>It never falls, so the highest count that a reader finds is the newest.</summary>
    private int _pageCount = 1;

    /// <summary>When the first change is due that the last plan has postponed; null if there is none.</summary>
    public MonotonicTime? NextDeadline { get; private set; }

    /// <summary>
    /// Returns the pages to write, in their order. The last page comes first, so that a name is on its new page before
    /// it leaves its former one.
    /// </summary>
    public List<(int Number, StatusPage Page)> Plan(ImmutableArray<NameEntry> entries, MonotonicTime now)
    {
        ILookup<int, NameEntry> pages = Spread(entries);
        List<(int, StatusPage)> writes = [];
        NextDeadline = null;
        for (int number = _pageCount - 1; number >= 0; number--)
        {
            StatusPage page = Fill(pages[number]);
            if (DueAt(number, page, now) is not { } due) continue;
            if (due <= now) writes.Add((number, page));
            else NextDeadline = MonotonicTime.Earlier(NextDeadline ?? due, due);
        }

        return writes;
    }

    /// <summary>A write that fails may still take effect, so the page is unknown until it is confirmed.</summary>
    public void Sent(int number) => _stored.Remove(number);

    public void Confirmed(int number, StatusPage page, MonotonicTime now) => _stored[number] = (page, now);

    private static bool Fits(IEnumerable<NameEntry> entries) =>
        entries.Sum(StatusFormat.SizeOf) <= StatusFormat.Capacity;

    /// <summary>A new failure is no mere restart, so a name that keeps failing mostly shows as failing.</summary>
    private static bool HasOnlyRestarted(NameEntry stored, NameEntry entry) => (stored.Phase, entry.Phase) switch
    {
        _ when stored.Name != entry.Name => false,
        (NamePhase.Failing, NamePhase.Failing or NamePhase.Starting or NamePhase.Running) => true,
        (NamePhase.Running, NamePhase.Starting or NamePhase.Running) => stored.Failures > 0 || entry.Failures == 0,
        _ => stored == entry,
    };

    private ILookup<int, NameEntry> Spread(ImmutableArray<NameEntry> entries)
    {
        while (true)
        {
            ILookup<int, NameEntry> pages = entries.ToLookup(entry => StatusFormat.PageOf(entry.Name, _pageCount));
            if (_pageCount == StatusFormat.MaxPages || pages.All(Fits)) return pages;
            _pageCount *= 2;
        }
    }

    private StatusPage Fill(IEnumerable<NameEntry> entries)
    {
        NameEntry[] sorted = [.. entries.OrderBy(entry => entry.Name, StringComparer.Ordinal)];
        if (Fits(sorted)) return new(token, _pageCount, IsTruncated: false, [.. sorted]);

        List<NameEntry> kept = [];
        int room = StatusFormat.Capacity;
        foreach (NameEntry entry in sorted.OrderBy(entry => entry is { Phase: NamePhase.Running, Failures: 0 }))
        {
            room -= StatusFormat.SizeOf(entry);
            if (room >= 0) kept.Add(entry);
        }

        return new(token, _pageCount, IsTruncated: true, [.. kept]);
    }

    /// <summary>Returns null if the page is stored as it is.</summary>
    private MonotonicTime? DueAt(int number, StatusPage page, MonotonicTime now)
    {
        if (!_stored.TryGetValue(number, out var stored)) return now;
        ImmutableArray<NameEntry> before = stored.Page.Entries;
        bool hasSameHeader = stored.Page == page with { Entries = before } && before.Length == page.Entries.Length;
        if (!hasSameHeader) return now;
        if (before.SequenceEqual(page.Entries)) return null;
        bool canWait = before.Zip(page.Entries).All(pair => HasOnlyRestarted(pair.First, pair.Second));
        return canWait ? stored.At + RestartInterval : now;
    }
}
