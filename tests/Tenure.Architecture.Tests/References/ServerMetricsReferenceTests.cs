using System.Reflection;
using System.Text.Json;

namespace Tenure.Architecture.Tests;

/// <summary>
/// The list of the server's metrics agrees with the source, which also has those that a member exports only with TLS, a
/// quota or on Linux. Tenure.Dashboard.Tests compares a running member with the page, and Tenure.EndToEnd.Tests with etcd.
/// </summary>
public sealed partial class ServerMetricsReferenceTests
{
    private const string Page = "docs/reference/server.md";

    [Fact]
    public void The_page_lists_every_metric()
    {
        IEnumerable<string> likeEtcd = ManualTable.RowsOf(Page, "area").Select(row => row["metrics"]);
        IEnumerable<string> others = ManualTable.RowsOf(Page, "metric").Select(row => row["metric"]);

        likeEtcd.Concat(others).SelectMany(ManualTable.CodeIn).ShouldList(Repository.Captures("src/Tenure.Server/Metrics/", MetricName()));
    }

    [Fact]
    public void The_page_lists_every_kind_of_incident()
    {
        Type kinds = Assembly.LoadFrom(Repository.Assembly("Tenure.Node")).GetType("Tenure.Node.Observation.IncidentKind")!;
        string meaning = ManualTable.RowsOf(Page, "metric").Single(row => row["metric"] == "`tenure_troubles_total`")["meaning"];

        ManualTable.CodeIn(meaning).Except(["kind"]).ShouldList(Enum.GetNames(kinds).Select(JsonNamingPolicy.SnakeCaseLower.ConvertName));
    }

    [Fact]
    public void The_page_lists_every_condition_with_its_reason() => ManualTable.RowsOf("docs/server/monitoring.md", "condition")
        .Select(row => $"{row["condition"]}, {row["reason in `/health`"]}".Replace('`', '"'))
        .ShouldList(Repository.Captures("src/Tenure.Node/", ConditionText()));

    [GeneratedRegex(@"""([a-z]+(?:_[a-z0-9]+)+)""")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"new\(MemberCondition\.\w+,\s*(""\w+"", ""[^""]+"")")]
    private static partial Regex ConditionText();
}
