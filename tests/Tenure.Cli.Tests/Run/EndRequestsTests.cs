using Microsoft.Extensions.Time.Testing;
using Tenure.Cli.Run;

namespace Tenure.Cli.Tests.Run;

public sealed class EndRequestsTests
{
    [Fact]
    public void Signals_that_come_at_once_are_one_request()
    {
        var time = new FakeTimeProvider();
        var requests = new EndRequests(time);

        int[] counted = [.. new[] { 0, 0, 100, 600, 0, 400, 200 }.Select(later =>
        {
            time.Advance(TimeSpan.FromMilliseconds(later));
            return requests.Add();
        })];

        counted.ShouldBe([1, 0, 0, 2, 0, 0, 3]);
    }
}
