namespace Tenure.Mutants.Catalog;

/// <summary>A folder of mutants, one file each.</summary>
internal static class MutantCatalog
{
    public const string Folder = "mutants";

    /// <summary>Returns the mutants of a folder, in the order of their names: all, or only the named ones.</summary>
    /// <exception cref="BadInputException">There is no such folder or mutant, or a file is not a valid mutant.</exception>
    public static IReadOnlyList<Mutant> Load(string folder, IReadOnlyList<string> names)
    {
        if (!Directory.Exists(folder)) throw new BadInputException($"there is no folder '{folder}'");
        string[] all = [.. Directory.GetFiles(folder, "*" + MutantFile.Extension).Select(Path.GetFileNameWithoutExtension)
            .Order(StringComparer.Ordinal)!];
        if (all.Length == 0) throw new BadInputException($"there are no mutants in '{folder}'");
        if (names.FirstOrDefault(name => !all.Contains(name)) is { } unknown)
            throw new BadInputException($"there is no mutant '{unknown}' in '{folder}'");

        return [.. (names.Count > 0 ? names : all).Select(
            name => MutantFile.Parse(name, File.ReadAllText(Path.Combine(folder, name + MutantFile.Extension))))];
    }

    public static void RecordSeed(string folder, Mutant mutant, ulong seed)
    {
        string file = Path.Combine(folder, mutant.Name + MutantFile.Extension);
        File.WriteAllText(file, MutantFile.WithSeed(File.ReadAllText(file), seed));
    }
}
