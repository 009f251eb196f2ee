using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore.Tests;

/// <summary>Requests that share an HTTP/2 connection, while some of them wait with a body that nobody reads.</summary>
public sealed class SharedConnectionTests : RoutedHosts
{
    private const int Bytes = 2_000_000;
    private const int WaitingRequests = 4;

    private int _waiting;

    /// <summary>The handover waits for the upload, and the other requests wait for the handover.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [Trait("Category", "Liveness")]
    public async Task Requests_that_wait_for_a_handover_do_not_block_an_upload(bool hasLeader, bool isForwarded)
    {
        HasLeader = hasLeader;
        HasTls = true;
        Client.DefaultRequestVersion = HttpVersion.Version20;
        WebApplication old = await StartOwnerAsync(new("old") { Use = CountWaitingRequests });
        // Requests wait in an owner that is drained, but in their sender if the leader stops.
        HostSetup gateway = new("gateway") { Use = hasLeader ? CountWaitingRequests : null };
        WebApplication entry = isForwarded ? await StartAsync(gateway) : old;
        using HeldContent body = new(Released.Task);
        Task<HttpResponseMessage> upload = Client.PostAsync(new Uri(entry.Address(), "acme"), body);
        await Eventually.IsTrueAsync("the upload has begun", () => Served == 1);
        await StartAsync(new("next"));
        await Eventually.IsTrueAsync("both take part", () => hasLeader || Group(old).Current?.Members.Count == 2);
        Task handedOver = hasLeader ? old.StopAsync() : Group(old).DrainAsync(Group(old).Self!);
        await Eventually.IsTrueAsync("the handover has begun", _ => MakesRequestsWaitAsync(old));

        var waiting = Task.WhenAll(
            Enumerable.Range(0, WaitingRequests).Select(_ => PostAsync(entry, "acme?waits", Bytes)));
        await Eventually.IsTrueAsync("the requests wait", () => Volatile.Read(ref _waiting) >= WaitingRequests);
        Released.SetResult();

        using HttpResponseMessage response = await upload;
        (await response.Content.ReadAsStringAsync()).ShouldBe($"old {1 + Bytes}");
        (await waiting).ShouldAllBe(each => each.Body == $"next {Bytes}");
        await handedOver;
    }

    [Fact]
    public void The_applications_own_window_is_kept()
    {
        ServiceCollection services = new();
        services.Configure<KestrelServerOptions>(kestrel => kestrel.Limits.Http2.InitialConnectionWindowSize = Bytes);
        services.AddLeaderElection("work").ServeLeaderEndpoints();

        using ServiceProvider host = services.BuildServiceProvider();

        KestrelServerOptions options = host.GetRequiredService<IOptions<KestrelServerOptions>>().Value;
        options.Limits.Http2.InitialConnectionWindowSize.ShouldBe(Bytes);
    }

    private void CountWaitingRequests(WebApplication app) => app.Use((context, next) =>
    {
        if (context.Request.Query.ContainsKey("waits")) Interlocked.Increment(ref _waiting);
        return next(context);
    });

    /// <summary>Sends a request as another replica would, with no time left to wait.</summary>
    private async Task<bool> MakesRequestsWaitAsync(WebApplication host)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(host.Address(), "acme"));
        request.Headers.Add((HasLeader ? RouteMark.Leader : RouteMark.Group).Header, "1");
        request.Headers.Add(WaitBudget.Header, "0");
        using HttpResponseMessage response = await Client.SendAsync(request);
        return response.StatusCode == HttpStatusCode.ServiceUnavailable;
    }

    /// <summary>Sends one byte, and the rest when it is released.</summary>
    private sealed class HeldContent(Task released) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(new byte[1]);
            await stream.FlushAsync();
            await released;
            await stream.WriteAsync(new byte[Bytes]);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 1 + Bytes;
            return true;
        }
    }
}
