using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Lines;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Reports;

/// <summary>Writes an explanation for programs. docs/cli/explain.md lists the fields.</summary>
internal static class JsonReport
{
    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(Explanation explanation) => new JsonObject
    {
        ["elections"] = new JsonArray([.. explanation.Elections.Select(election => Election(election.Key, election.Value))]),
        ["changes"] = new JsonArray([.. explanation.Changes.Select(Change)]),
        ["staleWrites"] = new JsonArray([.. explanation.StaleWrites.Select(Write)]),
        ["advice"] = new JsonArray([.. Advisor.Advise(explanation).Select(advice => (JsonNode)advice)]),
        ["notes"] = new JsonArray([.. explanation.Notes.Select(note => (JsonNode)note)]),
        ["outcome"] = Name(explanation.Outcome),
        ["warnings"] = new JsonArray([.. explanation.Warnings.Select(Warn)]),
        ["lines"] = new JsonObject
        {
            ["read"] = explanation.Coverage.Lines,
            ["recognized"] = explanation.Coverage.Recognized,
            ["notUnderstood"] = explanation.Coverage.NotUnderstood,
            ["examples"] = Quote(explanation.Coverage.Examples),
        },
        ["hasDates"] = explanation.HasDates,
    }.ToJsonString(OneLine) + "\n";

    private static string Name(Outcome outcome) => outcome switch
    {
        Outcome.Changed => "changed",
        Outcome.NotUnderstood => "not-understood",
        Outcome.NoChange => "no-change",
        _ => "no-leader",
    };

    private static JsonObject Election(string name, List<LeadershipPeriod> periods) => new JsonObject
    {
        ["election"] = name,
        ["leaders"] = new JsonArray([.. periods.Select(period => new JsonObject
        {
            ["leader"] = period.Who,
            ["number"] = period.Number,
            ["from"] = period.IsImplied ? null : Time(period.From),
            ["until"] = Time(period.Until),
            ["believedUntil"] = Time(period.LastAct?.Until),
        })]),
    };

    private static JsonObject Change(Change change) => new JsonObject
    {
        ["time"] = Time(change.LeadershipPeriod.Until),
        ["election"] = change.LeadershipPeriod.Election,
        ["was"] = change.LeadershipPeriod.IsNamed ? change.LeadershipPeriod.Who : null,
        ["next"] = change.LeadershipPeriod.Next is { IsNamed: true } next ? next.Who : null,
        ["cause"] = Phrases.Name(change.Verdict.Cause),
        ["certainty"] = Phrases.Name(change.Verdict.Certainty),
        ["error"] = Phrases.Name(change.Verdict.Error),
        ["why"] = change.Verdict.Sentence,
        ["secondsWithoutLeader"] = change.Gap?.TotalSeconds,
        ["secondsWithTwo"] = change.Overlap?.TotalSeconds,
        ["secondsUntilReplaced"] = change.Timeout?.TotalSeconds,
        ["evidence"] = Evidence(change.Verdict.Proof),
    };

    private static JsonObject Write(StaleWrite write) => new JsonObject
    {
        ["time"] = Time(write.Proof[^1].Until),
        ["result"] = Phrases.Name(write.Fate),
        ["certainty"] = Phrases.Name(write.Certainty),
        ["writer"] = write.Who,
        ["presented"] = write.Number,
        ["highest"] = write.Highest,
        ["evidence"] = Evidence(write.Proof),
    };

    private static JsonObject Warn(Warning warning) => new JsonObject
    {
        ["time"] = Time(warning.Proof[0].Time),
        ["what"] = warning.Sentence,
        ["error"] = Phrases.Name(warning.Error),
        ["evidence"] = Evidence(warning.Proof),
    };

    private static JsonArray Evidence(IReadOnlyList<LogEvent> proof) => Quote(proof.SelectMany(found => found.Lines).Distinct());

    private static JsonArray Quote(IEnumerable<LogLine> lines) =>
        new([.. lines.Select(line => new JsonObject
        {
            ["file"] = line.File,
            ["line"] = line.Place,
            ["text"] = Secrets.Hide(line.Text),
        })]);

    private static string? Time(TimeSpan? time) =>
        time is { } known && !TokenClock.Made(known) ? $"{Words.Day(known)}T{Words.Clock(known)}Z" : null;
}
