using System.Globalization;

namespace Tenure.Dashboard;

/// <summary>Which elections, jobs and groups a page wants to see.</summary>
/// <param name="Search">A part of their names; empty for all.</param>
/// <param name="Limit">How many elections at most.</param>
/// <param name="Open">The elections whose history the page shows.</param>
/// <param name="Filter">Which jobs.</param>
/// <param name="Offset">How many of the matching jobs are on earlier pages.</param>
/// <param name="JobLimit">How many jobs at most.</param>
internal sealed record PageQuery(
    string Search, int Limit, IReadOnlyList<string> Open, JobFilter Filter, int Offset, int JobLimit)
{
    private const int DefaultLimit = 50;
    private const int MaxLimit = 1000;
    private const int MaxOpen = 20;

    /// <summary>A group takes the room of this many rows, because it has a table of its own.</summary>
    private const int RowsPerGroup = 5;

    public int GroupLimit => Math.Max(1, Limit / RowsPerGroup);

    /// <summary>Whether the tenants of a job share one row.</summary>
    public bool FoldsTenants { get; private init; }

    /// <summary>Whether a job with tenants has a row, although they have their own.</summary>
    public bool ListsTenantJobs { get; private init; }

    /// <summary>The jobs whose row also lists tenants without a problem.</summary>
    public IReadOnlyList<string> Unfolded { get; private init; } = [];

    /// <summary>The group to which <see cref="Names"/> applies; empty for all.</summary>
    private string Group { get; init; } = "";

    private NameQuery Names { get; init; } = NameQuery.First;

    /// <summary>Reads the parameters of a URL. A value that makes no sense counts as missing.</summary>
    public static PageQuery Read(Func<string, IReadOnlyList<string?>> valuesOf)
    {
        int limit = Math.Clamp(Number("limit") ?? DefaultLimit, 1, MaxLimit);
        return new PageQuery(
            Text("search"),
            limit,
            [.. valuesOf("open").OfType<string>().Take(MaxOpen)],
            Enum.TryParse(Text("filter"), ignoreCase: true, out JobFilter filter) ? filter : JobFilter.All,
            Number("offset") ?? 0,
            Math.Clamp(Number("jobLimit") ?? limit, 1, MaxLimit))
        {
            FoldsTenants = Text("fold") == "true",
            ListsTenantJobs = Text("tenantJobs") == "true",
            Unfolded = [.. valuesOf("unfold").OfType<string>().Take(MaxOpen)],
            Group = Text("group"),
            Names = new NameQuery(
                Text("nameSearch"),
                Number("nameOffset") ?? 0,
                Math.Clamp(Number("nameLimit") ?? NameQuery.First.Limit, 1, MaxLimit)),
        };

        string Text(string name) => string.Join(',', valuesOf(name));

        int? Number(string name) =>
            int.TryParse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
    }

    /// <summary>Unless the search has found the group itself, it applies to the group's names.</summary>
    public NameQuery NamesOf(string group)
    {
        NameQuery names = Group is "" || Group == group ? Names : NameQuery.First;
        return names.Search is "" && !Matches(group) ? names with { Search = Search } : names;
    }

    public bool Finds(GroupRow group) => Matches(group.Name)
        || group.Members.Any(member => Matches(member.Name))
        || (group.Names?.Found > 0 && NamesOf(group.Name).Search == Search);

    public bool Matches(string? name) => Matches(name, Search);

    public static bool Matches(string? name, string search) => name?.Contains(search, StringComparison.OrdinalIgnoreCase) == true;
}

internal enum JobFilter
{
    All,
    Problems,
    Running,
    Paused,
}
