namespace Tenure.Protocols.Tests;

/// <summary>Each letter is a name.</summary>
public sealed class RemovalHoldTests
{
    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(10);

    private readonly RemovalHold _hold = new(Spacing);
    private string _names = "abcde";
    private MonotonicTime _now;

    [Theory]
    [InlineData("less than half leave", "abc", "abc")]
    [InlineData("the list stays short", "a a a", "abcde abcde a")]
    [InlineData("the list is whole again", "a abcde abcd", "abcde abcde abcd")]
    [InlineData("names are added", "ax axy axyz", "abcdex abcdexy axyz")]
    [InlineData("added names outnumber the lost", "arstuvw arstuvw arstuvw", "abcderstuvw abcderstuvw arstuvw")]
    [InlineData("an added name leaves", "abx ab ab", "abcdex abcdex ab")]
    [InlineData("removals continue", "abx axy xyz", "abcdex abcdexy xyz")]
    [InlineData("the rest is lost late", "ab ab - - -", "abcde abcde ab ab -")]
    [InlineData("a name flaps", "a ab a ab", "abcde abcde abcde ab")]
    [InlineData("each read replaces all", "v w x y z", "abcdev abcdevw vwx vwxy xyz")]
    [InlineData("the list fills up", "- a a ab abc abcd abcde", "abcde abcde abcde abcde abcde abcde abcde")]
    [InlineData("it fills up in part", "- a abc abc abc", "abcde abcde abcde abcde abc")]
    public void Additions_apply_at_once_and_a_large_removal_when_it_is_confirmed(string story, string reads, string expected) =>
        string.Join(' ', reads.Split(' ').Select(read => Read(read, Spacing))).ShouldBe(expected, story);

    [Fact]
    public void Early_reads_add_names_but_neither_hasten_nor_delay_a_removal()
    {
        Read("a", Spacing);
        for (int second = 1; second < 20; second++) Read("ax", TimeSpan.FromSeconds(1)).ShouldBe("abcdex");
        _hold.UntilNextRead(_now).ShouldBe(TimeSpan.FromSeconds(1));
        Read("ax", TimeSpan.FromSeconds(1)).ShouldBe("ax");
        _hold.UntilNextRead(_now).ShouldBeNull();
    }

    [Fact]
    public void Names_that_keep_returning_delay_a_removal_by_thirty_reads_at_most()
    {
        string all = _names = string.Concat(Enumerable.Range('A', 40).Select(letter => (char)letter));
        for (int read = 1; read < 30; read++) Read(all[..read], Spacing).ShouldBe(all);
        Read(all[..30], Spacing).ShouldBe(all[..30]);
    }

    [Fact]
    public void Names_beyond_the_limit_wait_for_the_removal()
    {
        string[] results = [.. Enumerable.Range(0, 3).Select(_ => Read("vwxyz", Spacing, maxCount: 7))];
        results.ShouldBe(["abcdevw", "abcdevw", "vwxyz"]);
    }

    private static string[] Split(string names) => [.. names.Trim('-').Select(letter => $"{letter}")];

    private string Read(string names, TimeSpan after, int maxCount = 100)
    {
        _now += after;
        _names = string.Concat(_hold.Apply(Split(_names), Split(names), maxCount, _now).Order(StringComparer.Ordinal));
        return _names.Length == 0 ? "-" : _names;
    }
}
