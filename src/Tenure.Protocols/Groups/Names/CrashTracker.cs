using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>
/// Finds a name that ends its owner's process. A stack overflow or the OOM killer leaves no time to say which one it was. So a
/// member stores which suspects it starts before it starts them, and starts those of several crashes in steps. Each further
/// crash then points to the last step, whose suspects the next owner divides into smaller steps.
/// </summary>
internal sealed class CrashTracker(MemberSettings settings, MemberState self)
{
    /// <summary>An ordinary failover is not delayed.</summary>
    private const int CrashesForSteps = 2;

    private const int MaxSteps = 8;

    /// <summary>With more names than this, whole partitions are the suspects.</summary>
    private const int MaxSplitNames = 128;

    private static readonly TimeSpan FirstStepTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxStepTime = TimeSpan.FromSeconds(32);

    /// <summary>A name that has run this long is no suspect any more.</summary>
    private static readonly TimeSpan Probation = TimeSpan.FromMinutes(1);

    /// <summary>The crashes that this member has seen. Each is counted by the write that removes the crashed member's report.</summary>
    private readonly List<(MemberState Member, int[] Partitions, long Version)> _crashes = [];

    private Dictionary<NameId, MonotonicTime> _startedAt = [];

    /// <summary>The suspects of this member's partitions for which it lists no name.</summary>
    private Dictionary<NameId, MonotonicTime> _unlistedSince = [];

    private ILookup<int, Suspect> _suspects = Array.Empty<Suspect>().ToLookup(suspect => suspect.Id.Partition);
    private MonotonicTime _nextStepAt = MonotonicTime.LongAgo;
    private ushort _lastStep;

    /// <summary>The rank of the suspects that are being started in steps, and how many start in each; null while none waits.</summary>
    private (int Rank, int StepSize)? _trial;

    /// <summary>When <see cref="Propose"/> has something new to say, without any report.</summary>
    public MonotonicTime NextDeadline { get; private set; } = MonotonicTime.Never;

    public bool HasUncountedCrash => _crashes.Count > 0;

    private bool IsEnabled => settings.SetAsideTime > TimeSpan.Zero;

    public void Observe(GroupState before, GroupState state)
    {
        if (settings.IgnoresCrashes) return;
        foreach (MemberState member in CrashRules.Expired(before, state).Where(_ => IsEnabled))
        {
            int[] owned = [.. Enumerable.Range(0, before.Owners.Length).Where(partition => before.Owners[partition] == member.Seat)];
            _crashes.Add((member, owned, state.Version));
        }

        // A member without access to the record never counts any.
        _crashes.RemoveRange(0, Math.Max(0, _crashes.Count - GroupLayout.MaxMembers));
    }

    /// <inheritdoc cref="NamesView.Observe(NamesState, long)"/>
    public void Observe(NamesState state, long readAfter, MonotonicTime now)
    {
        _crashes.RemoveAll(crash => crash.Version <= readAfter && state.ReportOf(crash.Member) is null);
        _suspects = state.Suspects.ToLookup(suspect => suspect.Id.Partition);
        Suspect[] own = [.. state.Suspects.Where(suspect => suspect.RunsOn == self.Id)];
        _startedAt = own.ToDictionary(suspect => suspect.Id, suspect => _startedAt.GetValueOrDefault(suspect.Id, now));
        Suspect last = own.DefaultIfEmpty().MaxBy(suspect => suspect.Step);
        if (last.Step <= _lastStep) return;
        _lastStep = last.Step;
        _nextStepAt = now + StepTime(last);
    }

    /// <summary>Returns the name's own entry, or else that of its partition.</summary>
    public Suspect? Find(WorkKey key)
    {
        Suspect? found = null;
        foreach (Suspect suspect in _suspects[key.Partition])
        {
            if (suspect.Id.IsWholePartition) found = suspect;
            else if (suspect.Id == NameId.Of(key)) return suspect;
        }

        return found;
    }

    public bool Allows(WorkKey key) => !HasUncountedCrash && (Find(key) is not { } suspect || suspect.RunsOn == self.Id);

    /// <summary>Whether repeated crashes delay the name. One that was just released starts with the next step.</summary>
    public bool WaitsForStep(WorkKey key) =>
        Find(key) is { Crashes: >= CrashesForSteps, RunsOn: 0, Blames: < CrashRules.BlamesToSetAside };

    /// <summary>A name that still waits for its turn cannot crash, so its step and its probation begin later.</summary>
    public void Postpone(WorkKey key, MonotonicTime earliestStart)
    {
        if (Find(key) is not { } suspect) return;
        _startedAt[suspect.Id] = earliestStart;
        MonotonicTime stepEnd = earliestStart + (suspect.Step == 0 ? FirstStepTime : StepTime(suspect));
        if (_nextStepAt < stepEnd) _nextStepAt = stepEnd;
    }

