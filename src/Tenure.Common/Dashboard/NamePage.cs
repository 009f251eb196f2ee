using Tenure.Protocols.Groups;

namespace Tenure.Dashboard;

/// <summary>Which names of a group a page wants to see.</summary>
/// <param name="Search">A part of the names; empty for all.</param>
/// <param name="Offset">How many of the matching names are on earlier pages.</param>
/// <param name="Limit">How many names at most.</param>
internal sealed record NameQuery(string Search, int Offset, int Limit)
{
    public static readonly NameQuery First = new("", Offset: 0, Limit: 20);
}

/// <summary>Some names of a group, those with a problem first.</summary>
/// <param name="Total">How many names the members report.</param>
/// <param name="Running">How many of them run.</param>
/// <param name="Problems">How many of them have a problem.</param>
/// <param name="Found">How many of them match.</param>
/// <param name="Rows">One page of those.</param>
/// <param name="Note">Why names are missing; null if none is.</param>
internal sealed record NamePage(
    int Total, int Running, int Problems, int Found, IReadOnlyList<NamePageRow> Rows, string? Note)
{
    public static NamePage Unavailable(string note) => new(0, 0, 0, 0, [], note);

    public static NamePage Of(NameTable table, NameQuery query)
    {
        NameRow[] found =
            [.. table.Rows.Where(row => row.Name.Contains(query.Search, StringComparison.OrdinalIgnoreCase))];
        return new NamePage(
            table.Rows.Count,
            table.Rows.Count(row => row.Phase == NamePhase.Running),
            table.Rows.Count(row => row.HasProblem),
            found.Length,
            [.. found.Order(NameRow.ProblemsFirst).Skip(query.Offset).Take(query.Limit).Select(ToRow)],
            table.DescribeIncomplete());
    }

    private static NamePageRow ToRow(NameRow row) => new(
        row.Name,
        row.Owner?.Name,
        row.Phase?.ToString() ?? "Unreported",
        row.Describe(),
        row.HasProblem,
        DateOf(row.Since),
        row.Failures,
        row.Error,
        DateOf(row.SetAsideUntil));

    private static DateTimeOffset? DateOf(long? date) =>
        date is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(date.Value);
}

internal sealed record NamePageRow(
    string Name,
    string? Owner,
    string State,
    string Description,
    bool HasProblem,
    DateTimeOffset? Since,
    int Failures,
    string? Error,
    DateTimeOffset? SetAsideUntil);
