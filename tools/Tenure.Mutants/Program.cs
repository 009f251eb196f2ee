using Tenure.Mutants;
using Tenure.Mutants.Hunting;
using Tenure.Mutants.Catalog;

// The exit codes are those of the whole project: 0 if all mutants were found, 1 if one was missed, 2 if the input is
// wrong.
try
{
    if (args is [Target.Word, ..])
    {
        Target.Run(args);
        return 0;
    }

    if (args.Contains("--help") || args.Contains("-h"))
    {
        Console.WriteLine(Arguments.Help);
        return 0;
    }

    return HuntAll(Arguments.Parse(args));
}
catch (BadInputException exception)
{
    Console.Error.WriteLine(exception.Message);
    return 2;
}

static int HuntAll(Arguments arguments)
{
    IReadOnlyList<Mutant> mutants = MutantCatalog.Load(arguments.Folder, arguments.Names);
    var hunt = new Hunt(arguments.Seeds);
    var report = new Report(arguments.Json, Console.Out);
    foreach (Mutant mutant in mutants)
    {
        if (hunt.Baseline(mutant) is { Checker: not null } baseline)
        {
            Console.Error.WriteLine(
                $"{mutant.Finder} reports a fault in the unchanged product: {baseline.Checker}, seed {baseline.Seed}: {baseline.Text}");
            return 1;
        }

        Finding finding = hunt.Run(mutant);
        report.Add(mutant, finding);
        if (arguments.Record && finding.Counts(mutant) && finding.Seed is { } seed)
            MutantCatalog.RecordSeed(arguments.Folder, mutant, seed);
    }

    report.Close();
    return report.AllFound ? 0 : 1;
}
