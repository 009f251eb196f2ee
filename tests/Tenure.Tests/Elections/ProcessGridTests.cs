namespace Tenure.Tests.Elections;

public sealed class ProcessGridTests
{
    [Fact]
    public void Clocks_agree_on_the_grid_although_one_is_older_and_has_counted_a_jump_of_the_wall_clock()
    {
        TimeSpan interval = TimeSpan.FromSeconds(10);
        ManualTime time = new();
        ElapsedClock older = new(time);
        _ = older.Now;
        time.Advance(TimeSpan.FromSeconds(1));
        time.MoveWallClock(TimeSpan.FromSeconds(2));

        new ElapsedClock(time).UntilGrid(interval).ShouldBe(older.UntilGrid(interval));
    }
}
