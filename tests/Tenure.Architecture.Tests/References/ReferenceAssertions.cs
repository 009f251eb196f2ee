namespace Tenure.Architecture.Tests;

internal static class ReferenceAssertions
{
    /// <summary>Compares what a page lists with what the code has, in both directions, and reports only the difference.</summary>
    public static void ShouldList(this IEnumerable<string> inPage, IEnumerable<string> inCode)
    {
        string[] listed = [.. inPage];
        string[] actual = [.. inCode];
        string[] differences =
        [
            .. actual.Except(listed).Select(entry => $"only in the code: {entry}"),
            .. listed.Except(actual).Select(entry => $"only in the page: {entry}"),
            .. listed.CountBy(entry => entry).Where(entry => entry.Value > 1).Select(entry => $"twice in the page: {entry.Key}"),
        ];

        actual.ShouldNotBeEmpty();
        differences.ShouldBeEmpty();
    }
}
