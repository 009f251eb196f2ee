using Tenure.Explain.Lines;

namespace Tenure.Explain.Tests;

public sealed class WordFinderTests
{
    private static readonly WordFinder.Word[] Words =
    [
        new("abba", StringComparison.OrdinalIgnoreCase, Group: 0),
        new("bab a", StringComparison.OrdinalIgnoreCase, Group: 0), new("aBBab", StringComparison.Ordinal, Group: 1),
    ];

    [Fact]
    public void The_first_word_and_all_groups_are_found_as_by_a_search_at_each_place()
    {
        WordFinder finder = new(Words);
        Random random = new(1);
        for (int round = 0; round < 2000; round++)
        {
            string text = string.Concat(Enumerable.Range(0, random.Next(40)).Select(_ => "abAB "[random.Next(5)]));
            int first = Words.Select(word => text.IndexOf(word.Text, word.Case)).Where(at => at >= 0).DefaultIfEmpty(text.Length).Min();
            uint groups = Words.Where(word => text.Contains(word.Text, word.Case)).Aggregate(0u, (all, word) => all | (1u << word.Group));

            finder.Find(text).ShouldBeInRange(first, Math.Min(first + 2, text.Length), text);
            finder.Groups(text).ShouldBe(groups, text);
        }
    }

    [Fact]
    public void A_word_that_is_too_short_is_refused() =>
        Should.Throw<ArgumentException>(() => new WordFinder([new WordFinder.Word("abc", StringComparison.Ordinal, Group: 0)])).Message
            .ShouldContain("'abc' has fewer than 4 letters");
}
