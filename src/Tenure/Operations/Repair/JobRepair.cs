using System.Data.Common;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Repair;

/// <summary>The steps that change a job's record or position. Each reads them again, so a late or repeated step does no harm.</summary>
internal sealed class JobRepair(RepairTarget target, Subject job, RepairChoices choices)
{
    private bool Repeats => choices.HasFlag(RepairChoices.RepeatEarlyTicks);

    /// <summary>Lists the losses that remain, and makes a change in the same write. Does nothing if the job has no record.</summary>
    /// <remarks>
    /// Since the comparison, the job may have repeated its lost ticks, which leaves the same mark. So each position is read again,
    /// between the read of the record and its conditional write. A run that commits later takes its tick off the list.
    /// </remarks>
    public async Task ChangeAsync(Loss[] losses, Func<ScheduleState, ScheduleState> change, CancellationToken cancellationToken)
    {
        using JobHandle handle = await JobHandle.OpenAsync(target.Owner, job.Election, cancellationToken);
        await handle.ChangeAsync(ListAndChangeAsync, trace: null, cancellationToken);

        async Task<ScheduleState?> ListAndChangeAsync(ScheduleState? state)
        {
            if (state is not { AliasOf: null }) return state;
            List<Loss> remaining = [];
            foreach (Loss loss in losses) await UseAsync(loss.Database, position => ConfirmAsync(loss, position), cancellationToken);
            return change(Loss.List(state, remaining));

            async Task ConfirmAsync(Loss loss, JobPosition position)
            {
                if ((await position.ReadAsWriterAsync(cancellationToken))?.Tick == loss.Position) remaining.Add(loss);
            }
        }
    }

    public async Task<RepairStep> PlanAsync(Difference.TickAhead ahead, CancellationToken cancellationToken)
    {
        List<long> commits = await ReadCommitsAsync(ahead.Databases, cancellationToken);
        long[] early = EarlyTicks.Find(job.State, commits, target.Now);

        // With only its record reset, each tick of such a job would fail.
        if (ahead.Databases is [] && job.State?.Commits?.Any(mark => mark.Tick > target.Now) == true)
            return new RepairStep(target, ahead, "nothing, because its commits are elsewhere; run `tenure repair` for that database");
        if (target.MayLackFences)
            return new RepairStep(target, ahead, "nothing, because it has no fence here; pass its own database, or --no-fence");

        // Only the record could keep these ticks from a second effect.
        if (job.State is null && !Repeats)
            return new RepairStep(target, ahead, "nothing, until a replica has stored the job or you choose to repeat early ticks");
        if (!Repeats && EarlyTicks.AreTooMany(job.State, commits, target.Now))
            return new RepairStep(target, ahead, "nothing, because too many ticks ran early to skip them; wait, or pass --repeat-early");
        string outlook = early is [] ? "" : $", and {(Repeats ? "repeat" : "skip")} what ran early: {RunText.Ticks(early)}";
        return new RepairStep(target, ahead, $"count its ticks from now{outlook}")
        {
            CheckAsync = token => CheckAsync(ahead.Databases, token),
            ApplyAsync = token => RewindAsync(ahead, token),
        };
    }

    public async Task<List<RepairStep>> PlanAsync(Difference.EffectsLost lost, CancellationToken cancellationToken)
    {
        // A replica that was connected to a copy lists ticks which this database has.
        bool hasOneDatabase = job.State is { Lost: not null, Commits: [_] };
        IEnumerable<DatabaseFence> databases = hasOneDatabase ? target.Fences.OfType<DatabaseFence>() : [];
        long[] present = [.. lost.Lost.Ticks.Intersect(await ReadCommitsAsync(databases, cancellationToken))];
        long[] ticks = [.. lost.Lost.Ticks.Except(present)];
        List<RepairStep> steps = [];
        if (present is not [])
            steps.Add(Step($"it lists as lost what this database has: {RunText.Ticks(present)}", "correct the list", state => state));
        if (ticks is []) return steps;

        string finding = RunText.Lost(lost.Lost with { Ticks = ticks });
        if (choices.HasFlag(RepairChoices.DismissLostTicks))
            return [.. steps, Step(finding, "dismiss them", state => LostEffects.Dismiss(state, ticks))];
        if (lost.Lost.IsRequested) return steps;
        ScheduleState listed = job.State! with { Lost = lost.Lost };
        long[] inDoubt = [.. ticks.Where(tick => RepeatedEffects.IsPossible(listed, tick, Timetable.TicksOf))];
        if (inDoubt is not [] && choices.HasFlag(RepairChoices.RunLostTicks))
            return [.. steps, new(target, job.Election, lost.Kind, finding, $"nothing; for {RunText.Ticks(inDoubt)}, {RunText.InDoubt}")];
        return choices.HasFlag(RepairChoices.RunLostTicks)
            ? [.. steps, Step(finding, "run them again, the oldest first", state => LostEffects.Request(state, ticks))]
            : [.. steps, new(target, job.Election, lost.Kind, finding, "nothing, until you choose to run them again or to dismiss them")];

        RepairStep Step(string text, string action, Func<ScheduleState, ScheduleState> change) =>
            new(target, job.Election, lost.Kind, text, action)
            {
                CheckAsync = token => CheckAsync([], token),
                ApplyAsync = token => ChangeAsync(lost.Unlisted, state => change(LostEffects.Without(state, present)), token),
            };
    }

