using Tenure.Mutants;
using Tenure.Mutants.Hunting;

// The exit codes are those of the whole project: 0 if all mutants were found, 1 if one was missed, 2 if the input is
// wrong.
try
{
    if (args is [Target.Word, ..])
    {
        Target.Run(args);
        return 0;
    }

    if (args is [TestTarget.Word, ..])
    {
        TestTarget.Run(args);
        return 0;
    }

    if (args.Contains("--help") || args.Contains("-h"))
    {
        Console.WriteLine(Arguments.Help);
        return 0;
    }

    Arguments arguments = Arguments.Parse(args);
    return await new Batch(arguments, new Report(arguments.Json, Console.Out)).RunAsync();
}
catch (BadInputException exception)
{
    Console.Error.WriteLine(exception.Message);
    return 2;
}
