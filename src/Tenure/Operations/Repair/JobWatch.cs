using System.Diagnostics;
using Tenure.InMemory;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Repair;

/// <summary>
/// Compares a host's jobs at the startup and after a store has gone back, and reports the differences. An idle job would otherwise
/// look healthy until its tick. Leaders and groups need no watch, because their fences refuse them at once.
/// </summary>
/// <param name="target">A job set.</param>
/// <param name="known">Returns the jobs with their records as this replica last saw them.</param>
internal sealed class JobWatch(RepairTarget target, Func<IEnumerable<Subject>> known) : IWorkloadMonitor
{
    /// <summary>A restore that loses anything loses the latest commits, so a few jobs are enough to notice it.</summary>
    private const int SampleSize = 3;

    private const string Advice = "See the plan of `tenure repair`, or of Repair on the dashboard";

    /// <summary>A round without new jobs, differences or a sample sends no request.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(30);

    /// <summary>A lock that is never released must not end the watch.</summary>
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromMinutes(5);

    private readonly Comparison _comparison = new(target)
    {
        TrustsRecords = true,
        OnPosition = (job, position, cancellationToken) => ListBeforeCreationAsync(target, job, position, cancellationToken),
    };

    /// <summary>The jobs that need no comparison until their record shows other signs.</summary>
    private readonly Dictionary<string, Signs> _compared = [];

    /// <summary>Those that were confirmed longest ago come first.</summary>
    private volatile Difference[] _found = [];

    private int _losses;
    private long _sampledAt;
    private long? _restartedAt;

    public IEnumerable<string> ProblemKinds => [Difference.FenceAheadKind, Difference.TickAheadKind];

    private ElectionContext Context => target.Owner.Context;

    private TimeProvider Time => Context.Runtime.Time;

    public static void Start(HostedElection hosted, CancellationToken stopping)
    {
        // A test may give all its contexts one connection, which must not be used from the background.
        RepairTarget target = RepairTarget.Of(hosted);
        if (!target.HasJobs || hosted.Election.Backend is InMemoryElectionBackend) return;
        JobWatch watch = new(target, OfSet);
        hosted.Election.Health.SetMonitor(watch);

        // Some drivers block, so it stays off the threads of the elections.
        _ = Task.Run(() => watch.RunAsync(stopping), CancellationToken.None);

        IEnumerable<Subject> OfSet() => hosted.GetService<HostedJobSet>().Dispatcher.GetJobs()
            .Where(job => job is { Election: not null, State: not null })
            .Select(job => new Subject(job.Election!, job.State, job.Known.Rules?.Plan));
    }

    /// <summary>The job's own verdict reports what its record shows: a cursor in the future, and lost ticks.</summary>
    public WorkloadStatus GetStatus() => new([.. _found
        .Where(difference => difference is Difference.FenceAhead or Difference.TickAhead { Databases: not [] })
        .GroupBy(difference => difference.Kind, (kind, alike) => new ElectionProblem(kind, Describe(alike)))]);

    private string Describe(IEnumerable<Difference> alike) =>
        $"{JobSetMonitor.Summarize([.. alike.Select(difference => (difference.Election, difference.Text))])}. {AdviceFor(alike.First())}";

    /// <summary>A database that was deleted on purpose looks like a lost one, so only the user can decide.</summary>
    private string AdviceFor(Difference difference) => (difference, _comparison.FileOfElections) switch
    {
        (Difference.EffectsLost, { } file) =>
            $"If you deleted the database to start again, stop all replicas and delete '{file}' too. {JobFinding.AdviceForLostTicks}",
        (Difference.EffectsLost, _) => JobFinding.AdviceForLostTicks,
        _ => Advice,
    };

    /// <summary>The first run would list these ticks too, but it may be a month away.</summary>
    private static async Task ListBeforeCreationAsync(RepairTarget target, Subject job, long position, CancellationToken cancellationToken)
    {
        if (job.Plan is not { } plan || ReferenceEquals(List(job.State!), job.State)) return;
        await new JobRepair(target, job, RepairChoices.None).ChangeAsync(losses: [], List, cancellationToken);

        ScheduleState List(ScheduleState state) => OwedTicks.ListBeforeCreation(plan, state, position);
    }

    private static HashSet<(string, string, long?)> KeysOf(Difference[] found) =>
        [.. found.Select(each => (each.Election, each.Kind, (each as Difference.EffectsLost)?.Lost.Ticks[^1]))];

    private async Task RunAsync(CancellationToken stopping)
    {
        using Activity untraced = Untraced.Start();
        FailureLog failures = new(Context.Name, Context.Log, Time);
        _sampledAt = Time.GetTimestamp();
        for (TimeSpan pause = Interval; await Context.Runtime.TryDelayAsync(pause, stopping);)
        {
            try
            {
                using TimeoutScope round = Context.Runtime.StartTimeout(RoundTimeout, stopping);
                if (!target.Owner.Clock.IsWrong) await RunRoundAsync(round.Token);
                pause = Interval;
            }
            catch (Exception exception)
            {
                if (stopping.IsCancellationRequested) return;
                failures.For(exception).ComparisonFailed(Context.Name, OneLine.Of(exception.Message));
                pause = (pause * 2).AtMost(SampleInterval);
            }
        }
    }

