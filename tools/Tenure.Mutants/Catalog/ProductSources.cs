namespace Tenure.Mutants.Catalog;

/// <summary>Finds the code that a mutant changes, also after its file was moved, renamed or split.</summary>
/// <param name="files">The text of each source file, by its path from the root.</param>
internal sealed class ProductSources(IReadOnlyDictionary<string, string> files)
{
    public static ProductSources Read() => new(
        Directory.EnumerateFiles(SourceTree.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(SourceTree.Root, file).Replace('\\', '/'), File.ReadAllText));

    /// <summary>Returns the mutant with the present path of each change.</summary>
    /// <exception cref="BadInputException">A text is in no file, or it is not clear which file is meant.</exception>
    public Mutant Locate(Mutant mutant)
    {
        Replacement[] changes = [.. mutant.Replacements.Select(change => change with { File = FileOf(change, mutant.Name) })];
        return changes.DistinctBy(change => change.Project).Count() == 1
            ? mutant with { Replacements = changes }
            : throw new BadInputException($"mutant {mutant.Name}: the code that it changes is now in more than one project");
    }

    private string FileOf(Replacement change, string mutant)
    {
        if (files.TryGetValue(change.File, out string? source) && change.CountIn(source) > 0) return change.File;

        string[] withText = [.. files.Keys.Where(file => change.CountIn(files[file]) > 0).Order(StringComparer.Ordinal)];
        string[] withName = [.. withText.Where(file => Path.GetFileName(file) == Path.GetFileName(change.File))];
        return (withName.Length > 0 ? withName : withText) switch
        {
            [string only] => only,
            [] => throw new BadInputException($"mutant {mutant}: its text is neither in {change.File} nor in another file"),
            var several => throw new BadInputException(
                $"mutant {mutant}: its text is not in {change.File}; name one of these instead: {string.Join(", ", several)}"),
        };
    }
}
