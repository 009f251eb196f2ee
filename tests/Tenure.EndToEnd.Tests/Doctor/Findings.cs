using System.Text.Json;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>What <c>tenure doctor --json</c> wrote.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="All">One object for each finding.</param>
internal sealed record Findings(int ExitCode, JsonElement[] All)
{
    public bool WillHurt => All.Any(finding => finding.GetProperty("severity").GetString() is "danger" or "broken");

    public static async Task<Findings> AskAsync(string endpoints, params string[] flags)
    {
        CommandOutput output = await TenureCommand.RunAsync(["doctor", endpoints, "--json", .. flags]);
        output.ErrorText.ShouldBeEmpty();
        return Parse(output);
    }

    /// <summary>Asks until a finding of the check contains the text, as <see cref="Of"/> writes it.</summary>
    public static Task<Findings> UntilAsync(
        string endpoints, string check, string text, IReadOnlyDictionary<string, string>? variables = null) =>
        Eventually.HasAsync($"the check {check} says '{text}'", async _ =>
        {
            CommandOutput output = await Command.RunAsync(
                TenureCommand.Program, [TenureCommand.File, "doctor", endpoints, "--json"], environment: variables);
            Findings found = Parse(output);
            return found.Of(check).Any(line => line.Contains(text, StringComparison.Ordinal))
                ? found
                : throw new IOException($"It says: {string.Join("; ", found.Of(check))} {output.ErrorText}");
        });

    /// <summary>The findings of one check, as "severity: what was seen".</summary>
    public string[] Of(string check) =>
        [.. OfCheck(check).Select(finding => $"{finding.GetProperty("severity").GetString()}: {finding.GetProperty("seen").GetString()}")];

    /// <summary>The advice of the check's worst finding.</summary>
    public Advice AdviceOf(string check) =>
        new(OfCheck(check).First().GetProperty("advice").GetString().ShouldNotBeNull(string.Join("; ", Of(check))));

    private static Findings Parse(CommandOutput output) =>
        new(output.ExitCode, [.. output.Lines.Select(line => JsonElement.Parse(line))]);

    private IEnumerable<JsonElement> OfCheck(string check) => All.Where(finding => finding.GetProperty("check").GetString() == check);
}
