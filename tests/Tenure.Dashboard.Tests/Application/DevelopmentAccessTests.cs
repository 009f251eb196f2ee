using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>In Development, a page without a policy of its own serves only the developer's machine.</summary>
public sealed class DevelopmentAccessTests
{
    private const string Refusal = "^403 .*only direct requests to localhost: in a container or behind a proxy, .*AllowAnonymous";

    private static readonly object Report = new { name = "report" };

    [Fact]
    public async Task Each_name_of_this_machine_is_served()
    {
        await using Replica replica = await StartAsync();

        foreach (string host in (string[])["localhost:5080", "shop.dev.localhost", "127.0.0.1", "[::1]:5080"])
            (await replica.PostAsync("jobs/pause", Report, ("Host", host))).ShouldBe("204");
    }

    [Fact]
    public async Task A_request_through_a_proxy_or_for_another_name_is_refused()
    {
        await using Replica replica = await StartAsync();
        (string, string)[] headers =
        [
            ("X-Forwarded-For", "127.0.0.1"), ("x-forwarded-proto", "https"), ("Forwarded", "for=203.0.113.7"), ("Via", "1.1 proxy"),
            ("X-Real-IP", "203.0.113.7"), ("Host", "rebound.example"), ("Host", "localhost.example"), ("Host", "notlocalhost"),
        ];

        foreach (var header in headers) (await replica.PostAsync("jobs/pause", Report, header)).ShouldMatch(Refusal);
        replica.Log.ShouldBeEmpty();

        using HttpRequestMessage fromNginx = new(HttpMethod.Get, replica.Url) { Version = HttpVersion.Version10 };
        using HttpResponseMessage page = await replica.Http.SendAsync(fromNginx);
        page.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_header_that_UseForwardedHeaders_has_consumed_still_counts()
    {
        await using Replica replica = await StartAsync(TrustAllProxies);

        (await replica.PostAsync("jobs/pause", Report, ("X-Forwarded-For", "127.0.0.1"))).ShouldMatch(Refusal);
        (await replica.PostAsync("jobs/pause", Report)).ShouldBe("204");
    }

    /// <summary>Middleware stands in for the client's connection. The second address is that of Docker's host.</summary>
    [Theory]
    [InlineData("203.0.113.7", Refusal)]
    [InlineData("::ffff:172.17.0.1", Refusal)]
    [InlineData("::ffff:127.0.0.1", "204")]
    public async Task The_client_must_have_a_loopback_address(string address, string expected)
    {
        await using Replica replica = await StartAsync(app => app.Use((http, next) =>
        {
            http.Connection.RemoteIpAddress = IPAddress.Parse(address);
            return next(http);
        }));

        (await replica.PostAsync("jobs/pause", Report, ("Host", "localhost"))).ShouldMatch(expected);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_Unix_socket_is_refused(bool claimsLoopback)
    {
        using TempFolder folder = new();
        await using Replica replica =
            await StartAsync(TrustAllProxies, builder => builder.WebHost.ConfigureKestrel(server => server.ListenUnixSocket(folder["s"])));
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(folder["s"]));
        using SocketsHttpHandler handler = new() { UseProxy = false, ConnectCallback = (_, _) => new(new NetworkStream(socket)) };
        using HttpClient http = new(handler);
        if (claimsLoopback) http.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.1");

        using HttpResponseMessage page = await http.GetAsync(new Uri("http://localhost/shop/tenure"));

        page.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    private static void TrustAllProxies(WebApplication app)
    {
        ForwardedHeadersOptions options = new() { ForwardedHeaders = ForwardedHeaders.All };
        options.KnownIPNetworks.Clear();
        options.KnownProxies.Clear();
        app.UseForwardedHeaders(options);
    }

    private static Task<Replica> StartAsync(Action<WebApplication>? use = null, Action<WebApplicationBuilder>? add = null) =>
        Replica.StartAsync(
            builder =>
            {
                builder.Services.AddShop().AddJob<IServiceProvider>("report", Schedule.Never, Replica.Succeed);
                add?.Invoke(builder);
            },
            app =>
            {
                use?.Invoke(app);
                app.MapTenure();
            },
            environment: "Development");
}
