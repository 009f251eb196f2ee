using Tenure.Mutants.Catalog;
using Tenure.Mutants.Hunting;
using Tenure.TestRunner;

namespace Tenure.Mutants;

/// <summary>Hunts the mutants of a command line. That can take hours, so a bad mutant does not stop the others.</summary>
internal sealed class Batch(Arguments arguments, Report report)
{
    private readonly PassedParts? _passed = arguments.Resume ? PassedParts.Open(SourceTree.Root, "mutants") : null;

    /// <summary>Returns the exit code.</summary>
    public async Task<int> RunAsync()
    {
        List<Mutant> pending = [];
        foreach (Mutant mutant in MutantCatalog.Load(arguments.Folder, arguments.Names))
        {
            if (_passed?.Find(mutant.Name) is { } earlier) report.Skip(mutant, earlier.SkipReason);
            else pending.Add(mutant);
        }

        Hunt hunt = new(pending, arguments.Seeds);
        int[] exitCodes = new int[pending.Count];
        // A hunt blocks its thread, and needs the pool to read its process's output.
        await Parallel.ForAsync(
            0,
            pending.Count,
            new ParallelOptions { MaxDegreeOfParallelism = arguments.Jobs },
            async (i, cancellationToken) => exitCodes[i] = await Task.Factory.StartNew(
                () => Run(hunt, pending[i]), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        report.Close(pending.Count);
        return exitCodes.DefaultIfEmpty().Max();
    }

    private static bool ReportsFault(Mutant mutant, Finding baseline)
    {
        if (baseline.Checker is null) return false;
        Console.Error.WriteLine(
            $"{mutant.Finder} reports a fault in the unchanged product: {baseline.Checker}, seed {baseline.Seed}: {baseline.Text}");
        return true;
    }

    private int Run(Hunt hunt, Mutant mutant)
    {
        try
        {
            return Finds(hunt, mutant) ? 0 : 1;
        }
        catch (BadInputException exception)
        {
            Console.Error.WriteLine(exception.Message);
            return 2;
        }
    }

    private bool Finds(Hunt hunt, Mutant mutant)
    {
        if (ReportsFault(mutant, hunt.Baseline(mutant))) return false;

        Finding finding = hunt.Run(mutant);
        if (finding.Seed is { } found && found != mutant.Seed && ReportsFault(mutant, hunt.Baseline(mutant, found))) return false;

        report.Add(mutant, finding);
        if (!finding.Counts(mutant)) return false;

        if (arguments.Record && finding.Seed is { } seed) MutantCatalog.RecordSeed(arguments.Folder, mutant, seed);
        // The long run fails for a stale seed, so it must not skip such a mutant.
        if (arguments.Record || finding.Seed == mutant.Seed) _passed?.Add(mutant.Name);
        return true;
    }
}