    /// <summary>Returns the suspects that the record should have. The write must also remove the reports of former members.</summary>
    /// <param name="state">The last state of the record.</param>
    /// <param name="list">This member's list.</param>
    /// <param name="keeps">Whether this member owns a partition, and is not giving it away.</param>
    /// <param name="now">The time.</param>
    /// <param name="date">The date, in Unix milliseconds.</param>
    public ImmutableArray<Suspect> Propose(NamesState state, OwnList list, Func<int, bool> keeps, MonotonicTime now, long date)
    {
        NextDeadline = MonotonicTime.Never;
        if (!IsEnabled) return [];
        List<Suspect> suspects = [.. state.Suspects];
        foreach ((MemberState member, int[] partitions, _) in _crashes)
        {
            if (state.ReportOf(member) is not { } report) continue;
            IEnumerable<int> withNames = partitions.Where(partition => report.Summary[partition].Count > 0);
            CrashRules.Count(suspects, member.Id, withNames, settings.SetAsideTime, date);
        }

        // This process has outlived these memberships, so an outage or a pause has ended them.
        suspects.RemoveAll(suspect => settings.FormerIds.Contains(suspect.CrashedOn));
        suspects.RemoveAll(suspect => suspect.RunsOn == self.Id && HasPassed(_startedAt[suspect.Id] + Probation));
        Replace(suspects, IsDueForRelease, suspect => suspect with { Until = 0 });

        HashSet<NameId> ids = [.. suspects.Select(suspect => suspect.Id)];
        Split(suspects, suspect => MayStart(suspect) && NamesOf(suspect).Any(), NamesOf);
        ids.UnionWith(suspects.Select(suspect => suspect.Id));

        // The crashed member may have listed more than this one. Its replacement then takes the partition back.
        _unlistedSince = suspects.Where(suspect => MayStart(suspect) && !NamesOf(suspect).Any())
            .ToDictionary(suspect => suspect.Id, suspect => _unlistedSince.GetValueOrDefault(suspect.Id, now));
        suspects.RemoveAll(suspect => IsUnlisted(suspect) && HasPassed(_unlistedSince[suspect.Id] + Probation));

        // If a step began together with the suspects of a first crash, it would get the blame for them.
        bool startsNew = suspects.Exists(each => Waits(each) && each is { Crashes: < CrashesForSteps, RunsOn: 0 });
        if (startsNew && _nextStepAt < now + FirstStepTime) _nextStepAt = now + FirstStepTime;

        // A suspect that comes from a living member has had its step.
        Replace(
            suspects,
            suspect => Waits(suspect) && (suspect.Crashes < CrashesForSteps || suspect.RunsOn != 0),
            suspect => suspect with { RunsOn = self.Id, Step = 0 });
        if (!suspects.Exists(Waits)) _trial = null;
        else if (HasPassed(_nextStepAt)) StartStep(suspects, [.. suspects.Where(Waits)]);
        return [.. suspects];

        bool IsUnlisted(Suspect suspect) => _unlistedSince.ContainsKey(suspect.Id);

        bool Waits(Suspect suspect) => MayStart(suspect) && !IsUnlisted(suspect);

        bool MayStart(Suspect suspect) =>
            suspect.RunsOn != self.Id && !suspect.IsSetAside && keeps(suspect.Id.Partition);

        bool IsDueForRelease(Suspect suspect) => suspect.IsSetAside && keeps(suspect.Id.Partition)
            && HasPassed(now + TimeSpan.FromMilliseconds(Math.Max(0, suspect.Until - date)));

        IEnumerable<NameId> NamesOf(Suspect suspect) => list.KeysOf(suspect.Id.Partition).Select(NameId.Of).Distinct()
            .Where(id => suspect.Id.IsWholePartition ? !ids.Contains(id) : id == suspect.Id);

        bool HasPassed(MonotonicTime time)
        {
            if (time > now) NextDeadline = MonotonicTime.Earlier(NextDeadline, time);
            return now >= time;
        }
    }

    public bool IsOfCrashedMember(MemberReport report) => _crashes.Exists(crash => report.IsOf(crash.Member));

    /// <summary>The culprit was in each crash, and probably in the last step before it.</summary>
    private static int RankOf(Suspect suspect) => (suspect.Crashes << 16) | suspect.Step;

    /// <summary>A name that takes a while to end its process is found only when the steps are longer than that.</summary>
    private static TimeSpan StepTime(Suspect suspect) =>
        FirstStepTime * Math.Clamp(Math.Pow(2, suspect.Crashes - CrashesForSteps - 1), 1, MaxStepTime / FirstStepTime);

    private static void Replace(List<Suspect> suspects, Func<Suspect, bool> isChosen, Func<Suspect, Suspect> change)
    {
        for (int i = 0; i < suspects.Count; i++)
        {
            if (isChosen(suspects[i])) suspects[i] = change(suspects[i]);
        }
    }

    /// <summary>Gives the names of the most suspicious partitions entries of their own, if they are few.</summary>
    private static void Split(List<Suspect> suspects, Func<Suspect, bool> waits, Func<Suspect, IEnumerable<NameId>> namesOf)
    {
        int rank = suspects.Where(waits).Select(RankOf).DefaultIfEmpty().Max();
        Suspect[] wholes =
            [.. suspects.Where(suspect => suspect.Id.IsWholePartition && RankOf(suspect) == rank && waits(suspect))];
        Suspect[] names = [.. wholes.SelectMany(whole => namesOf(whole).Select(id => whole with { Id = id })).Take(MaxSplitNames + 1)];
        if (names.Length > MaxSplitNames || suspects.Count + names.Length > NamesFormat.MaxSuspects) return;
        suspects.AddRange(names);
    }

    /// <summary>The suspects with the highest rank start in equal steps, and all others in one more.</summary>
    private void StartStep(List<Suspect> suspects, Suspect[] waiting)
    {
        int rank = waiting.Max(RankOf);
        Suspect[] highest = [.. waiting.Where(suspect => RankOf(suspect) == rank)];
        if (_trial is null || rank > _trial.Value.Rank)
        {
            int steps = Math.Clamp((int)(MaxStepTime / StepTime(highest[0])), 2, MaxSteps);
            _trial = (rank, (highest.Length + steps - 1) / steps);
        }

        HashSet<Suspect> chosen = [.. rank == _trial.Value.Rank ? highest.Take(_trial.Value.StepSize) : waiting];
        ushort step = ushort.CreateSaturating(_lastStep + 1);
        Replace(suspects, chosen.Contains, suspect => suspect with { RunsOn = self.Id, Step = step });
    }
}
