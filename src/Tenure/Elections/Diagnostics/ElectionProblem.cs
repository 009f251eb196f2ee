namespace Tenure;

/// <summary>A reason why a candidate is not healthy.</summary>
/// <param name="Kind">The value of the tag <see cref="TenureDiagnostics.ProblemTag"/>.</param>
/// <param name="Message">What has happened, for the health check's description.</param>
/// <param name="IsFatal">Whether a retry cannot help.</param>
internal sealed record ElectionProblem(string Kind, string Message, bool IsFatal = false)
{
    public const string ServiceUnreachable = "service_unreachable";
    public const string NoLeader = "no_leader";
    public const string WorkFailing = "work_failing";
    public const string TokenRefused = "token_refused";

    /// <summary>The work waits for replicas that use its name for another kind of work.</summary>
    public const string OtherKind = "other_kind";

    /// <summary>A database lacks a guard that a fenced model declares.</summary>
    public const string GuardMissing = "guard_missing";

    /// <summary>A write of the rightful leader has failed because it is fenced.</summary>
    public const string WriteFailing = "write_failing";

    /// <summary>A request could not be forwarded to its leader or owner.</summary>
    public const string ForwardingFailing = "forwarding_failing";

    /// <summary>An embedded member delays or refuses writes, or is behind its cluster.</summary>
    public const string MemberOverloaded = "member_overloaded";

    /// <summary>An embedded replica waits for its cluster, or has left it.</summary>
    public const string NotAMember = "not_a_member";

    /// <summary>An embedded member reaches too few voters.</summary>
    public const string NoMajority = "no_majority";

    /// <summary>A peer of an embedded member has the data of another cluster.</summary>
    public const string OtherCluster = "other_cluster";

    /// <summary>An embedded member accepts anybody who reaches its port.</summary>
    public const string Unauthenticated = "unauthenticated";

    /// <summary>The kinds that every election can have. An <see cref="IWorkloadMonitor"/> can add more.</summary>
    public static readonly string[] Kinds = [ServiceUnreachable, NoLeader, WorkFailing, TokenRefused, OtherKind];

    /// <summary>Whether the health check only names it, and stays healthy.</summary>
    public bool IsTolerated { get; init; }
}
