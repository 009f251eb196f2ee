using Tenure.Jobs;
using Tenure.Protocols.Groups;

namespace Tenure.Repair;

/// <summary>Makes one plan for several targets. It is the same for the command, the dashboard and code.</summary>
internal sealed class RepairPlanner(RepairChoices choices)
{
    private readonly List<RepairStep> _steps = [];
    private readonly List<string> _omissions = [];
    private int _compared;

    public RepairPlan ToPlan() => new(_compared, [.. _steps.OrderBy(step => step.Name, StringComparer.Ordinal)], [.. _omissions]);

    public void Omit(string name, string reason) => _omissions.Add($"'{name}': {reason}");

    /// <summary>Returns the target's own election, and its jobs as the store has them.</summary>
    public static async Task<HashSet<string>> FindElectionsAsync(LeaderElection owner, CancellationToken cancellationToken)
    {
        HashSet<string> elections = await new JobCatalog(owner).ReadNamesAsync(cancellationToken);
        elections.Add(await JobAlias.ResolveAsync(owner, owner.Name, formerName: null, cancellationToken));
        elections.Add(owner.Name);
        return elections;
    }

    /// <param name="target">What to compare.</param>
    /// <param name="elections">Its elections; a group has none.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task AddAsync(RepairTarget target, IReadOnlyCollection<string> elections, CancellationToken cancellationToken)
    {
        await target.Owner.Clock.ThrowUnlessRightAsync(cancellationToken);
        List<Subject> subjects = [];
        foreach (string[] some in elections.Chunk(RepairTarget.MaxRequests))
            subjects.AddRange(await Task.WhenAll(some.Select(election => ReadAsync(target, election, cancellationToken))));

        Comparison comparison = new(target);
        List<Difference> found =
            await (target.IsGroup ? comparison.OfGroupAsync(cancellationToken) : comparison.OfElectionsAsync(subjects, cancellationToken));
        if (comparison.HasSkippedFence) Omit(target.Name, "only its work knows its databases; run `tenure repair` for each of them");

        // The name of a set is no job.
        _compared += Math.Max(1, subjects.Count(subject => subject.Election != target.Name));
        HashSet<string> unled = [.. subjects.Where(job => job.State is { Token: 0, IsPaused: false }).Select(job => job.Election)];
        _steps.AddRange(found.OfType<Difference.FenceAhead>().Select(ahead => PlanLift(target, ahead, unled.Contains(ahead.Election))));
        ILookup<string, Difference> ofJobs = found.ToLookup(difference => difference.Election);
        foreach (Subject job in subjects)
        {
            JobRepair repair = new(target, job, choices);
            RepairStep? reset = ofJobs[job.Election].OfType<Difference.TickAhead>().SingleOrDefault() is { } ahead
                ? await repair.PlanAsync(ahead, cancellationToken)
                : repair.PlanRepetition();
            if (reset is not null) _steps.Add(reset);
            foreach (Difference.EffectsLost lost in ofJobs[job.Election].OfType<Difference.EffectsLost>())
                _steps.AddRange(await repair.PlanAsync(lost, cancellationToken));
        }
    }

    private static RepairStep PlanLift(RepairTarget target, Difference.FenceAhead ahead, bool isRecordNew)
    {
        LeaderElection owner = target.Owner;
        if (TokenLift.TargetFor(ahead.Fence) is not { } above)
            return new RepairStep(target, ahead, $"nothing, because tokens cannot be lifted above {TokenOffset.Max}");
        if (!TokenLift.IsPossible(owner))
            return new RepairStep(target, ahead, $"nothing; on this backend, set {nameof(owner.Options.TokensAbove)} to {above}");
        string warning = isRecordNew ? "; its record is new, so if it was paused, pause it again first" : "";
        return new RepairStep(target, ahead, $"lift its tokens above {above}{warning}")
        {
            CheckAsync = target.IsGroup ? RewriteGroupAsync : owner.Backend.Capabilities.CheckLeasesAsync,
            ApplyAsync = token => target.IsGroup
                ? new PartitionGroup(owner).RaiseTokensAsync(above, token)
                : TokenLift.LiftAsync(owner, ahead.Election, above, token),
        };

        async Task RewriteGroupAsync(CancellationToken cancellationToken)
        {
            IVersionedObject record = owner.OpenRecord(GroupFormat.Key);
            VersionedContent found = await record.ReadAsync(cancellationToken)
                ?? throw new LeaderElectionException("no member has joined the group at this backend; start one", isTransient: false);
            await record.TryWriteAsync(found.Content, found.Version, cancellationToken);
        }
    }

    private async Task<Subject> ReadAsync(RepairTarget target, string election, CancellationToken cancellationToken)
    {
        if (!target.HasJobs) return new Subject(election, State: null);
        try
        {
            using JobHandle job = await JobHandle.OpenAsync(target.Owner, election, cancellationToken);
            return new Subject(election, job.State is { AliasOf: null } state ? state : null);
        }
        catch (LeaderElectionException exception) when (exception.IsDamage)
        {
            lock (_steps) _steps.Add(new RepairStep(target, election, JobFinding.Unreadable, exception.Message, "nothing"));
            return new Subject(election, State: null);
        }
    }
}
