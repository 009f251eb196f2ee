using System.Globalization;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants;

/// <summary>The arguments of a run.</summary>
/// <param name="Names">The mutants to hunt. None means all.</param>
/// <param name="Folder">The folder with the mutants.</param>
/// <param name="Seeds">The number of seeds after which a mutant counts as missed.</param>
/// <param name="Json">Whether to report one JSON object per line.</param>
/// <param name="Record">Whether to write the seed that found a mutant into its file.</param>
/// <param name="Jobs">How many mutants are hunted side by side.</param>
/// <param name="Resume">Whether to skip the mutants that have passed, and to note those that pass.</param>
internal sealed record Arguments(
    IReadOnlyList<string> Names, string Folder, int Seeds, bool Json, bool Record, int Jobs, bool Resume)
{
    public const string Usage =
        "usage: Tenure.Mutants [NAME...] [--from DIR] [--seeds N] [--json] [--record] [--jobs N] [--resume]";

    /// <summary>The text of <c>--help</c>.</summary>
    public const string Help = Usage + """


        Brings known bugs back, one at a time and in memory, and checks that the proof that each bug names finds it.

          NAME        the mutants to hunt; by default all
          --from DIR  the folder with the mutants; by default tests/mutants of this source tree
          --seeds N   the number of seeds of the simulator after which a mutant counts as missed; by default 10000
          --json      write one JSON object per line: mutant, found, seed, seeds, checker
          --record    write the seed that found a mutant into its file, so that every test run has it
          --jobs N    how many mutants are hunted side by side; by default 1
          --resume    skip the mutants in artifacts/passed/mutants, and add each one that passes

        Exit codes: 0 if all mutants were found, 1 if one was missed, 2 if the input is wrong.
        """;

    private const int DefaultSeeds = 10_000;

    /// <exception cref="BadInputException">The arguments are not valid.</exception>
    public static Arguments Parse(IReadOnlyList<string> words)
    {
        List<string> names = [];
        string folder = SourceTree.PathOf(MutantCatalog.Folder);
        int seeds = DefaultSeeds, jobs = 1;
        bool json = false, record = false, resume = false;
        for (int i = 0; i < words.Count; i++)
        {
            switch (words[i])
            {
                case "--from": folder = ValueAfter(words, ref i); break;
                case "--seeds": seeds = Number(ValueAfter(words, ref i), "seeds"); break;
                case "--jobs": jobs = Number(ValueAfter(words, ref i), "jobs"); break;
                case "--resume": resume = true; break;
                case "--json": json = true; break;
                case "--record": record = true; break;
                case ['-', ..]: throw new BadInputException($"there is no option '{words[i]}'; {Usage}");
                default: names.Add(words[i]); break;
            }
        }

        return new Arguments(names, folder, seeds, json, record, jobs, resume);
    }

    private static string ValueAfter(IReadOnlyList<string> words, ref int at) =>
        ++at < words.Count ? words[at] : throw new BadInputException($"'{words[at - 1]}' needs a value; {Usage}");

    private static int Number(string text, string what) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number > 0
            ? number
            : throw new BadInputException($"'{text}' is not a number of {what}");
}
