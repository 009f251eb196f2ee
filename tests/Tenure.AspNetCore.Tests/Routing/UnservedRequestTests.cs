using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Tenure.AspNetCore.Tests;

/// <summary>A request whose endpoint has not run gets 503, and only one that may have run gets 502 or 504.</summary>
public sealed class UnservedRequestTests : RoutedHosts
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    [Theory]
    [InlineData(300, 0)]
    [InlineData(60_000, 10_000_000)]
    public async Task An_owner_that_is_not_ready_gives_up_before_its_sender(int ownerMilliseconds, int bytes)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(ownerMilliseconds);
        WebApplication owner = await StartOwnerAsync(new("owner") { Timeout = timeout, Work = _ => Released.Task });
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = Short, IdleTimeout = Eventually.Deadline / 2 });
        await Eventually.IsTrueAsync("both are warm", async _ => (await PostAsync(gateway)).Body == "owner 0");
        int served = Served;
        _ = Group(owner).FindLeadership("acme")!.ResignAsync();
        await Eventually.IsTrueAsync("the work is cancelled", () => Group(owner).FindLeadership("acme") is null);

        (HttpStatusCode status, string body) = await PostAsync(gateway, bytes: bytes);

        status.ShouldBe(HttpStatusCode.ServiceUnavailable, body);
        Served.ShouldBe(served);
    }

    [Fact]
    public async Task The_budget_of_the_first_sender_lasts_for_all_hops()
    {
        WebApplication last = await StartAsync(new("gateway"));
        await StartOwnerAsync(new("owner") { Address = last.Address().AbsoluteUri });
        WebApplication middle = await StartAsync(new("gateway"));
        Client.DefaultRequestHeaders.Add(RouteMark.Group.Header, "1");
        Client.DefaultRequestHeaders.Add(WaitBudget.Header, "300");

        (await PostAsync(middle).WaitAsync(Eventually.Deadline / 2)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
    }

    [Theory]
    [InlineData(null, null, 15)]
    [InlineData("7", "4000", 4)]
    [InlineData("7", "99000", 15)]
    [InlineData("7", null, 15)]
    [InlineData("7", "-1", 15)]
    [InlineData("7", "99999999999999999999", 15)]
    public void A_valid_budget_of_a_sender_only_shortens_the_wait(string? mark, string? left, int seconds)
    {
        DefaultHttpContext context = new();
        context.Request.Headers[RouteMark.Group.Header] = mark;
        context.Request.Headers[WaitBudget.Header] = left;

        WaitBudget.Take(context, RouteMark.Group, TimeSpan.FromSeconds(15)).Total.TotalSeconds.ShouldBe(seconds);
        context.Request.Headers.ShouldNotContainKey(WaitBudget.Header);
    }

    /// <summary>The first connection is that of the link.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_failed_TLS_handshake_has_sent_nothing(int trustedConnections)
    {
        HasTls = true;
        int connections = 0;
        await StartOwnerAsync(new("owner"));
        WebApplication gateway = await StartGatewayAsync(handler =>
            handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) =>
                Interlocked.Increment(ref connections) <= trustedConnections);

        (await PostAsync(gateway)).Body.ShouldContain("its owner cannot be reached");
        gateway.Services.Election("work").Health.GetStatus().Problems.ShouldContain(problem => problem.Kind == "forwarding_failing");
    }

    [Fact]
    public async Task A_timeout_while_connecting_has_sent_nothing()
    {
        await StartOwnerAsync(new("owner"));
        TaskCompletionSource connecting = new();
        WebApplication gateway = await StartGatewayAsync(handler => handler.PlaintextStreamFilter = async (opened, _) =>
        {
            if (opened.InitialRequestMessage.Method != HttpMethod.Post) return opened.PlaintextStream;
            connecting.TrySetResult();
            await Released.Task;
            return opened.PlaintextStream;
        });

        // On a busy machine, the first requests time out earlier, while the gateway introduces itself.
        await Eventually.IsTrueAsync("a request has begun to connect", async _ =>
        {
            (await PostAsync(gateway)).Body.ShouldContain("its owner cannot be reached");
            return connecting.Task.IsCompleted;
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_whose_connection_breaks_in_the_endpoint_is_not_repeated(bool hasTls)
    {
        HasTls = hasTls;
        await StartOwnerAsync(new("owner") { Respond = AbortFirst });

        (await PostAsync(await StartAsync(new("gateway")))).Body.ShouldContain("It may have served the request.");
        Served.ShouldBe(1);

        string AbortFirst(HttpRequest request)
        {
            if (Served == 1) request.HttpContext.Abort();
            return "";
        }
    }

    private async Task<WebApplication> StartGatewayAsync(Action<SocketsHttpHandler>? configure = null)
    {
        WebApplication gateway = await StartAsync(new("gateway") { Timeout = Short, ConfigureHandler = configure });
        await Eventually.IsTrueAsync("it has read the group", () => Group(gateway).Current is not null);
        return gateway;
    }
}
