using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>
/// What a member knows of the second record, and whether that is recent enough. No transaction spans both records, so a giver
/// writes its holds before it gives, and a taker reads them after it has gained.
/// </summary>
internal sealed class NamesView(MemberState self)
{
    /// <summary>How long a member works without the record after the service has refused it.</summary>
    private static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(30);

    /// <summary>For each partition that was gained since the last read, the version of the group that showed the gain.</summary>
    private readonly Dictionary<int, long> _gains = [];

    /// <summary>The partitions that a write has tried to give away. They may have been elsewhere between two reads.</summary>
    private readonly HashSet<int> _offered = [];

    /// <summary>The holds of other members. They stay if a report is lost with the record.</summary>
    private readonly Dictionary<uint, ImmutableArray<NameId>> _holds = [];

    private ILookup<int, NameId> _held = Array.Empty<NameId>().ToLookup(id => id.Partition);
    private HashSet<NameId> _ownHolds = [];
    private GroupState _group = GroupState.Empty;
    private long _readAfter = -1;
    private long _membersChangedAt;
    private long _sentFrom = -1;
    private bool _hasUnreadWrite;

    /// <summary>Null before the first read, and while the member works without the record.</summary>
    public NamesState? State { get; private set; }

    public MemberReport? Own { get; private set; }

    public bool HasReported { get; private set; }

    /// <summary>A write can land although the requests that should confirm it are refused.</summary>
    public bool MayHaveReport => HasReported || _hasUnreadWrite;

    /// <summary>Whether all listed members have a report, and so follow the rules of the record.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Null if all known lists are equal.</summary>
    public ListCoverage? Coverage { get; private set; }

    /// <summary>When the time after a refusal is over; never if the last request was not refused.</summary>
    public MonotonicTime RefusalEnd { get; private set; } = MonotonicTime.Never;

    /// <summary>Whether the member works like one that does not know the record. Nobody relies on it, because it has no report.</summary>
    public bool IsBypassed => !MayHaveReport && RefusalEnd != MonotonicTime.Never;

    public bool IsInDoubt => _sentFrom == State?.Version;

    /// <summary>Whether a decision waits for a read that begins now.</summary>
    public bool NeedsRead => !IsBypassed && (State is null || _gains.Count > 0 || AwaitsReports);

    /// <summary>Whether a listed member may have a report that was not read yet.</summary>
    public bool AwaitsReports => !IsBypassed && !IsComplete && _readAfter < _membersChangedAt;

    public void Observe(GroupState group)
    {
        if (group.Version == _group.Version) return;
        for (int partition = 0; partition < group.Owners.Length; partition++)
        {
            if (group.Owners[partition] != self.Seat) continue;
            bool wasOwned = partition < _group.Owners.Length && _group.Owners[partition] == self.Seat;
            if (!wasOwned || _offered.Contains(partition)) _gains[partition] = group.Version;
        }

        _offered.Clear();
        if (!group.Members.SequenceEqual(_group.Members)) _membersChangedAt = group.Version;
        _group = group;
        Update();
    }

    /// <param name="state">The state that a request has read or written.</param>
    /// <param name="readAfter">The last version of the group that was reported before that request began.</param>
    public void Observe(NamesState state, long readAfter)
    {
        State = state;
        _readAfter = readAfter;
        _hasUnreadWrite = false;
        foreach ((int partition, long version) in _gains)
        {
            if (version <= readAfter) _gains.Remove(partition);
        }

        if (!IsInDoubt) RefusalEnd = MonotonicTime.Never;
        Update();
        ForgetIfBypassed();
    }

    /// <summary>A request has failed with an error that only an operator can correct.</summary>
    public void Refused(MonotonicTime now)
    {
        RefusalEnd = MonotonicTime.Earlier(RefusalEnd, now + RefusalTime);
        ForgetIfBypassed();
    }

    public void EndBypass() => RefusalEnd = MonotonicTime.Never;

    /// <summary>Notes a write to the group's record.</summary>
    public void Sent(GroupState next)
    {
        for (int partition = 0; partition < _group.Owners.Length; partition++)
        {
            if (_group.Owners[partition] == self.Seat && next.Owners[partition] != self.Seat) _offered.Add(partition);
        }
    }

    /// <summary>Notes a write to the second record.</summary>
    public void Sent()
    {
        _sentFrom = State!.Version;
        _hasUnreadWrite = true;
    }

    /// <summary>Whether a former owner may have holds in this partition that were not read yet.</summary>
    public bool IsUnread(int partition) => !IsBypassed && _gains.ContainsKey(partition);

    /// <summary>Returns the partition's owner if it was never seen with a report. A crash removes a report.</summary>
    public MemberState? OwnerWithoutReport(int partition)
    {
        if (IsComplete || AwaitsReports || partition >= _group.Owners.Length) return null;
        MemberState? owner = _group.MemberAt(_group.Owners[partition]);
        return owner is null || owner.Id == self.Id || _holds.ContainsKey(owner.Id) ? null : owner;
    }

    public bool IsHeldByOther(WorkKey key) => _held.Contains(key.Partition) && _held[key.Partition].Contains(NameId.Of(key));

    public bool HasStoredHold(WorkKey key) => _ownHolds.Count > 0 && _ownHolds.Contains(NameId.Of(key));

    /// <summary>Whether no other member will start this name. A write that is in doubt may still remove the hold.</summary>
    public bool Protects(WorkKey key) => IsComplete && !IsInDoubt && HasStoredHold(key);

    /// <summary>The partitions that must not reach a member without a report, because it would start a held name.</summary>
    public IEnumerable<int> Pinned() => IsComplete || IsBypassed ? [] : _gains.Keys.Concat(_held.Select(holds => holds.Key));

    public bool IsPinnedByHold(int partition) => !IsComplete && !IsBypassed && _held.Contains(partition);

    private void ForgetIfBypassed()
    {
        if (!IsBypassed) return;
        State = null;
        Update();
    }

    private void Update()
    {
        Own = State?.ReportOf(self);
        HasReported |= Own is not null;
        _ownHolds = [.. Own?.Holds ?? []];
        MemberReport[] reports = [.. State?.ReportsOf(_group) ?? []];
        IsComplete = Own is not null && reports.Length == _group.Members.Length;
        Coverage = ListCoverage.Of(Own is null ? reports : [.. reports, Own], _group);

        MemberState[] others = [.. _group.Members.Where(member => member.Id != self.Id)];
        foreach (uint gone in _holds.Keys.Except(others.Select(member => member.Id)).ToArray()) _holds.Remove(gone);
        foreach (MemberState member in others)
        {
            if (State?.ReportOf(member) is { } report) _holds[member.Id] = report.Holds;
        }

        _held = _holds.Values.SelectMany(holds => holds).ToLookup(id => id.Partition);
    }
}
