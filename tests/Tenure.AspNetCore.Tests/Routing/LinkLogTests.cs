using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore.Tests;

public sealed class LinkLogTests
{
    [Fact]
    public async Task A_receiver_that_stays_down_causes_one_warning()
    {
        using PortLease closedPort = PortLease.Take();
        Receiver receiver = new(new Uri($"http://127.0.0.1:{closedPort.Number}"), default);
        LineLog log = new();
        FailureLog failures = new("work", log, TimeProvider.System);
        using OutgoingLinks links = new(new SocketsHttpHandler { UseProxy = false }, introducer: null, failures);

        // The link can only fail, but on a busy machine its confirmation may time out first.
        await Eventually.IsTrueAsync("three links have failed", async _ =>
            !await links.Enter(receiver, host: null).MaySend.Task && log.Lines.Count() >= 3);

        log.Lines.Count(line => line.Level == LogLevel.Warning).ShouldBe(1);
    }
}
