namespace Tenure.Mutants.Catalog;

/// <summary>A known bug, as a change of the product's source that brings the bug back.</summary>
/// <param name="Name">The name of its file, without the extension.</param>
/// <param name="Group">The area of the bug: election, replication, disk and so on.</param>
/// <param name="Does">What the changed code does wrong.</param>
/// <param name="Breaks">The invariant that the bug breaks.</param>
/// <param name="Seen">Where the bug was seen in real software.</param>
/// <param name="Finder">The proof that must find the mutant.</param>
/// <param name="Checker">The checker that must find it, or null if any may.</param>
internal sealed record Mutant(
    string Name,
    string Group,
    string Does,
    string Breaks,
    string Seen,
    Finder Finder,
    string? Checker,
    IReadOnlyList<Replacement> Replacements)
{
    /// <summary>A seed with which the simulator finds it. Every test run has this seed.</summary>
    public ulong? Seed { get; init; }

    /// <summary>The folder of the one project that the mutant changes, relative to the root.</summary>
    public string Project => Replacements[0].Project;

    /// <summary>Returns the source of a file with this mutant's changes.</summary>
    /// <exception cref="BadInputException">A text does not occur exactly once.</exception>
    public string ApplyTo(string file, string source)
    {
        foreach (Replacement change in Replacements.Where(change => change.File == file))
        {
            int count = change.CountIn(source);
            if (count != 1)
                throw new BadInputException($"mutant {Name}: its text occurs {count} times in {file}, but must occur exactly once");
            source = source.Replace(change.Text, change.With, StringComparison.Ordinal);
        }

        return source;
    }
}

/// <summary>One change: the text must occur exactly once in the file, and the replacement takes its place.</summary>
/// <param name="File">Relative to the root, with forward slashes.</param>
internal sealed record Replacement(string File, string Text, string With)
{
    /// <summary>The folder of the file's project: <c>src/Tenure.Node</c>.</summary>
    public string Project => string.Join('/', File.Split('/').Take(2));

    /// <summary>How often the text occurs in the source.</summary>
    public int CountIn(string source)
    {
        int count = 0;
        for (int at = source.IndexOf(Text, StringComparison.Ordinal); at >= 0; at = source.IndexOf(Text, at + 1, StringComparison.Ordinal))
            count++;
        return count;
    }
}
