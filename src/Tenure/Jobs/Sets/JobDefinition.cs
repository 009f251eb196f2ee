using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>One job of a set, as this replica has it.</summary>
/// <param name="Name">The name of its election, unless the job was renamed.</param>
/// <param name="Options">Jobs with the same schedule may share them.</param>
/// <param name="Plan">The plan of the options; null if this replica does not run the job.</param>
/// <param name="Work">Runs one tick.</param>
internal sealed record JobDefinition(
    string Name, ScheduleOptions Options, SchedulePlan? Plan, JobWork Work)
{
    public const int MaxNameLength = 200;
    public const int MaxTenantLength = 128;

    private static readonly SchedulePlan Waiting =
        new(ScheduleChange.NoSchedule, Timetable.Utc, _ => null, MissedPolicy.None, Grace: 0, Attempts: 1, RetryDelay: 0);

    /// <inheritdoc cref="Tick.ScheduleName"/>
    public string? ScheduleName { get; init; }

    /// <summary>Whether it is the template of a job for each tenant, or one of those jobs.</summary>
    public bool HasTenants { get; init; }

    /// <summary>Whether each replica reads its schedule from a source, and so may have a newer one than the others.</summary>
    public bool HasSource { get; init; }

    /// <summary>Whether the schedule comes from the application's data, and not from its code.</summary>
    public bool IsEditable { get; init; }

    /// <summary>Returns <see cref="OnDemandRules.IsInDoubt"/>; null unless the schedule is editable.</summary>
    public Func<bool>? IsInDoubt { get; init; }

    /// <summary>Has the pause of all tenants; null unless it is a tenant's job.</summary>
    public TenantJobWatch? Whole { get; init; }

    /// <inheritdoc cref="NamedSchedule.Rejection"/>
    public string? Rejection { get; init; }

    /// <summary>Whether its schedule is rejected, and it has no last valid one that this machine can run.</summary>
    public bool Waits => Options.Expression == ScheduleChange.NoSchedule;

    /// <summary>Completes "the job …" if its schedule is rejected.</summary>
    public string? Complaint => Rejection is null ? null : $"{(Waits ? "waits" : "keeps its last valid schedule")}, because {Rejection}";

    /// <summary>Whether its source no longer lists it.</summary>
    public bool IsDropped { get; init; }

    /// <summary>Whether it was dropped by a source that lists nothing, which does not show that the application wants that.</summary>
    public bool StaysStored { get; init; }

    public string? FormerName =>
        Options.FormerName is { } former && ScheduleName is not null ? TenantJobName.Of(former, ScheduleName) : Options.FormerName;

    public SchedulePlan? PlanIn(string set, string election) => Plan is null ? null : Place(Plan, set, election);

    /// <summary>Returns the plan with which to create its record, also if it waits.</summary>
    public SchedulePlan? FirstPlanIn(string set, string election) => Waits ? Place(Waiting, set, election) : PlanIn(set, election);

    /// <summary>Returns a template with a schedule of its source.</summary>
    public JobDefinition With(string expression, string? timeZone, string? rejection, LeaderElection set)
    {
        JobDefinition job = this with { Options = Options.Copy(), HasSource = true, Rejection = rejection };
        job.Options.Expression = expression;
        job.Options.TimeZone = timeZone ?? Options.TimeZone;
        return job with { Plan = job.Waits ? null : job.Options.ToPlan(set) with { HasFixedName = Plan?.HasFixedName == true } };
    }

    /// <summary>Returns the first record of a template's whole job.</summary>
    public ScheduleState NewRecordIn(LeaderElection set)
    {
        SchedulePlan plan = Plan ?? Options.ToPlan(set);
        return SharedPause.NewRecord(plan.Expression, plan.TimeZone, set.Name);
    }

    /// <summary>Whether a template can have a job for this name of its source.</summary>
    public bool Accepts(string? name) => !HasTenants
        || (FencingToken.IsName(name) && name.Length <= MaxTenantLength && OptionRules.IsUnicode(name)
            && TenantJobName.Of(Name, name).Length <= MaxNameLength);

    /// <summary>Returns a template's job for a name of its source.</summary>
    public JobDefinition For(string name) => HasTenants ? this with { Name = TenantJobName.Of(Name, name), ScheduleName = name } : this;

    private SchedulePlan Place(SchedulePlan plan, string set, string election) =>
        plan with { Set = set, Election = election, Name = election == Name ? null : Name };
}
