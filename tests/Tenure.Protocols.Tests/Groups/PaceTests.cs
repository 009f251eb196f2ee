using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

public sealed class PaceTests
{
    [Theory]
    [InlineData(2000, 20, 10)]
    [InlineData(12_000, 40, 30)]
    public void Names_start_in_batches(int count, int batch, int seconds)
    {
        SteppedGroup group = Of(1, []);
        group.SetNames(Many(count));
        group.Starts.ShouldBe(batch);
        group.Advance(seconds);
        group.Starts.ShouldBe(count);
    }

    [Fact]
    public void Slow_raises_slow_the_starts_down_but_do_not_stop_them()
    {
        SteppedGroup group = Of(1, []);
        group.HasSlowFences = true;
        group.SetNames(Many(300));
        group.Advance(9);
        group.Starts.ShouldBe(100);
        group.Advance(2);
        group.Starts.ShouldBe(200);
        group.Missing().Count.ShouldBe(300);
    }

    [Fact]
    public void A_new_name_starts_before_the_restarts_of_failing_ones()
    {
        SteppedGroup group = Of(1, Many(200));
        foreach (string name in group.Names) group.End(group.Members[0], SteppedGroup.KeyOf(name), WorkResult.Failed);
        group.Advance(0.3);
        group.SetNames([.. group.Names, "new"]);
        group.Advance(0.1);
        group.RunnerOf("new").ShouldNotBeNull();
        group.Loads[0].ShouldBeLessThan(100);
    }

    [Theory]
    [InlineData(400, 25)]
    [InlineData(3000, 105)]
    public void A_member_that_leaves_gives_its_names_in_batches_and_none_waits(int count, int maxBatch)
    {
        SteppedGroup group = Of(1, Many(count));
        SteppedMember next = group.Join();
        group.Members[0].Core.Leave(group.Now);
        group.Run();
        for (int step = 1; step <= 31; step++)
        {
            group.Loads.Sum().ShouldBe(count);
            next.Running.Count.ShouldBeLessThanOrEqualTo(step * maxBatch);
            group.Advance(0.1);
        }

        group.Members.ShouldBe([next]);
    }
}
