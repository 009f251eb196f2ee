using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>Who may write, as an annotation says it: <c>leader=relay; group=billing:Tenant; inserts=anyone</c>.</summary>
/// <remarks>
/// Users keep this text in their migrations, so it is a stored format. Names are percent-encoded. A group's partition is in a
/// property if an entity type has the annotation, and in a column if an operation of a migration has it.
/// </remarks>
internal sealed record GuardRule(IReadOnlyList<GuardWriter> Writers, bool AllowsInserts, string Fences)
{
    public const string Annotation = "Tenure:Guard";

    private const string DefaultFences = SqlFenceOptions.DefaultTable;

    public static GuardRule? Of(IReadOnlyAnnotatable annotated)
    {
        if (annotated[Annotation] is not string text) return null;
        GuardRule rule = new([], AllowsInserts: false, DefaultFences);
        foreach (string part in text.Split("; "))
        {
            rule = Array.ConvertAll(part.Split('=', ':'), Uri.UnescapeDataString) switch
            {
                ["leader", string election] => With(new(election, IsGroup: false)),
                ["group", string group] => With(new(group, IsGroup: true)),
                ["group", string group, string column] => With(new(group, IsGroup: true, column)),
                ["inserts", "anyone"] => rule with { AllowsInserts = true },
                ["fences", string table] => rule with { Fences = table },
                _ => throw new NotSupportedException($"'{part}' in {Annotation} is unknown: use the version of Tenure that wrote it."),
            };
        }

        return rule;

        GuardRule With(GuardWriter writer) => rule with { Writers = [.. rule.Writers, writer] };
    }

    public GuardRule WithColumns(Func<string, string?> convert) => this with
    {
        Writers = [.. Writers.Select(writer => writer.Column is { } name ? writer with { Column = convert(name) } : writer)],
    };

    public bool Equals(GuardRule? other) => ToString() == other?.ToString();

    public override int GetHashCode() => ToString().GetHashCode(StringComparison.Ordinal);

    public override string ToString() => string.Join("; ", Writers.Select(Format).Order(StringComparer.Ordinal))
        + (AllowsInserts ? "; inserts=anyone" : "")
        + (Fences == DefaultFences ? "" : $"; fences={Fences}");

    private static string Format(GuardWriter writer) => $"{(writer.IsGroup ? "group" : "leader")}={Uri.EscapeDataString(writer.Name)}"
        + (writer.Column is { } column ? $":{Uri.EscapeDataString(column)}" : "");
}
