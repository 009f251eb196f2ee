namespace Tenure;

/// <summary>What a table of fences was provisioned for, by the keys of its rows.</summary>
/// <param name="Groups">The names of the groups.</param>
/// <param name="Elections">The names of the elections and job sets, and of the jobs in these sets.</param>
/// <param name="Jobs">For each set, the jobs that have ever run in it.</param>
/// <param name="HasTokens">Whether any leader has raised a fence here.</param>
internal sealed record FenceCatalog(HashSet<string> Groups, HashSet<string> Elections, ILookup<string, string> Jobs, bool HasTokens)
{
    /// <summary>Starts the names of the elections of startup steps. They have the rows of jobs, but lift their own tokens.</summary>
    public static string StepPrefix(string owner) => $"{owner}.startup.";

    public static FenceCatalog Of(IReadOnlyList<(string Key, long Number)> rows)
    {
        string[] keys = [.. rows.Select(row => row.Key)];
        HashSet<string> groups = [.. Names(keys.Where(key => key.EndsWith('/')).Select(key => key[..^1]))];
        string[][] memberships = [.. keys.Select(key => Names(key.Split('#')).ToArray()).Where(names => names.Length == 2)];
        HashSet<string> steps =
            [.. memberships.Where(names => names[1].StartsWith(StepPrefix(names[0]), StringComparison.Ordinal)).Select(names => names[1])];
        ILookup<string, string> jobs = memberships.Where(names => !steps.Contains(names[1])).ToLookup(names => names[0], names => names[1]);
        IEnumerable<string> elections = Names(keys.Where(key => !key.EndsWith('/') && !key.Contains('#')))
            .Where(name => !steps.Contains(name) && !GroupScope.GroupsOf(name).Any(groups.Contains));
        return new(groups, [.. elections], jobs, rows.Any(row => row.Number > 0));
    }

    /// <summary>Decodes the keys, and returns those that are valid names. Anybody may have written a row.</summary>
    private static IEnumerable<string> Names(IEnumerable<string> keys) =>
        keys.Select(key => Uri.UnescapeDataString(key)).Where(name => FencingToken.IsName(name));
}
