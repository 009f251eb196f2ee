using System.Globalization;
using System.Reflection;
using Tenure.Mutants.Compilation;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// The process that runs a mutant. It reports each seed before it runs it, and at the end what was found.
/// <see cref="HuntProcess"/> is the other side.
/// </summary>
internal static class Target
{
    /// <summary>The first argument that starts the tool as such a process. No mutant can have this name.</summary>
    public const string Word = "--target";

    public const string SeedLine = "seed ";
    public const string FoundLine = "found ";
    public const string NothingLine = "nothing";

    public static void Run(string[] words)
    {
        if (words is not [_, var firstSeed, var seeds, var assembly, .. var proofWords])
            throw new BadInputException(Arguments.Usage);
        var proof = new Proof(proofWords);
        var context = new MutantContext(SourceTree.OutputOf("Tenure.Cli"), new ProductAssembly(assembly, ReadImage()));
        Assembly simulator = context.LoadFromAssemblyName(new AssemblyName("Tenure.Simulator"));

        ulong seed = ulong.Parse(firstSeed, CultureInfo.InvariantCulture);
        for (int left = int.Parse(seeds, CultureInfo.InvariantCulture); left > 0; left--, seed++)
        {
            Console.Out.WriteLine($"{SeedLine}{seed}");
            string outcome = proof.Run(simulator, seed);
            if (outcome.Length == 0) continue;
            Console.Out.WriteLine($"{FoundLine}{outcome.ReplaceLineEndings(" ")}");
            return;
        }

        Console.Out.WriteLine(NothingLine);
    }

    private static byte[] ReadImage()
    {
        using var image = new MemoryStream();
        using Stream input = Console.OpenStandardInput();
        input.CopyTo(image);
        return image.ToArray();
    }
}
