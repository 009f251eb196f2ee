using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>
/// Hours to years in the life of one job. Things happen one after the other, and never within seconds of a tick, so the oracle needs
/// no margins. Races are the subject of <see cref="Audits.AuditSimulation"/>.
/// </summary>
internal sealed class JobStory
{
    private static readonly Unit[] Units = [Unit.FiveMinutes, Unit.Hour, Unit.Hour, Unit.Day, Unit.Day, Unit.Week, Unit.Month];
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(400);

    private readonly RandomStream _random;
    private readonly Stage _stage;
    private readonly Operator _operator;
    private readonly HealthAudit _health;
    private readonly Stack<Release> _former = [];
    private Unit _unit;

    private JobStory(ulong seed, Action<string>? story)
    {
        _random = RandomStream.Of(seed, "story");
        _unit = _random.Pick(Units);
        _stage = new(seed, DrawKind(), new(DrawRhythm()), story);
        _operator = new(_stage, _random);
        _health = new(Ledger, _stage.Findings);
    }

    private Ledger Ledger => _stage.Ledger;

    private Release Release => _stage.Release;

    private TimeSpan Length => Ledger.Rhythm.Length;

    /// <param name="seed">It decides everything.</param>
    /// <param name="story">Receives a line for each happening, run and status.</param>
    public static SimulationResult Run(ulong seed, Action<string>? story = null) => new JobStory(seed, story).Run();

    private SimulationResult Run()
    {
        _stage.Findings.Narrate(_stage.Kind.ToString());
        Wait(_random.Between(TimeSpan.Zero, TimeSpan.FromDays(60)));
        Deploy("first deployment", Release);
        Audit();

        // Each story has only some kinds of happenings, so that these meet each other often.
        Action[] happenings = [.. Happenings().Where(_ => _random.Chance(550)), Repair, FailOrRecover];
        for (int left = 4 + _random.Below(12); left > 0 && !_stage.Findings.HasAny; left--)
        {
            Wait(DrawWait());
            Audit();
            if (!_stage.IsHeld && _random.Chance(600)) Restore();
            else _random.Pick(happenings)();
            Audit();
        }

        if (!_stage.Findings.HasAny) End();
        return _stage.World.Result();
    }

    private Action[] Happenings() =>
    [
        () => Deploy("deployment", Release),
        () => Deploy("rename", Release with { IsRenamed = true }),
        () => Deploy("disabling", Release with { Presence = Presence.Disabled }),
        () => Deploy("job undeclared", Release with { Presence = Presence.Undeclared }),
        RollBack, Edit, Edit, Outage, Outage, Copy, StoreOutage, Crash, Hang, LeaveOrReturn, FailOrRecover, FailForLong,
        () => Operate(_operator.PauseOrResume),
        () => Operate(_operator.RunRange),
        () => Operate(_operator.RunOne),
        () => Operate(_operator.DismissRange),
        () => OperateIfAttended(_operator.RunNow),
        () => OperateIfAttended(_operator.CancelRetry),
        () => OperateIfAttended(_operator.RunLastPause),
        RepairWithRunNow, PauseForAWhile, BreakSchedule,
    ];

    /// <summary>Whatever has happened, the advice must lead to a Healthy host with an empty list.</summary>
    private void End()
    {
        (_stage.Work.Crashes, _stage.Work.FailurePermille) = (0, 0);
        Wait(TimeSpan.Zero);
        while (!_stage.IsHeld) Restore();
        if (Ledger.IsPaused) _operator.PauseOrResume();
        Audit();
        Wait(JobKind.ThirdAttemptDelay);
        _operator.FollowAdvice();
        Audit();
        if (_stage.Status.FailedTickCount > 0) _stage.Findings.Report("advice", "ticks stay listed after the operator has followed it");
        Wait(Length * 2);
        Audit();
    }

