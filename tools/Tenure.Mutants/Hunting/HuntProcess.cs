using System.Diagnostics;
using Tenure.Mutants.Compilation;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// Hunts one mutant in a process of its own. A mutant may loop, overflow its stack or use up the machine's memory, and
/// only the end of its process stops that.
/// </summary>
internal static class HuntProcess
{
    /// <summary>
    /// A seed takes milliseconds. The limit applies to the process's own processor time, so a busy machine does not
    /// matter.
    /// </summary>
    private static readonly TimeSpan MaxTimePerRun = TimeSpan.FromSeconds(60);

    /// <summary>A search visits a million states and more, and counts as one run.</summary>
    private static readonly TimeSpan MaxTimePerSearch = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan BetweenPolls = TimeSpan.FromMilliseconds(500);

    private const long MaxMemory = 3L << 30;

    /// <param name="mutated">The assembly that replaces the original.</param>
    public static Finding Run(Proof proof, ulong firstSeed, int seeds, ProductAssembly mutated)
    {
        using Process process = Start(proof, firstSeed, proof.HasSeeds ? seeds : 1, mutated);
        try
        {
            Finding finding = Watch(process, proof);
            bool hasSeed = proof.HasSeeds && finding is { Checker: not null, Runs: > 0 };
            return hasSeed ? finding with { Seed = firstSeed + (ulong)finding.Runs - 1 } : finding;
        }
        finally
        {
            process.Kill();
            process.WaitForExit();
        }
    }

    private static Process Start(Proof proof, ulong firstSeed, int seeds, ProductAssembly mutated)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardInput = true, RedirectStandardOutput = true };
        // A killed process would leave the pipes on which it waits for a debugger.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        string program = Path.Combine(SourceTree.OutputOf("Tenure.Mutants"), "Tenure.Mutants.dll");
        string[] arguments = [program, Target.Word, $"{firstSeed}", $"{seeds}", mutated.Name, .. proof.Words];
        foreach (string argument in arguments) start.ArgumentList.Add(argument);

        Process process = Process.Start(start)!;
        process.StandardInput.BaseStream.Write(mutated.Image);
        process.StandardInput.Close();
        return process;
    }

    private static Finding Watch(Process process, Proof proof)
    {
        int runs = 0;
        TimeSpan began = TimeSpan.Zero;
        Task<string?> next = process.StandardOutput.ReadLineAsync();
        while (true)
        {
            while (!next.Wait(BetweenPolls))
            {
                if (Outgrown(process, proof, began) is { } limit) return Found(Finding.Hang, runs, limit);
            }

            switch (next.Result)
            {
                case null:
                    process.WaitForExit();
                    return Finding.OfExit(process.ExitCode, runs);
                case Target.NothingLine:
                    return Finding.Nothing(runs);
                case var line when line.StartsWith(Target.SeedLine, StringComparison.Ordinal):
                    runs++;
                    began = TimeOf(process);
                    break;
                case var line when line.StartsWith(Target.FoundLine, StringComparison.Ordinal):
                    string[] parts = line[Target.FoundLine.Length..].Split('|', 2);
                    return Found(parts[0], runs, parts[^1]);
            }

            next = process.StandardOutput.ReadLineAsync();
        }
    }

    /// <summary>The process may end at any moment, and its last output is still to be read.</summary>
    private static TimeSpan TimeOf(Process process)
    {
        try
        {
            return process.TotalProcessorTime;
        }
        catch (InvalidOperationException)
        {
            return TimeSpan.Zero;
        }
    }

    /// <summary>Describes the limit that a run has exceeded, or returns null.</summary>
    private static string? Outgrown(Process process, Proof proof, TimeSpan began)
    {
        process.Refresh();
        if (process.HasExited) return null;
        TimeSpan max = proof.HasSeeds ? MaxTimePerRun : MaxTimePerSearch;
        if (TimeOf(process) - began > max) return $"the run takes more than {max.TotalSeconds:0} s";
        return process.WorkingSet64 > MaxMemory ? $"the run takes more than {MaxMemory >> 20} MB" : null;
    }

    private static Finding Found(string checker, int runs, string text) => new(checker, Seed: null, runs, text);
}
