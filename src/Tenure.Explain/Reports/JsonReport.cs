using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Findings.Faults;
using Tenure.Explain.Findings.Jobs;
using Tenure.Explain.Lines;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Reports;

/// <summary>Writes an explanation for programs. docs/reference/command.md lists the fields.</summary>
internal static class JsonReport
{
    /// <summary>So many kinds of errors are listed for each finding, and besides them.</summary>
    private const int MaxErrors = 100;

    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Of(Explanation explanation) => new JsonObject
    {
        ["elections"] = new JsonArray([.. explanation.Elections.Select(election => Election(election.Key, election.Value))]),
        ["changes"] = new JsonArray([.. explanation.Changes.Select(Change)]),
        ["staleWrites"] = new JsonArray([.. explanation.StaleWrites.Select(Write)]),
        ["advice"] = Texts(Advisor.Advise(explanation)),
        ["notes"] = Texts(explanation.Notes),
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
        ["findings"] = new JsonArray([.. explanation.Findings.Select(Find)]),
        ["runs"] = new JsonArray([.. explanation.Runs.Select(Run)]),
        ["errors"] = Errors(explanation.Errors),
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

        // Programs that were written before there were findings meet no new value here.
        ["cause"] = Phrases.Name(change.Verdict.Cause >= Cause.Outage ? Cause.Unknown : change.Verdict.Cause),
        ["certainty"] = Phrases.Name(change.Verdict.Cause >= Cause.Outage ? Certainty.Undecided : change.Verdict.Certainty),
        ["error"] = Phrases.Name(change.Verdict.Error),
        ["why"] = change.Verdict.Sentence,
        ["secondsWithoutLeader"] = change.Gap?.TotalSeconds,
        ["secondsWithTwo"] = change.Overlap?.TotalSeconds,
        ["secondsUntilReplaced"] = change.Timeout?.TotalSeconds,
        ["evidence"] = Evidence(change.Verdict.Proof),
    };

    private static JsonObject Find(Finding finding) => new JsonObject
    {
        ["time"] = Time(finding.Time),
        ["processes"] = Texts(finding.Processes),
        ["cause"] = Phrases.Name(finding.Verdict),
        ["certainty"] = Phrases.Name(finding.Verdict.Certainty),
        ["error"] = Phrases.Name(finding.Verdict.Error),
        ["why"] = Secrets.Hide(finding.Verdict.Sentence),
        ["ended"] = new JsonArray([.. finding.Losses.Select(loss => new JsonObject
        {
            ["kind"] = loss.Kind.ToString().ToLowerInvariant(),
            ["name"] = loss.Name,
            ["was"] = loss.Who == LeadershipPeriod.Unseen ? null : loss.Who,
            ["next"] = loss.Next,
            ["partitions"] = loss.Partitions,
        })]),
        ["evidence"] = Evidence(finding.Verdict.Proof),
        ["nearby"] = Errors(finding.Nearby),
        ["fault"] = finding.Verdict.Fault is { } fault ? Describe(fault) : null,
    };

    private static JsonObject Describe(Fault fault) => new JsonObject
    {
        ["replica"] = fault.Who,
        ["from"] = Time(fault.From),
        ["until"] = Time(fault.End?.Time),
        ["elections"] = Texts(fault.Elections),
        ["details"] = Texts(fault.Details.Select(Secrets.Hide)),
    };

    private static JsonObject Run(RunReport run) => new JsonObject
    {
        ["job"] = run.Job,
        ["tick"] = Words.Tick(run.Tick),
        ["time"] = run.Result == RunResult.Missing ? null : Time(run.Line.Until),
        ["result"] = run.Result.ToString().ToLowerInvariant(),
        ["process"] = run.Process,
        ["secondsLate"] = run.Delay?.TotalSeconds,
        ["why"] = RunPhrases.Of(run),
        ["evidence"] = Evidence(run.Proof),
    };

    private static JsonArray Errors(IEnumerable<ErrorGroup> groups) => new([.. groups.Take(MaxErrors).Select(group => new JsonObject
    {
        ["file"] = group.Line.File,
        ["line"] = group.Line.Place,
        ["text"] = Secrets.Hide(group.Line.Text),
        ["trace"] = Texts(group.Trace.Select(frame => Secrets.Hide(frame).Trim())),
        ["processes"] = Texts(group.Processes),
        ["count"] = group.Count,
    })]);

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode)text)]);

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
