using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;

namespace Tenure.AspNetCore.Tests;

public sealed class PathBaseTests : RoutedHosts
{
    [Theory]
    [InlineData(false, false, "")]
    [InlineData(false, true, "/api")]
    [InlineData(true, false, "/api/")]
    [InlineData(true, true, "")]
    public async Task A_tenant_in_the_path_base_arrives_unchanged(bool hasLeader, bool redirects, string address)
    {
        HasLeader = hasLeader;
        string[] tenants = ["acme", "api", "a b", "müller", "a?b#c", "100%", "%41", "%2e%2e", "a%2Fb", "a\\b"];
        await StartOwnerAsync(
            new("owner") { Names = tenants, Address = address, Use = UseTenants, Respond = Describe });
        WebApplication gateway = await StartAsync(new("gateway") { Redirect = redirects, Use = UseTenants });

        foreach (string tenant in tenants)
        {
            string encoded = Uri.EscapeDataString(tenant);
            (await PostAsync(gateway, $"api/{encoded}/{encoded}?n=%26"))
                .ShouldBe((HttpStatusCode.OK, $"/api/{tenant} /{tenant} ?n=%26"));
        }
    }

    [Theory]
    [InlineData(null, " /acme ")]
    [InlineData(true, "/edge /acme ")]
    public async Task A_gateway_keeps_a_path_base_without_the_key_to_itself(bool? forwards, string expected)
    {
        await StartOwnerAsync(new("owner") { Use = app => app.UsePathBase("/edge"), Respond = Describe });
        WebApplication gateway =
            await StartAsync(new("gateway") { Use = app => app.UsePathBase("/edge"), ForwardPathBase = forwards });

        (await PostAsync(gateway, "edge/acme")).Body.ShouldBe(expected);
    }

    [Fact]
    public async Task A_prefix_that_a_proxy_has_removed_stays_in_its_header()
    {
        await StartOwnerAsync(new("owner") { Use = UseTenants, Respond = Describe });
        WebApplication gateway = await StartAsync(new("gateway") { Use = UseTenants });
        Client.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/shop");

        (await PostAsync(gateway, "acme/orders")).Body.ShouldBe("/shop/acme /orders ");
    }

    [Fact]
    public async Task The_owner_gets_the_address_of_the_client_only_from_the_gateway()
    {
        await StartOwnerAsync(new("owner") { Respond = Origin });
        WebApplication gateway = await StartAsync(new("gateway"));
        Client.DefaultRequestHeaders.Add("Forwarded", "for=claimed");
        Client.DefaultRequestHeaders.Add("X-Forwarded-For", "claimed");

        (await PostAsync(gateway, "acme")).Body.ShouldBe("127.0.0.1 http ");
    }

    [Theory]
    [InlineData("/api/x", "/api", "/api", "/api", "/api/x")]
    [InlineData("/API/x", "/API", "/api", "/api", "/api/x")]
    [InlineData("/x", "", "/api", "/api", "/api/x")]
    [InlineData("/x", "/x", "", "", "/x")]
    [InlineData("/apiary/x", "/apiary", "/api", "/api", "/api/apiary/x")]
    [InlineData("/a/acme/x", "/a/acme", "/a", "/b", "/b/acme/x")]
    [InlineData("/api/x", "/api", "/a/api", "/b/api", "/b/api/x")]
    [InlineData("/my api/acme/x", "/my api/acme", "", "/my%20api", "/my%20api/acme/x")]
    public void The_path_of_an_address_is_not_repeated(
        string arrived, string pathBase, string own, string other, string expected)
    {
        DefaultHttpContext context = new() { Request = { Path = arrived } };
        Arrival.Capture(context, isRestored: false);
        context.Request.PathBase = pathBase;
        context.Request.Path = "/x";

        Destination
            .WithPathBase(context.Request, new Uri("http://localhost" + other), new Uri("http://localhost" + own))
            .Url.ShouldBe("http://localhost" + expected);
    }

    private static string Describe(HttpRequest request) =>
        $"{request.PathBase.Value} {request.Path.Value} {request.QueryString}";

    private static string Origin(HttpRequest request) =>
        $"{request.Headers["X-Forwarded-For"]} {request.Headers["X-Forwarded-Proto"]} {request.Headers["Forwarded"]}";

    private static void UseTenants(WebApplication app)
    {
        app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.XForwardedPrefix });
        app.UsePathBase("/api");
        app.Use((context, next) =>
        {
            string[] segments = context.Request.Path.Value!.Split('/', 3);
            context.Items["key"] = segments[1];
            context.Request.PathBase += new PathString("/" + segments[1]);
            context.Request.Path = new PathString("/" + segments.ElementAtOrDefault(2));
            return next(context);
        });
    }
}
