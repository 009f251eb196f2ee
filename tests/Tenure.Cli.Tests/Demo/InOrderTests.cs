using Tenure.Lab.Demo.Events;

namespace Tenure.Cli.Tests.Demo;

public sealed class InOrderTests
{
    private readonly List<DemoEvent> _shown = [];
    private readonly InOrder _order;

    public InOrderTests() => _order = new InOrder(_shown.Add);

    [Fact]
    public void What_became_known_late_is_shown_when_it_happened()
    {
        _order.Add(new Elected("n1", 2) { At = 1 });
        _order.Add(new Campaigning("w1") { At = 0.7 });
        _order.Add(new Campaigning("w2") { At = 2.5 });

        _shown.Select(happened => happened.At).ShouldBe([0.7, 1]);
    }

    [Fact]
    public void What_happened_at_one_time_stays_in_its_order()
    {
        foreach (string worker in (string[])["w3", "w1", "w2"]) _order.Add(new Campaigning(worker) { At = 1 });
        _order.End();

        _shown.Cast<Campaigning>().Select(happened => happened.Worker).ShouldBe(["w3", "w1", "w2"]);
    }

    [Fact]
    public void The_verdict_waits_for_nothing()
    {
        _order.Add(new Campaigning("w1") { At = 1 });
        _order.Add(new Verdict("pass", 1, []) { At = 1.1 });

        _shown[^1].ShouldBeOfType<Verdict>();
        _shown.Count.ShouldBe(2);
    }
}
