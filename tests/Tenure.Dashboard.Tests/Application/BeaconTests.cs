using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The page says why a takeover would wait for the lease.</summary>
[Collection(nameof(Browser))]
public sealed class BeaconTests(Browser browser)
{
    [SkippableFact]
    public async Task An_unreachable_beacon_and_a_port_in_use_are_shown_while_they_last()
    {
        IBrowser chromium = await browser.StartAsync();
        CountingStore store = new();
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using LeaderElection other = RecordElection.Create(
            "outbox", store.Open, options: new() { CandidateId = "web-2", LeaseDuration = Eventually.Deadline });
        await using Leadership leadership = await other.CampaignAsync();
        string[] endpoints = [$"{closed.LocalEndPoint}"];
        var consent = new { format = 1, holder = "web-2", token = leadership.Token.Number, id = Guid.NewGuid(), endpoints };
        await other.OpenRecord("tenure-beacon").TryWriteAsync(JsonSerializer.SerializeToUtf8Bytes(consent), expected: null, default);
        await using Replica replica = await Replica.StartAsync(builder => builder.Services
            .AddLeaderElection("outbox", options => options.FastTakeoverEndpoint = (IPEndPoint)taken.LocalEndpoint)
            .UseRecords((_, name) => store.Open(name))
            .RunWhileLeader((_, _, lost) => Task.Delay(Timeout.Infinite, lost)));
        await using OpenPage open = await OpenPage.OpenAsync(chromium, replica.Url);

        await open.PollAsync("#problem-rows", $"cannot reach the beacon of 'web-2' at {closed.LocalEndPoint}");
        await open.PollAsync("#problem-rows", $"cannot listen on {taken.LocalEndpoint}");
        await leadership.ResignAsync();
        await open.PollAsync("#replica-rows", "1 problem");
        taken.Stop();
        await open.PollAsync("#summary", "No problems");
    }
}
