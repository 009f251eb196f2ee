using Tenure.Lab.Demo;
using Tenure.Lab.Demo.Events;

namespace Tenure.Cli.Tests.Demo;

public sealed class NodeSnapshotTests
{
    private static readonly NodeSnapshot Leading = new(Process: 1, "n1", Term: 2);

    [Fact]
    public void A_node_that_steps_down_did_so_from_the_term_in_which_it_led() =>
        new NodeSnapshot(1, "n2", 3).Since(Leading, "n1").ShouldBe([new SteppedDown("n1", 2), new Following("n1", "n2", 3)]);

    [Fact]
    public void A_node_that_was_killed_does_not_step_down_when_it_comes_back() =>
        new NodeSnapshot(Process: 9, "n2", 3).Since(Leading, "n1").ShouldBe([new Following("n1", "n2", 3)]);

    [Fact]
    public void A_node_says_once_that_it_leads()
    {
        Leading.Since(default, "n1").ShouldBe([new Elected("n1", 2)]);
        Leading.Since(Leading, "n1").ShouldBeEmpty();
    }

    [Fact]
    public void A_node_that_knows_no_leader_follows_nobody() => new NodeSnapshot(1, null, 3).Since(default, "n1").ShouldBeEmpty();
}
