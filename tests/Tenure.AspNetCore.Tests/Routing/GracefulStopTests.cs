using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore.Tests;

public sealed class GracefulStopTests : RoutedHosts
{
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Rolling_deployments_fail_no_request_and_repeat_none(bool hasLeader, bool hasTls)
    {
        HasLeader = hasLeader;
        HasTls = hasTls;
        int requestsPerClient = TestRun.Choose(8, 320);
        WebApplication old = await StartOwnerAsync(new("old"));
        WebApplication gateway = await StartAsync(new("gateway"));
        int sent = 0;

        for (int deployment = 0; deployment < TestRun.Choose(2, 20); deployment++)
        {
            WebApplication next = await StartAsync(new($"r{deployment}"));
            Task replaced = ReplaceAsync(old, next, afterRequests: Served + (8 * requestsPerClient));
            await Task.WhenAll(Enumerable.Range(0, 16).Select(client => SendAsync(client, replaced)));
            await replaced;
            old = next;
        }

        Served.ShouldBe(sent);

        async Task SendAsync(int client, Task replaced)
        {
            for (int count = 0; count < requestsPerClient || !replaced.IsCompleted; count++)
            {
                bool isLarge = client == 0 && !replaced.IsCompleted;
                int bytes = isLarge ? 1_000_000 : client % 2 * 100;
                Interlocked.Increment(ref sent);
                (await PostAsync(gateway, bytes: bytes)).Body.ShouldEndWith($" {bytes}");
            }
        }
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 5_000_000)]
    public async Task A_server_does_not_stop_while_a_request_is_in_transit(bool hasLeader, int bytes)
    {
        HasLeader = hasLeader;
        WebApplication old = await StartOwnerAsync(new("old"));
        WebApplication gateway = await StartAsync(new("gateway") { ConfigureHandler = HoldOnConnection });
        await PostAsync(gateway);
        Task<(HttpStatusCode, string)> response = PostAsync(gateway, "acme?held", bytes);
        await _arrived.Task.WaitAsync(Eventually.Deadline);
        await StartAsync(new("next"));

        Task stopped = old.StopAsync();
        await Eventually.IsTrueAsync("it has left", async _ => stopped.IsCompleted || await RefusesLinksAsync(old));
        (await PostAsync(gateway)).Body.ShouldBe("next 0");
        Released.SetResult();

        (await response).ShouldBe((HttpStatusCode.OK, $"next {bytes}"));
        await stopped;
        Served.ShouldBe(3);
    }

    [Fact]
    public async Task Nothing_is_sent_to_a_replica_that_refuses_the_link()
    {
        await using WebApplication stopping = await WebHost.StartAsync(_ => { }, app => app.Run(context =>
        {
            context.Response.Headers[Link.Header] = Link.Refused;
            return Task.CompletedTask;
        }));
        await StartOwnerAsync(new("old") { Address = stopping.Address().AbsoluteUri });
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = TimeSpan.FromMilliseconds(200) });
        await Eventually.IsTrueAsync("it has read the group", () => Group(gateway).Current is not null);

        (await PostAsync(gateway)).Body.ShouldContain("its owner cannot be reached");
    }

    [Theory]
    [InlineData(502)]
    [InlineData(504)]
    public async Task Nothing_is_sent_to_a_proxy_that_cannot_reach_its_replica(int status)
    {
        await using WebApplication proxy = await WebHost.StartAsync(_ => { }, app => app.Run(context =>
        {
            context.Response.StatusCode = status;
            return Task.CompletedTask;
        }));
        await StartOwnerAsync(new("dead") { Address = proxy.Address().AbsoluteUri });
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = TimeSpan.FromMilliseconds(200) });
        await Eventually.IsTrueAsync("it has read the group", () => Group(gateway).Current is not null);

        (await PostAsync(gateway)).Body.ShouldContain("its owner cannot be reached");
    }

    [Fact]
    public async Task A_sender_closes_its_link_when_the_receiver_stops()
    {
        TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using WebApplication receiver = await WebHost.StartAsync(_ => { }, app => app.Run(async context =>
        {
            if (!IncomingLinks.IsLink(context.Request)) return;
            context.RequestAborted.Register(closed.SetResult);
            context.Response.Headers[Link.Header] = Link.Open;
            await context.Response.Body.WriteAsync("\n\n"u8.ToArray());
            await closed.Task;
        }));
        await StartOwnerAsync(new("old") { Address = receiver.Address().AbsoluteUri });

        await PostAsync(await StartAsync(new("gateway")));

        await closed.Task.WaitAsync(Link.Lifetime / 2);
    }

    [Fact]
    public async Task A_gateway_that_stops_finds_the_owner_of_a_request_that_waits()
    {
        WebApplication gateway = await StartAsync(new("gateway")
        {
            Use = app => app.Use((context, next) =>
            {
                _arrived.SetResult();
                return next(context);
            }),
        });
        await Eventually.IsTrueAsync("it has read the group", () => Group(gateway).Current is not null);
        Task<(HttpStatusCode, string)> response = PostAsync(gateway);
        await _arrived.Task.WaitAsync(Eventually.Deadline);

        Task stopped = gateway.StopAsync();
        await StartAsync(new("first"));

        (await response).ShouldBe((HttpStatusCode.OK, "first 0"));
        await stopped;
    }

    [Fact]
    public async Task Requests_of_gRPC_outlast_a_stop_on_ports_with_only_HTTP_2()
    {
        WebApplication old = await StartOwnerAsync(new("old") { Protocols = HttpProtocols.Http2 });
        WebApplication gateway = await StartAsync(new("gateway") { Protocols = HttpProtocols.Http2 });
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        (await CallAsync()).ShouldBe("old 1");

        await StartAsync(new("next") { Protocols = HttpProtocols.Http2 });
        await old.StopAsync();

        (await CallAsync()).ShouldBe("next 1");

        async Task<string> CallAsync()
        {
            using StringContent message = new("x", encoding: null, "application/grpc");
            using HttpResponseMessage response = await Client.PostAsync(new Uri(gateway.Address(), "acme"), message);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task A_link_is_confirmed_through_a_proxy_that_sends_headers_only_with_the_body()
    {
        WebApplication owner = await StartOwnerAsync(new("owner"));
        await using WebApplication proxy = await WebHost.StartAsync(
            services => services.AddHttpForwarder(), app => app.MapForwarder("/", owner.Address().AbsoluteUri));

        (await RefusesLinksAsync(proxy).WaitAsync(Link.Lifetime / 2)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(false, HttpStatusCode.OK)]
    [InlineData(true, HttpStatusCode.ServiceUnavailable)]
    public async Task A_proxy_that_drops_OPTIONS_gets_requests_unless_it_drops_all(bool dropsAll, HttpStatusCode status)
    {
        await using WebApplication proxy = await WebHost.StartAsync(_ => { }, app => app.Run(context =>
        {
            if (dropsAll || context.Request.Method == "OPTIONS") context.Abort();
            else if (IncomingLinks.IsLink(context.Request)) _arrived.TrySetResult();
            return Task.CompletedTask;
        }));
        await StartOwnerAsync(new("owner") { Address = proxy.Address().AbsoluteUri });
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = TimeSpan.FromSeconds(dropsAll ? 0.5 : 20) });

        (await PostAsync(gateway)).Status.ShouldBe(status);
        _arrived.Task.IsCompleted.ShouldBe(!dropsAll);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Requests_pass_a_proxy_that_buffers_the_link()
    {
        await using WebApplication proxy = await WebHost.StartAsync(_ => { }, app =>
            app.Run(context => IncomingLinks.IsLink(context.Request) ? Released.Task : Task.CompletedTask));
        await StartOwnerAsync(new("owner") { Address = proxy.Address().AbsoluteUri });

        (await PostAsync(await StartAsync(new("gateway")))).Status.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_sender_that_never_closes_its_link_does_not_prevent_the_stop()
    {
        WebApplication old = await StartOwnerAsync(new("old"));
        using HttpResponseMessage link = await OpenLinkAsync(Client, old);

        await old.StopAsync();

        // The host's own timeout would abort the response.
        (await link.Content.ReadAsStringAsync()).ShouldBe("\n\n");
    }

    private async Task ReplaceAsync(WebApplication old, WebApplication next, int afterRequests)
    {
        await Eventually.IsTrueAsync("the clients send", () => Served >= afterRequests);
        await old.StopAsync();
        await WaitUntilServesAsync(next);
    }

    /// <summary>The handler has taken a connection from its pool, and has not written to it.</summary>
    private void HoldOnConnection(SocketsHttpHandler handler) => handler.RequestHeaderEncodingSelector = (_, request) =>
    {
        if (request.RequestUri!.Query == "?held" && _arrived.TrySetResult()) Released.Task.Wait();
        return null;
    };
}
