using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>A problem of one job, with the health check's kind and words for it.</summary>
internal sealed record JobFinding(JobProblem Problem, string Message)
{
    public const string Overdue = "job_overdue";
    public const string Failing = "job_failing";
    public const string InFuture = "job_in_future";
    public const string Unreadable = "job_unreadable";
    public const string Conflict = "job_conflict";
    public const string EffectsLost = "effects_lost";
    public const string Invalid = "job_invalid";

    public const string AdviceForLostTicks =
        "To run lost ticks again or dismiss them, use Repair on the dashboard (MapTenure), or `tenure repair`";

    public static readonly string[] Kinds = [Overdue, Failing, InFuture, Unreadable, Conflict, EffectsLost, Invalid];

    public string Kind => Problem switch
    {
        JobProblem.Unreadable => Unreadable,
        JobProblem.InFuture => InFuture,
        JobProblem.Overdue => Overdue,
        JobProblem.Failing => Failing,
        JobProblem.Conflict => Conflict,
        JobProblem.EffectsLost => EffectsLost,
        JobProblem.Invalid => Invalid,
        _ => throw new UnreachableException(),
    };
}