    private async Task RunRoundAsync(CancellationToken cancellationToken)
    {
        Subject[] jobs = [.. known()];
        Difference[] before = _found;
        RestartAfterLoss();
        long now = target.Now;
        HashSet<string> chosen = [.. Choose(jobs, now)];
        if (chosen.Count == 0 && before is [] && _compared.Count == jobs.Length) return;

        Difference[] found = await CompareAsync(before, [.. jobs.Where(job => chosen.Contains(job.Election))], cancellationToken);
        HashSet<string> present = [.. jobs.Select(job => job.Election)];
        found = [.. found.Where(difference => present.Contains(difference.Election))];

        // What has damaged or repaired one job has usually reached the others too.
        if (!KeysOf(found).SetEquals(KeysOf(before)))
        {
            HashSet<string> differing = [.. before.Select(difference => difference.Election)];
            bool isWorse = !KeysOf(found).IsSubsetOf(KeysOf(before));
            Subject[] others = [.. jobs.Where(job => !chosen.Contains(job.Election) && (isWorse || differing.Contains(job.Election)))];
            found = await CompareAsync(found, others, cancellationToken);
        }

        foreach (Subject job in jobs.Where(job => chosen.Contains(job.Election))) _compared[job.Election] = Signs.Of(job, now);
        foreach (string gone in _compared.Keys.Except(present).ToArray()) _compared.Remove(gone);

        // The record may have changed before a loss could be listed.
        foreach (Difference lost in found.Where(each => each is Difference.EffectsLost { Unlisted: not [] }))
            _compared.Remove(lost.Election);
        _found = found;
        Log(before, found);
    }

    /// <summary>
    /// Starts the comparisons again after the store has lost data. Each job reports the same restore when it is next read, so the
    /// comparisons keep a distance.
    /// </summary>
    private void RestartAfterLoss()
    {
        int losses = StoreLosses.Of(Context).Count;
        if (losses == _losses || (_restartedAt is { } last && Time.GetElapsedTime(last) < SampleInterval)) return;
        _losses = losses;
        _restartedAt = Time.GetTimestamp();
        _compared.Clear();
    }

    private IEnumerable<string> Choose(Subject[] jobs, long now)
    {
        IEnumerable<Subject> due =
            jobs.Where(job => !_compared.TryGetValue(job.Election, out Signs last) || last != Signs.Of(job, now));
        if (Time.GetElapsedTime(_sampledAt) >= SampleInterval)
        {
            _sampledAt = Time.GetTimestamp();
            IEnumerable<Subject> led = jobs.Where(job => job.State!.Token > 0);
            due = due.Concat(led.OrderByDescending(job => (job.State!.Commits?[0].Tick, job.State.SucceededAt)).Take(SampleSize));
        }

        IEnumerable<Difference> oldest = _found.Where(difference => difference is not Difference.EffectsLost).Take(SampleSize);
        return due.Select(job => job.Election).Concat(oldest.Select(difference => difference.Election));
    }

    /// <summary>Returns the earlier differences of other jobs, and the present ones of these.</summary>
    private async Task<Difference[]> CompareAsync(Difference[] earlier, Subject[] jobs, CancellationToken cancellationToken)
    {
        List<Difference> found = await _comparison.OfElectionsAsync(jobs, cancellationToken);

        // The next commit hides the gap from a comparison, so the record keeps it, for all replicas.
        foreach (Difference.EffectsLost lost in found.OfType<Difference.EffectsLost>().Where(lost => lost.Unlisted is not []))
        {
            JobRepair repair = new(target, new Subject(lost.Election, State: null), RepairChoices.None);
            await repair.ChangeAsync(lost.Unlisted, state => state, cancellationToken);
        }

        HashSet<string> compared = [.. jobs.Select(job => job.Election)];
        return [.. earlier.Where(difference => !compared.Contains(difference.Election)), .. found];
    }

    private void Log(Difference[] before, Difference[] found)
    {
        HashSet<string> logged = [.. before.Select(difference => difference.Kind)];
        foreach (IGrouping<string, Difference> alike in found.GroupBy(difference => difference.Kind))
        {
            if (!logged.Remove(alike.Key)) Context.LogFault(alike.Key, Describe(alike));
        }

        foreach (string ended in logged) Context.LogFaultEnded(ended);
    }

    /// <summary>What a record shows of a loss, a restore or a wrong clock.</summary>
    private readonly record struct Signs(long? LastLost, long? WentBackTo, bool IsAhead, long? OwedSince)
    {
        public static Signs Of(Subject job, long now) => new(
            LastLost: job.State!.Lost?.Ticks[^1],
            WentBackTo: job.State.Commits?[0].UnrecordedAfter,
            IsAhead: job.State.NeedsReset(now),
            OwedSince: job.Plan is { OwesTicks: true } ? job.State.CreatedAt : null);
    }
}
