using Tenure.Simulator.Locks;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests.Checkers;

public sealed class LockHistoryTests
{
    private static readonly TimeSpan Never = TimeSpan.MaxValue;
    private static readonly LockAcquired First = new("c1", Never);
    private static readonly LockAcquired Second = new("c2", Never);

    [Fact]
    public void A_holder_is_the_only_one_until_it_releases_or_its_lease_ends()
    {
        Violations(First, Second).ShouldBe(["one-holder"]);
        Violations(First, new ReleaseSent("c2"), Second).ShouldBe(["one-holder"]);
        Violations(First, First, new ReleaseSent("c1"), Second).ShouldBeEmpty();
        Violations(First with { LeaseEnd = TimeSpan.FromSeconds(1) }, Second).ShouldBeEmpty();
    }

    [Fact]
    public void A_lost_place_and_an_old_value_are_found() =>
        Violations(new PlaceLost("c1", Never), new OwnValueRead("c1", "1", "2")).ShouldBe(["place-kept", "last-value"]);

    [Fact]
    public void The_next_holder_has_a_higher_revision()
    {
        Violations(First with { Revision = 5 }, new ReleaseSent("c1"), Second with { Revision = 5 }).ShouldBe(["rising-revisions"]);
        Violations(First with { Revision = 5 }, new ReleaseSent("c1"), Second with { Revision = 6 }).ShouldBeEmpty();
    }

    /// <summary>Checks a history with one event in each second.</summary>
    private static string[] Violations(params Observation[] history)
    {
        LockHistory checker = new(keepsPlaces: true);
        return [.. history.Select((next, at) => checker.Observe(TimeSpan.FromSeconds(at), next)?.Checker)
            .OfType<string>()];
    }
}
