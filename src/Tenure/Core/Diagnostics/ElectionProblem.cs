namespace Tenure;

/// <summary>A reason why a candidate is not healthy.</summary>
/// <param name="Kind">One of <see cref="KindsWithJob"/> or <see cref="KindsWithGroup"/>.</param>
/// <param name="Message">What has happened, for the health check's description.</param>
/// <param name="IsFatal">Whether a retry cannot help.</param>
internal sealed record ElectionProblem(string Kind, string Message, bool IsFatal = false)
{
    public const string ServiceUnreachable = "service_unreachable";
    public const string NoLeader = "no_leader";
    public const string WorkFailing = "work_failing";
    public const string TokenRefused = "token_refused";
    public const string JobOverdue = "job_overdue";
    public const string JobFailing = "job_failing";
    public const string JobInFuture = "job_in_future";
    public const string JobUnreadable = "job_unreadable";
    public const string GroupRefused = "group_refused";
    public const string NamesFailing = "names_failing";
    public const string OtherKind = "other_kind";

    /// <summary>The message of <see cref="OtherKind"/> for a leader or a job.</summary>
    public const string WaitsForGroup = "waits until no replica runs this name as a group";

    /// <summary>The values of the tag <see cref="TenureDiagnostics.ProblemTag"/>.</summary>
    public static readonly string[] Kinds = [ServiceUnreachable, NoLeader, WorkFailing, TokenRefused, OtherKind];

    /// <summary>The values of that tag for an election with a job.</summary>
    public static readonly string[] KindsWithJob = [.. Kinds, JobOverdue, JobFailing, JobInFuture, JobUnreadable];

    /// <summary>The values of that tag for a group.</summary>
    public static readonly string[] KindsWithGroup = [.. Kinds, GroupRefused, NamesFailing];
}

/// <summary>An error that a health check reports for a while.</summary>
/// <param name="Message">What has failed.</param>
/// <param name="At">The timestamp of the failure.</param>
/// <param name="RecursWithin">If the cause remains, the error occurs again within this time.</param>
/// <param name="IsFatal">Whether a retry cannot help.</param>
internal sealed record ElectionError(string Message, long At, TimeSpan RecursWithin, bool IsFatal = false);
