namespace Tenure.Mutants.Catalog;

/// <summary>A folder of mutants, one file each. A mutant's name is unique among all subfolders.</summary>
internal static class MutantCatalog
{
    public const string Folder = "tests/mutants";

    /// <summary>Returns the mutants of a folder, in the order of their names: all, or only the named ones.</summary>
    /// <exception cref="BadInputException">There is no such folder or mutant, or a file is invalid or a duplicate.</exception>
    public static IReadOnlyList<Mutant> Load(string folder, IReadOnlyList<string> names)
    {
        if (!Directory.Exists(folder)) throw new BadInputException($"there is no folder '{folder}'");
        SortedDictionary<string, string> files = FilesByName(folder);
        if (files.Count == 0) throw new BadInputException($"there are no mutants in '{folder}'");
        if (names.FirstOrDefault(name => !files.ContainsKey(name)) is { } unknown)
            throw new BadInputException($"there is no mutant '{unknown}' in '{folder}'");

        IEnumerable<string> selected = names.Count > 0 ? names : files.Keys;
        return [.. selected.Select(name => MutantFile.Parse(name, File.ReadAllText(files[name])))];
    }

    public static void RecordSeed(string folder, Mutant mutant, ulong seed)
    {
        string file = FilesByName(folder)[mutant.Name];
        File.WriteAllText(file, MutantFile.WithSeed(File.ReadAllText(file), seed));
    }

    private static SortedDictionary<string, string> FilesByName(string folder)
    {
        SortedDictionary<string, string> files = new(StringComparer.Ordinal);
        foreach (string file in Directory.GetFiles(folder, "*" + MutantFile.Extension, SearchOption.AllDirectories))
        {
            string name = Path.GetFileNameWithoutExtension(file);
            if (!files.TryAdd(name, file)) throw new BadInputException($"'{files[name]}' and '{file}' have the same name");
        }

        return files;
    }
}
