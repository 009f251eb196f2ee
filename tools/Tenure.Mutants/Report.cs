using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Tenure.Mutants.Hunting;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants;

/// <summary>Reports for each mutant whether it was found, as a line of text or as a JSON object.</summary>
internal sealed class Report(bool json, TextWriter output)
{
    private readonly ConcurrentBag<int> _runs = [];
    private int _skipped;

    public void Skip(Mutant mutant, string reason)
    {
        _skipped++;
        output.WriteLine(json
            ? JsonSerializer.Serialize(new { mutant = mutant.Name, skipped = reason })
            : $"{mutant.Name,-32} skipped: {reason}");
    }

    public void Add(Mutant mutant, Finding finding)
    {
        bool found = finding.Counts(mutant);
        if (found) _runs.Add(finding.Runs);
        output.WriteLine(json ? Line(mutant, finding, found) : Sentence(mutant, finding, found));
    }

    /// <summary>Writes the last line, which only the text format has.</summary>
    public void Close(int hunted)
    {
        if (json) return;
        int[] runs = [.. _runs.Order()];
        string median = runs.Length == 0
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $", half of them within {runs[(runs.Length - 1) / 2]} seeds");
        string skipped = _skipped == 0 ? "" : $"; {_skipped} skipped";
        output.WriteLine($"{runs.Length} of {hunted} found{median}{skipped}");
    }

    private static string Line(Mutant mutant, Finding finding, bool found) => JsonSerializer.Serialize(new
    {
        mutant = mutant.Name,
        found,
        seed = finding.Seed,
        seeds = finding.Runs,
        checker = finding.Checker,
    });

    private static string Sentence(Mutant mutant, Finding finding, bool found)
    {
        string seed = finding.Seed is { } number ? $" at seed {number}" : "";
        if (found && mutant.Seed is { } stale && stale != finding.Seed) seed += $" (its seed {stale} is STALE)";
        return (found, finding.Checker) switch
        {
            (true, _) => $"{mutant.Name,-32} found by {finding.Checker}{seed}: {Shortened(finding.Text)}",
            (false, null) => $"{mutant.Name,-32} MISSED by the {mutant.Finder} in {finding.Runs} runs",
            (false, _) =>
                $"{mutant.Name,-32} MISSED: {finding.Checker}{seed} found it, but another checker should: {Shortened(finding.Text)}",
        };
    }

    private static string Shortened(string text)
    {
        string line = text.ReplaceLineEndings(" ");
        return line.Length <= 160 ? line : line[..160] + "...";
    }
}
