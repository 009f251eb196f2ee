using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Tenure.Explain.Findings;
using Tenure.Explain.Logs;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Explain;

/// <summary>Text loggers write neither ids nor fields. So a change of the library's wording must reach <c>tenure explain</c>.</summary>
public sealed partial class EventWordingTests
{
    private static readonly Dictionary<string, string> Values = new()
    {
        ["Election"] = "shop",
        ["Leader"] = "web-2",
        ["Tick"] = "2026-02-03T02:00:00Z",
        ["LastTick"] = "2026-02-03T03:00:00Z",
        ["Next"] = "2026-02-04T02:00:00Z",
        ["Duration"] = "00:00:02",
        ["Pause"] = "00:00:03",
        ["Reason"] = "timed out",
        ["Trouble"] = "timed out",
        ["Outlook"] = "will be retried",
        ["Token"] = "7",
        ["Presented"] = "7",
        ["Highest"] = "8",
        ["Attempt"] = "1",
        ["Count"] = "2",
        ["Owned"] = "3",
    };

    private static readonly Assembly[] Libraries =
        [typeof(LeaderElection).Assembly, typeof(EtcdOptions).Assembly, typeof(ZooKeeperOptions).Assembly];

    private static readonly MethodInfo[] Methods = [.. Libraries.SelectMany(library => library.GetTypes())
        .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))];

    private static readonly LoggerMessageAttribute[] Events =
        [.. Methods.Select(method => method.GetCustomAttribute<LoggerMessageAttribute>()).OfType<LoggerMessageAttribute>()];

    [Fact]
    public void Each_event_means_the_same_as_text_and_by_its_id_and_fields()
    {
        (int Id, string ById, string ByText)[] known = [.. Events.Select(one => (one.EventId, Read(Json(one)), Read(Text(one))))];

        known.Count(read => read.ById.Length > 0).ShouldBeGreaterThan(40);
        known.Where(read => read.ById != read.ByText).ShouldBeEmpty();
    }

    /// <summary>Such a line would make a report say that the leader may have changed. List its words in the dialect's routines.</summary>
    [Fact]
    public void No_event_is_an_unknown_line_about_leadership() =>
        Events.Where(one => Open(Text(one)).Unknown.Count > 0).Select(one => one.EventId).ShouldBeEmpty();

    [Fact]
    public void A_fault_in_the_ledger_is_a_finding_of_the_replica_without_its_address()
    {
        using TempFolder folder = new();
        string path = folder["ledger.jsonl"];
        const string Candidate = "web-1@http://web-1:8080/";
        using (ILoggerFactory ledger = LoggerFactory.Create(logging => logging.AddTenureLedger(path, Candidate)))
        {
            ILogger log = ledger.CreateLogger("Tenure.LeaderElection");
            Method(450).Invoke(null, [log, LogLevel.Error, "shop", Candidate, "fence_ahead", "the fence has 9000"]);
            Method(451).Invoke(null, [log, "shop", Candidate, "fence_ahead"]);
        }

        Verdict verdict = Explanation.Of([Open(File.ReadAllText(path))]).Findings.ShouldHaveSingleItem().Verdict;

        verdict.Sentence.ShouldBe("web-1 reported fence_ahead: the fence has 9000");
        verdict.Fault!.End.ShouldNotBeNull();
    }

    private static MethodInfo Method(int id) =>
        Methods.Single(method => method.GetCustomAttribute<LoggerMessageAttribute>()?.EventId == id);

    private static string Value(Match slot) => Values.GetValueOrDefault(slot.Groups[1].Value, slot.Groups[1].Value.ToLowerInvariant());

    private static string Text(LoggerMessageAttribute one) =>
        $"[10:00:00 INF] {Slot().Replace(one.EventId is 3 or 207 ? one.Message.Replace("{Reason}", "Paused") : one.Message, Value)}";

    private static string Json(LoggerMessageAttribute one)
    {
        Dictionary<string, object> record =
            new() { ["@t"] = "10:00:00", ["@m"] = "-", ["EventId"] = one.EventId, ["SourceContext"] = "Tenure.LeaderElection" };
        foreach (Match slot in Slot().Matches(one.Message)) record[slot.Groups[1].Value] = Value(slot);
        if (!Slot().IsMatch(one.Message)) record["@m"] = one.Message;
        if (one.EventId is 3 or 207) record["Reason"] = "Paused";
        return JsonSerializer.Serialize(record);
    }

    private static LogFile Open(string text)
    {
        LogFile file = new("app.log", new DateOnly(2026, 2, 3));
        file.Read(text);
        return file;
    }

    private static string Read(string line) => string.Join('|', Open(line).Events.Select(found => (found.Kind, found.Election, found.Who,
        found.Other, found.Number, found.Highest, found.Error, found.Duration, found.Run?.Tick, found.Run?.Next, found.Run?.Attempt,
        found.Run?.Outlook, found.Partitions, found.Statement)));

    [GeneratedRegex(@"\{(\w+)[^}]*\}")]
    private static partial Regex Slot();
}
