using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Protocols.Groups;

namespace Tenure.Cli.Partitions;

/// <summary>What <c>tenure partitions</c> adds for a group of names.</summary>
internal sealed class NameTableView(NameTable table)
{
    public const int MaxRows = 20;

    private readonly NameRow[] _rows = [.. table.Rows.Order(NameRow.ProblemsFirst)];

    /// <summary>Returns the second line of <c>--key</c>.</summary>
    public static string Describe(NameRow row)
    {
        string?[] details =
        [
            $"it is {StateOf(row)}",
            row.Since is null ? null : $"since {TimeOf(row.Since)}",
            row.Failures == 0 ? null : $"failures: {row.Failures}",
            row.Error is null ? null : $"last error: {row.Error}",
        ];
        return string.Join(", ", details.OfType<string>());
    }

    public static JsonObject Values(NameRow row) => new()
    {
        ["name"] = row.Name,
        ["owner"] = row.Owner?.Name,
        ["seat"] = row.Owner?.Seat,
        ["state"] = GroupView.NameOf(new NameStatus(row).State),
        ["since"] = TimeOf(row.Since),
        ["failures"] = row.Failures,
        ["error"] = row.Error,
        ["setAsideUntil"] = TimeOf(row.SetAsideUntil),
    };

    public JsonArray Values() => new([.. _rows.Select(Values)]);

    public NameRow? Find(string name) => _rows.FirstOrDefault(row => row.Name == name);

    /// <summary>Returns null if the member does not report all of its names.</summary>
    public int? CountOf(GroupMember member) => table.CountOf(member.Seat);

    public string DescribeCount(GroupMember member) => CountOf(member) is { } count ? $"{count}" : "unknown";

    /// <summary>Explains why <see cref="Find"/> has no result.</summary>
    public string DescribeMissing(string name)
    {
        NameRow? similar =
            _rows.FirstOrDefault(row => row.Name.Trim().Equals(name.Trim(), StringComparison.OrdinalIgnoreCase));
        string advice = table.DescribeIncomplete() ?? "a name that was just added or moved takes some seconds to show";
        return $"no member reports the name '{name}'; {(similar is null ? advice : $"did you mean '{similar.Name}'?")}";
    }

    public IEnumerable<string> States()
    {
        int problems = _rows.Count(row => row.HasProblem);
        string running = $"{_rows.Count(row => row.Phase == NamePhase.Running)} of {_rows.Length} running";
        if (_rows is []) yield return "none reported";
        else yield return problems == 0 ? running : $"{running}, {problems} with a problem";
        if (table.DescribeIncomplete() is { } incomplete) yield return incomplete;
    }

    public IEnumerable<string> Lines(bool showsAll)
    {
        if (_rows is []) return [];
        string[] head = ["NAME", "OWNER", "STATE", "SINCE", "FAILURES", "LAST ERROR"];
        int count = showsAll ? _rows.Length : MaxRows;
        List<string> lines = ["", .. TextTable.Of([head, .. _rows.Take(count).Select(Cells)])];
        if (_rows.Length > count) lines.Add($"and {_rows.Length - count} more, which --all shows");
        return lines;
    }

    private static string[] Cells(NameRow row) =>
        [row.Name, row.Owner?.Name ?? "-", StateOf(row), TimeOf(row.Since) ?? "-", $"{row.Failures}", row.Error ?? ""];

    private static string StateOf(NameRow row) =>
        row.SetAsideUntil is null ? row.Describe() : $"{row.Describe()} until {TimeOf(row.SetAsideUntil)}";

    private static string? TimeOf(long? date) => date is null ? null : GroupView.TimeOf(date.Value);
}
