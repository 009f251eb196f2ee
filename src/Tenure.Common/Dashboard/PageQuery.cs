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

    public NameQuery NamesOf(string group) => Group is "" || Group == group ? Names : NameQuery.First;

    public bool Matches(string? name) => name?.Contains(Search, StringComparison.OrdinalIgnoreCase) == true;
}

internal enum JobFilter
{
    All,
    Problems,
    Running,
    Paused,
}
