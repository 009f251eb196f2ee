namespace Tenure.Mutants.Hunting;

/// <summary>The result of a hunt.</summary>
/// <param name="Checker">The checker that found the mutant, or null if none did.</param>
/// <param name="Seed">The seed that shows the mutant, or null if the proof uses no seeds.</param>
/// <param name="Runs">The number of seeds that were run, including the last one.</param>
/// <param name="Text">What the checker reported.</param>
internal sealed record Finding(string? Checker, ulong? Seed, int Runs, string Text)
{
    /// <summary>
    /// The watchdog's name as a checker. It counts only for mutants that name it, because a slow machine can hang too.
    /// </summary>
    public const string Hang = "hang";

    private const string Interruption = "interruption";

    public static Finding Nothing(int runs) => new(null, null, runs, "");

    /// <summary>A mutant may crash its proof. But a signal from outside, such as that of Ctrl-C, proves nothing.</summary>
    public static Finding OfExit(int exitCode, int runs) =>
        new(exitCode is 129 or 130 or 131 or 137 or 143 ? Interruption : "crash", null, runs, $"the process ended with {exitCode}");

    /// <summary>Whether the checker that the mutant names has found it.</summary>
    public bool Counts(Catalog.Mutant mutant) =>
        mutant.Checker is { } expected ? Checker == expected : Checker is not (null or Hang or Interruption);
}
