using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What the health check and the gauges say about the names of a group.</summary>
/// <param name="Expected">The length of the longest list of a member.</param>
/// <param name="Missing">The group's names that have run nowhere for too long.</param>
/// <param name="SetAside">The group's names that are set aside.</param>
/// <param name="Own">The names of this process.</param>
internal sealed record NameCounts(int Expected, NameSample Missing, NameSample SetAside, NameOverview Own)
{
    private const string NamesMissing = "names_missing";
    private const string NamesSetAside = "names_set_aside";
    private const string NamesDiffer = "names_differ";

    public static readonly string[] ProblemKinds = [NamesMissing, NamesSetAside, NamesDiffer];

    /// <summary>Returns null unless the group has names.</summary>
    /// <param name="group">The group in this process.</param>
    /// <param name="state">Null if the process does not follow the records now.</param>
    public static NameCounts? Of(PartitionGroup group, GroupState? state)
    {
        NameList? list = group.Member?.Names;
        if (list is null && state?.Layout.Kind != GroupKind.Names) return null;

        // A member's own report can be outdated, for example if it may not write the record.
        Membership? membership = state is null ? null : group.Member?.Membership;
        NameOverview own = membership?.Overview ?? NameOverview.Empty;
        IEnumerable<MemberReport> reports = group.Names?.ReportsOf(state ?? GroupState.Empty) ?? [];
        MemberReport[] others = [.. reports.Where(report => !report.IsOf(membership?.Self.State))];
        return new(
            others.Select(report => report.Listed).Append(list?.Current?.Length ?? 0).Max(),
            NameSample.Sum([own.Missing, .. others.Select(report => report.Missing)]),
            NameSample.Sum([own.SetAside, .. others.Select(report => report.SetAside)]),
            own);
    }

    public IEnumerable<ElectionProblem> FindProblems()
    {
        string run = Missing.Count == 1 ? "runs" : "run";
        if (Missing.Count > 0) yield return new(NamesMissing, $"{Count(Missing.Count)} {run} nowhere: {List(Missing)}");
        if (SetAside.Count > 0) yield return new(NamesSetAside, $"crashes have set aside {Count(SetAside.Count)}: {List(SetAside)}");
        if (Own.Lacks > 0)
            yield return new(NamesDiffer, $"its list lacks at least {Count(Own.Lacks)} that other members list");
    }

    private static string Count(int names) => names == 1 ? "1 name" : $"{names} names";

    private static string List(NameSample names)
    {
        string more = names.Count > names.First.Length ? ", …" : "";
        return string.Join(", ", names.First.Select(GroupJournal.Quote)) + more;
    }
}