    private void Audit()
    {
        if (_stage.IsAttended) _stage.WaitUntil(_stage.Now);
        if (_stage.Findings.HasAny) return;
        JobStatus before = _stage.Status;
        List<IReadOnlyList<string>> responses = _stage.Probe();
        if (_stage.IsAttended) _stage.WaitUntil(_stage.Now);
        JobStatus? status = _stage.IsAttended ? _stage.Status : null;
        if (_stage.Findings.IsNarrated)
            _stage.Findings.Narrate($"  {Describe(_stage.Status)}; {string.Join("; ", responses.SelectMany(all => all))}");
        if (status is not null) new ListAudit(Ledger, _stage.Findings, status).Check();

        // A retry may have begun during the probe.
        bool isSteady = before.Runs is not [var last, ..] || (last.Result != RunResult.Running && before == _stage.Status);
        if (isSteady) responses.ForEach(problems => _health.Check(status, _stage.IsScheduleBroken, problems));
    }

    private static string Describe(JobStatus status) => $"listed: [{string.Join(", ", status.FailedRanges.Select(range =>
        $"{range.First:s}{(range.Count > 1 ? $" to {range.Last:s}" : "")}{(range.IsInDoubt ? " in doubt" : "")}"))}]";

    /// <summary>Ends in the second quarter of a minute, or soon after that.</summary>
    private void Wait(TimeSpan duration)
    {
        _stage.WaitUntil(_stage.Now + (duration < MaxWait ? duration : MaxWait));
        while (_stage.Now.Second is < 15 or > 30 && _stage.Work.Hung is null && !_stage.Findings.HasAny)
            _stage.WaitUntil(_stage.Now.AddSeconds((75 - _stage.Now.Second) % 60));
    }

    private TimeSpan DrawWait()
    {
        bool isFree = (!_stage.IsAttended && _stage.Kind.Missed != MissedTicks.All) || Ledger.IsPaused;
        TimeSpan untilTick = Ledger.Rhythm.Unit == Unit.Never ? Length : Ledger.Rhythm.After(_stage.Now) - _stage.Now;
        return _random.Below(10) switch
        {
            0 => TimeSpan.Zero,
            1 or 2 or 3 => untilTick + TimeSpan.FromMinutes(_random.Pick([0, 0, 1, 2, 4])),
            4 or 5 => _random.Between(TimeSpan.Zero, Length),
            6 when isFree => untilTick + JobKind.CatchUpTime - TimeSpan.FromMinutes(_random.Below(2)),
            7 or 8 when isFree => _random.Between(Length, Length * _random.Pick([8, 8, 40, 40, 1500])),
            _ => _random.Between(TimeSpan.Zero, Length * 3),
        };
    }

    private JobKind DrawKind()
    {
        bool isAtomic = _random.Chance(800);
        bool takesTick = !isAtomic || _random.Chance(700);
        MissedTicks? missed = _random.Chance(700) ? null : _random.Pick([MissedTicks.Latest, MissedTicks.None, MissedTicks.All]);

        // Such a job serves the present period once for each missed tick, because its author has asked for that.
        if (!takesTick && missed == MissedTicks.All) missed = null;
        return new(isAtomic, takesTick, missed, HasTenants: _random.Chance(300));
    }

    private Rhythm DrawRhythm()
    {
        Rhythm first = new(_unit, TimeSpan.Zero);
        int minutes = _unit == Unit.FiveMinutes ? 0 : _random.Below((int)first.Length.TotalMinutes);
        return first with { Offset = TimeSpan.FromMinutes(minutes) };
    }

    private void Deploy(string happening, Release release)
    {
        if (happening != "rollback") _former.Push(Release);
        TimeSpan overlap = TimeSpan.FromSeconds(_stage.IsUp ? _random.Pick([0, 1, 7]) : 0);
        _stage.Note(happening, $"{release}, overlap {overlap.TotalSeconds} s");
        _stage.Deploy(release, replicas: _random.Chance(100) ? 2 : 1, overlap);
    }

    private void RollBack()
    {
        if (_former.TryPop(out Release? former))
            Deploy("rollback", _stage.Kind.HasTenants ? former with { Rhythm = Release.Rhythm } : former);
    }

    private void Restore()
    {
        if (!_stage.IsUp || Release.Presence != Presence.Enabled) Deploy("job returns", Release with { Presence = Presence.Enabled });
        else LeaveOrReturn();
    }

    private void Edit()
    {
        if (_random.Chance(100)) _unit = _random.Pick(Units);
        Release edited = Release with { Rhythm = _random.Chance(150) ? Rhythm.Never : DrawRhythm() };
        if (!_stage.Kind.HasTenants)
        {
            Deploy("schedule deployed", edited);
            return;
        }

        _stage.Note("schedule edited", edited.Rhythm);
        _stage.Release = edited;
        _stage.IsScheduleBroken = false;

        // Whichever replica first reads an edit may store it, so one that is made without a worker is followed by a worker.
        if (_stage.IsHeld || Ledger.HasLeft) _stage.Refresh();
        else Restore();
    }

    /// <summary>The job must keep its last valid schedule, also after a restart, and never get the declared one.</summary>
    private void BreakSchedule()
    {
        if (!_stage.Kind.HasTenants || !_stage.IsHeld) return;
        _stage.Note("unusable schedule");
        _stage.IsScheduleBroken = true;
        _stage.Refresh();
    }

    private void LeaveOrReturn()
    {
        if (!_stage.Kind.HasTenants || !_stage.IsUp || Release.Presence != Presence.Enabled) return;
        _stage.Note(Ledger.HasLeft ? "tenant returns" : "tenant leaves");
        _stage.IsScheduleBroken = false;
        if (Ledger.HasLeft) Ledger.Return();
        else Ledger.Leave();
        Ledger.Attend();
        _stage.Refresh();
    }

    private void Outage()
    {
        _stage.Note("outage");
        _stage.Stop();
    }

    /// <summary>The story goes on with a copy of the database, which has seen no stop, and no tick since it was made.</summary>
    private void Copy()
    {
        _stage.Note("copy");
        _stage.Kill();
    }

    private void StoreOutage()
    {
        if (!_stage.IsAttended) return;
        _stage.Note("store outage");
        _stage.World.Store.DownUntil = TimeSpan.MaxValue;
        Wait(DrawWait());
        _stage.Run(TimeSpan.FromSeconds(2));
        _stage.Note("store returns");
        _stage.World.Store.DownUntil = TimeSpan.Zero;
        Ledger.Attend();
        _stage.Run(TimeSpan.FromSeconds(12));
    }

    private void Crash() => _stage.Work.Crashes = _random.Pick([1, 1, 3]);

    private void Hang()
    {
        if (!_stage.IsAttended || Ledger.IsPaused) return;
        _stage.Work.HangsNext = true;
        Wait(Length * 1.2);
        _stage.Work.HangsNext = false;
        if (_stage.Work.Hung is not { } hung) return;
        _stage.Run(TimeSpan.FromSeconds(1));
        _stage.WaitUntil(_stage.Now + DrawWait());
        _stage.WaitUntil(_stage.Now.AddSeconds(75 - _stage.Now.Second));
        _stage.Run(TimeSpan.FromSeconds(6));
        _stage.Probe().ForEach(problems => _health.CheckDuring(hung, problems));
        _stage.Note("run ends after hanging");
        Ledger.Attend();
        _stage.Work.Release();
    }

    private void FailOrRecover()
    {
        _stage.Work.FailurePermille = _stage.Work.FailurePermille > 0 ? 0 : _random.Pick([600, 1000, 1000]);
        _stage.Note("share of failures", _stage.Work.FailurePermille);
    }

    private void FailForLong()
    {
        _stage.Note("long failure");
        _stage.Work.FailurePermille = 1000;
        Wait(Length * (_random.Chance(25) ? 110 : 4));
    }

    private void Repair()
    {
        _stage.Work.FailurePermille = 0;
        OperateIfAttended(_operator.FollowAdvice);
    }

    private void RepairWithRunNow()
    {
        _stage.Work.FailurePermille = 0;
        OperateIfAttended(_operator.RunNow);
    }

    private void PauseForAWhile()
    {
        if (!_stage.IsAttended || Ledger.IsPaused) return;
        _operator.PauseOrResume();
        Wait(DrawWait());
        if (_random.Chance(200)) Edit();
        Wait(_random.Between(TimeSpan.Zero, Length));
        _operator.PauseOrResume();
        Audit();
        if (_random.Chance(600)) OperateIfAttended(_operator.RunLastPause);
    }

    private void Operate(Action action)
    {
        if (!Ledger.HasLeft) action();
    }

    private void OperateIfAttended(Action action)
    {
        if (_stage.IsAttended) action();
    }
}
