using System.Text.Json.Nodes;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator;
using Tenure.Simulator.Story;

namespace Tenure.Lab.Simulate;

/// <summary>Runs one seed and describes it for a person.</summary>
internal static class SeedStory
{
    public static int Print(ulong seed, bool json)
    {
        Tale tale = Narrator.Notify(seed);
        if (json)
        {
            foreach (TaleLine line in tale.Lines) Report.Json(Values(line));
            Report.Json(Values(tale.Result));
        }
        else
        {
            foreach (string line in TaleText.Draw(tale)) Console.WriteLine(line);
        }

        if (tale.Result.Violation is not { } violation) return ExitCode.Done;
        throw new CommandFailedException($"seed {seed} broke {violation.Checker}; to repeat this: tenure simulate --seed {seed}");
    }

    private static JsonObject Values(TaleLine line) => new()
    {
        ["simulatedSeconds"] = Math.Round(line.At.TotalSeconds, 6),
        ["member"] = line.Lane is { } lane ? lane + 1 : null,
        ["event"] = line.Text,
    };

    private static JsonObject Values(SimulationResult result) => new()
    {
        ["seed"] = result.Seed,
        ["traceHash"] = $"{result.TraceHash:x16}",
        ["simulatedSeconds"] = Math.Round(result.SimulatedTime.TotalSeconds, 6),
        ["faults"] = result.FaultCount,
        ["checker"] = result.Violation?.Checker,
        ["text"] = result.Violation?.Text,
    };
}
