namespace Tenure.Simulator.Tests.Stories;

/// <summary>The job's ticks and periods, as they follow from what the application and its operator have done. It reads no record.</summary>
internal sealed class Ledger(JobKind kind, Func<DateTime> clock)
{
    private readonly List<KnownTick> _planned = [];
    private readonly Dictionary<DateTime, KnownTick> _byTime = [];

    /// <summary>Those since the last change of the unit, by their starts.</summary>
    private readonly Dictionary<DateTime, Period> _periods = [];

    private Unit _unit;
    private DateTime _countedUpTo;
    private bool _isNextOptional;
    private int _changes;

    /// <summary>Since when the job has existed without a break.</summary>
    private DateTime? _existsSince;

    public JobKind Kind => kind;

    public DateTime Now => clock();

    /// <summary>The last schedule that a replica with the job has had.</summary>
    public Rhythm Rhythm { get; private set; } = Rhythm.Never;

    public HashSet<Rhythm> Rhythms { get; } = [];

    public List<Call> Calls { get; } = [];

    public bool IsPaused => Pauses is [.., { To: null }];

    public List<(DateTime From, DateTime? To)> Pauses { get; } = [];

    public bool HasLeft { get; private set; }

    public DateTime LeftAt { get; private set; }

    /// <summary>Since when nothing has kept the job from running.</summary>
    public DateTime AttendedSince { get; private set; }

    /// <summary>When the job last got <c>@never</c>.</summary>
    public DateTime SwitchedOffAt { get; private set; }

    /// <summary>When anybody last did anything but wait.</summary>
    public DateTime DisturbedAt { get; set; }

    public bool IsRunRequested { get; set; }

    /// <summary>All but the manual ones, the oldest first.</summary>
    public IReadOnlyList<KnownTick> Planned => Count()._planned;

    public IEnumerable<KnownTick> Ticks => Count()._byTime.Values;

    public KnownTick? Find(DateTime time) => Count()._byTime.GetValueOrDefault(time);

    /// <summary>The period that a run serves if it does not know a planned tick: that of the last one before it.</summary>
    public Period PeriodAt(DateTime instant) => Planned.LastOrDefault(tick => tick.Time <= instant)?.Period ?? new();

    public bool HasTickToCome(Period period) => Rhythm.Unit != Unit.Never && Rhythm.TickAround(Now) > Now
        && _periods.GetValueOrDefault(Rhythm.StartOf(Now)) == period;

    public void Attend() => AttendedSince = Now;

    public void Pause() => Count().Pauses.Add((Now, null));

    public void Resume()
    {
        Count().Pauses[^1] = (Pauses[^1].From, Now);
        Attend();
    }

    public void Leave() => (Count().HasLeft, LeftAt) = (true, Now);

    public void Return()
    {
        // The manual lets a tick start for a minute, also for a tenant that has just returned.
        if (Planned is [.., { Duty: Duty.Absent } last] && Now - last.Time <= JobKind.Grace)
            (last.Duty, last.IsOptional) = (Duty.Owed, true);
        (HasLeft, _existsSince) = (false, Now);
    }

    /// <summary>A replica that runs the job has got this schedule.</summary>
    public void Give(Rhythm rhythm)
    {
        Count();
        _existsSince ??= Now;
        Rhythms.Add(rhythm);
        if (rhythm == Rhythm) return;
        foreach (KnownTick tick in _planned.Where(tick => tick is { Duty: Duty.Owed, IsDecided: false, HasRun: false }))
            tick.Duty = rhythm.Has(tick.Time) ? Duty.Owed : Duty.Displaced;

        foreach (KnownTick tick in _planned) tick.IsOfForgottenSchedule |= !rhythm.Has(tick.Time) && !Rhythm.Has(tick.Time);
        foreach (KnownTick tick in _byTime.Values.Where(tick => tick.Duty == Duty.Manual)) tick.IsOfForgottenSchedule |= _changes > 1;
        _changes++;
        bool keepsUnit = rhythm.Unit == Rhythm.Unit;
        if (!keepsUnit && _periods.TryGetValue(Rhythm.StartOf(Now), out Period? present)) present.IsCutShort = true;
        bool takesTickAway = keepsUnit && Rhythm.TickAround(Now) > Now;
        Rhythm = rhythm;
        if (rhythm.Unit == Unit.Never)
        {
            SwitchedOffAt = Now;
            return;
        }

        _isNextOptional |= _unit != Unit.Never && rhythm.Unit != _unit;
        if (rhythm.Unit != _unit) _periods.Clear();
        _unit = rhythm.Unit;
        AddSubstitute(takesTickAway);
    }

    public KnownTick AddManual(DateTime time)
    {
        Period period = PeriodAt(time);
        return Add(new(time, Duty.Manual, period) { IsDecided = true, HasConsent = period.ServedBy is not null });
    }

    private void AddSubstitute(bool takesTickAway)
    {
        DateTime passed = Rhythm.AtOrBefore(Now);
        if (_byTime.ContainsKey(passed)) return;
        bool isInPresentPeriod = passed == Rhythm.TickAround(Now);
        bool isInPause = Pauses.Exists(pause => pause.From < passed && !(pause.To < passed));
        Period period = PeriodOf(passed);
        if (!isInPresentPeriod && period.Ticks.Count > 0) return;
        bool isOwed = takesTickAway && isInPresentPeriod && passed > _existsSince && !isInPause && !IsPaused && !_isNextOptional;
        KnownTick substitute = Add(new(passed, Duty.Substitute, period) { IsOptional = !isOwed, IsDecided = true });
        _planned.Insert(_planned.FindLastIndex(tick => tick.Time < passed) + 1, substitute);
    }

    /// <summary>Adds the ticks that have come since the last call.</summary>
    private Ledger Count()
    {
        foreach (DateTime time in Rhythm.Between(_countedUpTo, Now))
        {
            Duty duty = IsPaused ? Duty.Paused : HasLeft ? Duty.Absent : Duty.Owed;
            _planned.Add(Add(new(time, duty, PeriodOf(time)) { IsOptional = _isNextOptional && kind.IsAtomic }));
            _isNextOptional = false;
        }

        _countedUpTo = Now;
        return this;
    }

    private Period PeriodOf(DateTime tick) => _periods.TryGetValue(Rhythm.StartOf(tick), out Period? period)
        ? period
        : _periods[Rhythm.StartOf(tick)] = new() { Start = Rhythm.StartOf(tick) };

    private KnownTick Add(KnownTick tick)
    {
        _byTime.Add(tick.Time, tick);
        tick.Period.Ticks.Add(tick);
        return tick;
    }
}
