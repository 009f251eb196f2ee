using System.Text;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor;

/// <summary>Writes findings for people and for programs.</summary>
internal static class DoctorReport
{
    /// <summary>The text after the word for the severity begins at this column.</summary>
    private const int Indent = 8;

    /// <param name="findings">The worst first.</param>
    /// <param name="isVerbose">Whether to show what is well with its values, and why something was not checked.</param>
    public static string Text(IReadOnlyList<Finding> findings, bool isVerbose)
    {
        StringBuilder text = new();
        int bad = findings.Count(WillHurt);
        Line(bad == 0 ? "No problems found." : $"{Figures.Count(bad, "problem")}, the most severe first:");
        foreach (Finding finding in findings.Where(finding => finding.Severity >= Severity.Note)) Describe(finding);

        Line("");
        if (isVerbose)
        {
            foreach (Finding finding in findings.Where(finding => finding.Severity < Severity.Note))
                Line($"{Word(finding.Severity).PadRight(Indent)}{finding.Check}: {finding.Seen}");
            return text.ToString();
        }

        Names("not checked", Severity.Unknown, "; --verbose says why");
        Names("ok", Severity.Ok, "");
        return text.ToString();

        void Describe(Finding finding)
        {
            Line("");
            Line(Word(finding.Severity).PadRight(Indent) + finding.Seen);
            foreach (string detail in finding.Details) Detail("- ", detail);
            Detail("rule: ", finding.Rule);
            Detail("do:   ", finding.Advice);
            Detail("see:  ", finding.Reference);
        }

        void Detail(string label, string? detail)
        {
            if (detail is not null) Line(new string(' ', Indent) + label + detail);
        }

        void Names(string label, Severity severity, string end)
        {
            string[] checks = [.. findings.Where(finding => finding.Severity == severity).Select(finding => finding.Check).Distinct()];
            if (checks.Length > 0) Line($"{label}: {Figures.Names(checks)}{end}");
        }

        // Keys, names and errors come from others, and must not control the terminal.
        void Line(string line) => text.Append(OneLine.Of(line)).Append('\n');
    }

    public static JsonObject Values(Finding finding) => new()
    {
        ["severity"] = Word(finding.Severity).ToLowerInvariant(),
        ["check"] = finding.Check,
        ["subject"] = finding.Subject,
        ["seen"] = finding.Seen,
        ["details"] = new JsonArray([.. finding.Details.Select(detail => JsonValue.Create(detail))]),
        ["rule"] = finding.Rule,
        ["advice"] = finding.Advice,
        ["reference"] = finding.Reference,
    };

    public static bool WillHurt(Finding finding) => finding.Severity >= Severity.Danger;

    private static string Word(Severity severity) => severity switch
    {
        Severity.Broken => "BROKEN",
        Severity.Danger => "DANGER",
        Severity.Note => "note",
        Severity.Unknown => "unknown",
        _ => "ok",
    };
}
