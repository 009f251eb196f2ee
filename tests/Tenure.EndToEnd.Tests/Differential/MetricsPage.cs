using System.Globalization;
using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>One scrape of a member's metrics.</summary>
internal sealed partial class MetricsPage(string text)
{
    private static readonly HttpClient Http = new();

    private readonly ILookup<string, string> _values =
        Sample().Matches(text).ToLookup(sample => sample.Groups["name"].Value, sample => sample.Groups["value"].Value);

    /// <summary>The names of all metrics, also of those that have no sample yet.</summary>
    public IEnumerable<string> Names => Family().Matches(text).Select(family => family.Groups["name"].Value);

    /// <summary>The sum of the samples with this name, whatever their labels are.</summary>
    public double this[string name] => _values[name].Sum(value => double.Parse(value, CultureInfo.InvariantCulture));

    /// <summary>The type of each metric that has a sample, and the names of its labels.</summary>
    public IEnumerable<(string Name, string Shape)> Shapes =>
        from family in Family().Matches(text)
        where family.Groups["sample"].Success
        let labels = Label().Matches(family.Groups["sample"].Value).Select(label => label.Value).Order(StringComparer.Ordinal)
        select (family.Groups["name"].Value, $"{family.Groups["type"]} {string.Join(',', labels)}");

    public static async Task<MetricsPage> OfAsync(ClusterMember member) =>
        new(await Http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics")));

    public static Task UntilAsync(ClusterMember member, string name, Func<double, bool> isSo) =>
        Eventually.IsTrueAsync($"{name} of {member.Name} changes", async _ => isSo((await OfAsync(member))[name]));

    [GeneratedRegex(@"^# TYPE (?<name>\S+) (?<type>\S+)\n(?<sample>\w.*)?", RegexOptions.Multiline)]
    private static partial Regex Family();

    [GeneratedRegex(@"^(?<name>\w+)(\{[^}]*\})? (?<value>\S+)$", RegexOptions.Multiline)]
    private static partial Regex Sample();

    [GeneratedRegex("""\w+(?==")""")]
    private static partial Regex Label();
}
