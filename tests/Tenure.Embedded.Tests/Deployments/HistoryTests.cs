namespace Tenure.Embedded.Tests.Deployments;

/// <summary>The drill's checks find what they are for. Each text has the lines of one process.</summary>
[Trait("Category", "All")]
public sealed class HistoryTests
{
    [Theory]
    [InlineData("holds 1 10 50", "holds 2 40 90", "two leaders at once")]
    [InlineData("holds 1 10 30|holds 1 20 50|ends 1 45", "holds 2 40 90", "two leaders at once")]
    [InlineData("holds 2 10 30", "holds 2 40 90", "a token does not rise")]
    [InlineData("holds 2 10 30|ends 2 20|holds 2 40 90", "", "a token does not rise")]
    [InlineData("wrote 5 10", "read 4 20", "a write is lost")]
    [InlineData("wrote 5 10", "wrote 5 20", "a write is lost")]
    public void A_broken_guarantee_is_found(string first, string second, string violation) =>
        new History([Of(first), Of(second)]).Violations().ShouldHaveSingleItem().ShouldStartWith(violation);

    [Fact]
    public void A_leadership_ends_with_its_lease_its_work_or_its_process()
    {
        Printed killed = Of("holds 3 65 99") with { KilledAt = new(70) };
        History history = new([Of("holds 1 10 20|ends 1 35"), Of("holds 2 30 90|ends 2 40"), killed, Of("holds 4 80 99")]);

        history.Violations().ShouldBeEmpty();
        history.LongestGap(new(10), new(99)).ShouldBe(new TimeSpan(25));
    }

    private static Printed Of(string lines) => new("replica", lines.Split('|'));
}
