namespace Tenure.Examples.Tests;

public sealed class MemoryTests
{
    [Fact]
    public void Data_changes_inside_the_fence()
    {
        MemoryFence fence = new("report");
        FencingToken token = FencingToken.Create("report", 1, "a");
        Dictionary<string, int> prices = [];
        (string product, int price) = ("tea", 3);

        using (fence.Enter(token)) prices[product] = price;

        prices["tea"].ShouldBe(3);
    }
}
