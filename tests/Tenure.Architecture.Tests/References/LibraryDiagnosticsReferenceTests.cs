using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Tenure.Architecture.Tests;

/// <summary>The reference of the library's health checks, metrics and traces agrees with the built library.</summary>
public sealed partial class LibraryDiagnosticsReferenceTests
{
    private const string Page = "docs/reference/health-and-metrics.md";
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>An activity that is never sampled, and a setting of PostgreSQL.</summary>
    private static readonly string[] NotExported = ["tenure.untraced", "tenure.checked"];

    private static readonly Type[] Types = Assembly.LoadFrom(Repository.Assembly("Tenure.Elections")).GetTypes();

    [Fact]
    public void The_page_lists_every_instrument_with_its_kind_and_unit() => ManualTable.RowsOf(Page, "instrument")
        .Select(row => $"{row["instrument"]} {row["kind, unit"].Split(", by ")[0]}")
        .ShouldList(CreateInstruments().Select(instrument => $"`{instrument.Name}` {KindOf(instrument)}{UnitOf(instrument)}"));

    [Fact]
    public void The_page_names_every_tag_and_activity() => ManualTable.CodeIn(Repository.Read(Page))
        .Where(code => code.StartsWith("tenure.", StringComparison.Ordinal))
        .Distinct()
        .ShouldList(Repository.Captures("src/Tenure/", DiagnosticName()).Except(NotExported));

    /// <summary>For Prometheus, OpenTelemetry replaces the dots in a name, and appends its unit, or "total" for a counter.</summary>
    [Fact]
    public void The_alerts_select_only_metrics_that_exist()
    {
        string[] selected = [.. SelectedMetric().Matches(Repository.Read("deploy/prometheus/alerts.yaml")).Select(match => match.Value)];
        IEnumerable<string> exported = CreateInstruments()
            .Select(each => each.Name.Replace('.', '_') + (each.Unit == "s" ? "_seconds" : "")
                + (KindOf(each) == "counter" ? "_total" : ""));

        selected.ShouldNotBeEmpty();
        selected.Except(exported).ShouldBeEmpty();
    }

    [Fact]
    public void The_page_lists_every_problem()
    {
        Type monitor = TypeOf("IWorkloadMonitor");
        IEnumerable<string> ofElections =
        [
            .. (IEnumerable<string>)ValueOf("ElectionProblem.Kinds"),
            (string)ValueOf("ElectionProblem.GuardMissing"),
            (string)ValueOf("ElectionProblem.ForwardingFailing"),
            (string)ValueOf("ElectionProblem.MemberOverloaded"),
            (string)ValueOf("ElectionProblem.NotAMember"),
            (string)ValueOf("ElectionProblem.NoMajority"),
            (string)ValueOf("ElectionProblem.OtherCluster"),
            (string)ValueOf("ElectionProblem.Unauthenticated"),
        ];
        // A monitor's kinds are constants, so it needs no election.
        IEnumerable<string> ofWorkloads =
            from type in Types
            where type.IsAssignableTo(monitor) && !type.IsAbstract
            from kind in (IEnumerable<string>)monitor.GetProperty("ProblemKinds")!.GetValue(RuntimeHelpers.GetUninitializedObject(type))!
            select kind;

        // A problem has a further row where it means something else for a job set or a group.
        ManualTable.RowsOf(Page, "problem").Select(row => row["problem"].Trim('`')).Distinct().ShouldList(ofElections.Concat(ofWorkloads));
    }

    [Fact]
    public void The_page_lists_every_loss_reason_with_its_tag()
    {
        MethodInfo tagOf = TypeOf("ElectionJournal").GetMethod("TagOf", Statics)!;
        IEnumerable<string> reasons =
            from object reason in Enum.GetValues(TypeOf("LossReason"))
            select $"`{reason}` {tagOf.Invoke(null, [reason])}";
        // A cause replaces the tag of a resignation.
        IEnumerable<string> causes =
            from cause in Repository.Captures("src/", EndCause())
            select $"`Resigned` {(cause.StartsWith('"') ? cause.Trim('"') : ValueOf(cause))}";

        ManualTable.RowsOf(Page, "`Leadership.LossReason`")
            .SelectMany(row => ManualTable.CodeIn(row["`tenure.reason`"]).Select(tag => $"{row["`Leadership.LossReason`"]} {tag}"))
            .ShouldList(reasons.Concat(causes));
    }

    /// <summary>The library creates a class of instruments at its first use, so this initializes each of them.</summary>
    private static List<Instrument> CreateInstruments()
    {
        foreach (string file in Repository.SourceFiles("src/").Where(file => CreatesInstrument().IsMatch(Repository.Read(file))))
            RuntimeHelpers.RunClassConstructor(TypeOf(Path.GetFileNameWithoutExtension(file)).TypeHandle);

        List<Instrument> instruments = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == "Tenure") instruments.Add(instrument);
        };
        listener.Start();
        return instruments;
    }

    private static string KindOf(Instrument instrument) => instrument.GetType().Name.Split('`')[0].Replace("Observable", "") switch
    {
        "UpDownCounter" => "up-down counter",
        string kind => kind.ToLowerInvariant(),
    };

    /// <summary>A word in braces, such as <c>{run}</c>, only says what is counted. Exporters drop it, and so does the page.</summary>
    private static string UnitOf(Instrument instrument) => instrument.Unit is null or ['{', ..] ? "" : $", {instrument.Unit}";

    private static Type TypeOf(string name) => Types.Single(type => type.Name == name);

    private static object ValueOf(string field) => TypeOf(field.Split('.')[0]).GetField(field.Split('.')[1], Statics)!.GetValue(null)!;

    [GeneratedRegex(@"\.Create(Observable)?(Counter|UpDownCounter|Gauge|Histogram)\b")]
    private static partial Regex CreatesInstrument();

    [GeneratedRegex(@"""(tenure\.[a-z_.]+)""")]
    private static partial Regex DiagnosticName();

    /// <summary>A cause with its own log event belongs to a handover, whose tag does not change.</summary>
    [GeneratedRegex(@"(?:new EndCause|\.Cause = new)\(([^)]+)\)(?!\s*\{\s*LogEnd)")]
    private static partial Regex EndCause();

    [GeneratedRegex(@"tenure_(election|job|group|leadership)_\w+")]
    private static partial Regex SelectedMetric();
}
