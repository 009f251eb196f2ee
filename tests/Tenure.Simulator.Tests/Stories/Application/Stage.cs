using Tenure.Protocols.Schedules;
using Tenure.Simulator.Audits;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>Runs the application's processes. Each method returns when its step is over, so a story is a plain program.</summary>
internal sealed class Stage
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    /// <summary>Enough for a replica to read what has changed.</summary>
    private static readonly TimeSpan ReadTime = TimeSpan.FromMilliseconds(800);

    /// <summary>Enough for a replica to read the result of another one's run. A jump of the clock gives it no time for that.</summary>
    private static readonly TimeSpan SweepTime = TimeSpan.FromSeconds(7);

    /// <summary>Enough for a takeover.</summary>
    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(40);

    private readonly List<Worker> _workers = [];
    private readonly StoryProcess _operator;
    private readonly SimulatedObject _record;
    private JobStatus? _status;
    private TimeSpan _writtenAt;
    private int _started;

    public Stage(ulong seed, JobKind kind, Release release, Action<string>? story)
    {
        RecordScenario store = new(
            Candidates: 1, Notifies: true, FaultPermille: 0, MaxLatency: TimeSpan.FromMilliseconds(1), DataLoss.None,
            Lease: TimeSpan.FromSeconds(5), Unrest: TimeSpan.Zero);
        (World, Kind, Release) = (new(seed, store, story: null), kind, release);
        Findings = new(World, () => Now, story);
        Ledger = new(kind, () => Now);
        Work = new(this, RandomStream.Of(seed, "work"));
        _operator = new(this, "operator");
        _record = World.Store.Open(Internals.RecordOf(kind.HasTenants ? $"{Release.FirstName}:{Release.Tenant}" : Release.FirstName));
        _record.Changed = () => (_status, _writtenAt) = (null, World.Scheduler.Now);
    }

    public RecordWorld World { get; }

    public JobKind Kind { get; }

    public Findings Findings { get; }

    public Ledger Ledger { get; }

    public Billing Work { get; }

    public ProcessClock Calendar { get; } = new(default);

    public Release Release { get; set; }

    /// <summary>Whether the tenant's row names a time zone that no machine has.</summary>
    public bool IsScheduleBroken { get; set; }

    public DateTime Now => SimulatedTime.Origin.UtcDateTime + Calendar.ReadWall(World.Scheduler.Now);

    public bool IsUp => _workers.Count > 0;

    public bool IsStoreDown => World.Store.DownUntil > World.Scheduler.Now;

    /// <summary>Whether a replica has the job.</summary>
    public bool IsHeld => IsUp && Release.Presence == Presence.Enabled && !Ledger.HasLeft;

    public bool IsAttended => IsHeld && !IsStoreDown && Work.Hung is null;

    public JobStatus Status => _status ??= Internals.StatusOf(Release.FirstName, _record.Content!.Content).Status;

    public void Note(string happening, object? detail = null)
    {
        World.CountFault(happening, "");
        Findings.Narrate(detail is null ? happening : $"{happening}: {detail}");
        Ledger.DisturbedAt = Now;
    }

    /// <summary>Starts replicas, and stops the present ones after the overlap.</summary>
    public void Deploy(Release release, int replicas, TimeSpan overlap)
    {
        if (overlap == TimeSpan.Zero) Stop();
        Worker[] former = [.. _workers];
        bool wasHeld = IsHeld;
        Release = release;
        for (int i = 0; i < replicas; i++) _workers.Add(new(this, release, $"worker{++_started}"));
        if (IsHeld) Ledger.Give(release.Rhythm);
        if (IsHeld && !wasHeld) Ledger.Attend();
        Run(overlap);
        Stop(former);
        Run(ReadTime);
    }

    public void Stop() => Stop([.. _workers]);

    public void Kill()
    {
        _workers.ForEach(worker => worker.Kill());
        _workers.Clear();
    }

    /// <summary>Makes the replicas read the table of tenants.</summary>
    public void Refresh()
    {
        if (IsHeld) Ledger.Give(Release.Rhythm);
        _workers.ForEach(worker => worker.Refresh());
        Run(ReadTime);
    }

    /// <summary>Returns false if the library refuses the action.</summary>
    public bool Operate(Func<ScheduledJob, Task> action)
    {
        Task? acting = null;
        _operator.Tasks.Start(() => acting = action(
            Kind.HasTenants ? _operator.Jobs.GetJob(Release.FirstName, Release.Tenant) : _operator.Jobs.GetJob(Release.FirstName)));
        while (acting is not { IsCompleted: true }) Run(Step);
        if (acting.Exception?.InnerException is not LeaderElectionException { IsTransient: false } refusal)
        {
            acting.GetAwaiter().GetResult();
            return true;
        }

        Findings.Narrate($"  refused: {refusal.Message}");
        return false;
    }

    /// <summary>Returns what the health check of each replica reports.</summary>
    public List<IReadOnlyList<string>> Probe()
    {
        List<IReadOnlyList<string>> responses = [];
        Run(_workers.Count > 1 ? SweepTime : ReadTime);
        foreach (Worker worker in _workers) worker.Tasks.Start(() => responses.Add(worker.CheckHealth()));
        while (responses.Count < _workers.Count) Run(Step);
        return responses;
    }

    /// <summary>Lets time pass until the instant, and then until the job is idle. It returns early if a run crashes or hangs.</summary>
    public void WaitUntil(DateTime end)
    {
        TimeSpan began = World.Scheduler.Now;
        for (bool wasAttended = IsAttended; IsAttended && !Findings.HasAny;)
        {
            DateTime due = Due();
            if (due > Now && end <= Now) return;
            if (due > Now) began = JumpTo(due < end ? due : end);
            TimeSpan stall = World.Scheduler.Now - (began > _writtenAt ? began : _writtenAt);
            if (stall > MaxStall) Findings.Report("stall", $"the job has had something to do since {due:s}");
            Run(Step + (stall / 2));
            if (wasAttended && !IsAttended) return;
        }

        JumpTo(end);
    }

    public void Run(TimeSpan duration)
    {
        TimeSpan end = World.Scheduler.Now + duration;
        while (World.Scheduler.RunNext(end))
        {
        }
    }

    /// <summary>Says only how far the clock may jump. If the record is wrong, the oracle finds a tick missing or late.</summary>
    private DateTime Due()
    {
        if (_record.Content is null) return Now;
        ScheduleState state = Status.State;
        bool isBusy = state is { Last.Status: RunStatus.Running } or { IsRequested: true } or { IsRemoved: true };
        if (isBusy || state.Expression != Release.Rhythm.Expression) return Now;
        return state.NextStart is { } start ? DateTimeOffset.FromUnixTimeMilliseconds(start).UtcDateTime : DateTime.MaxValue;
    }

    private TimeSpan JumpTo(DateTime instant)
    {
        if (instant > Now) Calendar.Jump(instant - Now, World.Scheduler.Now);
        _workers.ForEach(worker => worker.Calendar.Rearm());
        return World.Scheduler.Now;
    }

    private void Stop(Worker[] workers)
    {
        foreach (Worker worker in workers) worker.Stop();
        while (workers.Any(worker => !worker.IsDead) && !Findings.HasAny) Run(Step);
        _workers.RemoveAll(workers.Contains);
    }
}