    /// <summary>Returns the step for an operator who has first chosen to skip the early ticks.</summary>
    public RepairStep? PlanRepetition()
    {
        if (!Repeats || job.State?.EarlyTicks is not { } early) return null;
        string finding = $"it skips what ran early: {RunText.Ticks(early)}";
        return new RepairStep(target, job.Election, Difference.TickAheadKind, finding, "repeat that")
        {
            CheckAsync = token => CheckAsync([], token),
            ApplyAsync = token => ChangeAsync(state => state with { EarlyTicks = null }, token),
        };
    }

    /// <summary>
    /// Takes back the ticks of the future: it stores them, rewinds the positions, and then resets the cursor. In this order, a repair
    /// that stops halfway has forgotten no early tick, and no tick starts before it can commit.
    /// </summary>
    private async Task RewindAsync(Difference.TickAhead ahead, CancellationToken cancellationToken)
    {
        List<long> commits = await ReadCommitsAsync(ahead.Databases, cancellationToken);
        await ChangeAsync(KeepEarly, cancellationToken);
        foreach (DatabaseFence database in ahead.Databases) await UseAsync(database, RewindPositionAsync, cancellationToken);

        // A replica whose clock is still ahead may have gone on meanwhile.
        await ChangeAsync(state => EarlyTicks.Reset(KeepEarly(state), Early(state), target.Now, Timetable.TicksOf), cancellationToken);

        long[] Early(ScheduleState state) => Repeats ? [] : EarlyTicks.Find(state, commits, target.Now);

        ScheduleState KeepEarly(ScheduleState state) => EarlyTicks.Keep(state, Early(state));

        async Task RewindPositionAsync(JobPosition position) =>
            commits.AddRange(await position.RewindAsync(() => target.Now, keepsDone: !Repeats, cancellationToken));
    }

    private async Task<List<long>> ReadCommitsAsync(IEnumerable<DatabaseFence> databases, CancellationToken cancellationToken)
    {
        List<long> commits = [];
        foreach (DatabaseFence database in databases) await UseAsync(database, AddAsync, cancellationToken);
        return commits;

        async Task AddAsync(JobPosition position) => commits.AddRange(await position.ReadCommitsAsync(cancellationToken));
    }

    private async Task CheckAsync(IEnumerable<DatabaseFence> databases, CancellationToken cancellationToken)
    {
        foreach (DatabaseFence database in databases)
            await UseAsync(database, position => position.ReadAsWriterAsync(cancellationToken), cancellationToken);
        using LeaderElection? sibling = job.Election == target.Name ? null : target.Owner.OpenJob(job.Election);
        await RecordAccess.RequestAsync(sibling ?? target.Owner, cancellationToken);
    }

    private Task ChangeAsync(Func<ScheduleState, ScheduleState> change, CancellationToken cancellationToken) =>
        ChangeAsync(losses: [], change, cancellationToken);

    private async Task UseAsync(DatabaseFence database, Func<JobPosition, Task> use, CancellationToken cancellationToken)
    {
        await database.UseAsync(UsePositionAsync, cancellationToken);

        async Task<bool> UsePositionAsync(SqlFence fence, DbConnection connection)
        {
            await use(fence.PositionOf(connection, job.Election));
            return true;
        }
    }
}
