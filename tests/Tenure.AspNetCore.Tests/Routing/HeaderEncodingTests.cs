using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Tenure.AspNetCore.Tests;

/// <summary>Headers that are not ASCII reach the endpoint and the client as they do without forwarding.</summary>
public sealed class HeaderEncodingTests : RoutedHosts
{
    private const string Name = "Müller";

    [Fact]
    public async Task By_default_a_header_of_a_request_is_UTF8()
    {
        await StartOwnerAsync(new("owner") { Respond = request => $"{request.Headers["Tenant"]}" });
        WebApplication gateway = await StartAsync(new("gateway"));
        using HttpClient client = new(new SocketsHttpHandler { RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8 });
        client.DefaultRequestHeaders.Add("Tenant", Name);

        using HttpResponseMessage response = await client.PostAsync(new Uri(gateway.Address(), "acme"), null);

        (await response.Content.ReadAsStringAsync()).ShouldBe(Name);
    }

    /// <summary>Trailers need HTTP/2, and so TLS.</summary>
    [Theory]
    [InlineData("gateway", false)]
    [InlineData("gateway", true)]
    [InlineData("standby", false)]
    [InlineData("standby", true)]
    public async Task Each_header_and_trailer_keeps_the_encoding_that_Kestrel_has_for_it(string sender, bool hasTls)
    {
        (HasLeader, HasTls) = (sender == "standby", hasTls);
        await StartOwnerAsync(new("owner") { ConfigureKestrel = Configure, Begin = Begin, Respond = Respond });
        WebApplication host = await StartAsync(new(sender) { ConfigureKestrel = Configure });
        using HttpClient client = new(Trust(new SocketsHttpHandler
        {
            RequestHeaderEncodingSelector = (name, _) => EncodingOf(name),
            ResponseHeaderEncodingSelector = (name, _) => EncodingOf(name),
        }));
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(host.Address(), "acme"))
        {
            Version = HttpVersion.Version20,
            Headers = { { "Latin", Name }, { "Unicode", Name } },
        };

        using HttpResponseMessage response = await client.SendAsync(request);

        (await response.Content.ReadAsStringAsync()).ShouldBe($"{Name} {Name}");
        foreach (string header in (string[])["Latin", "Unicode"])
        {
            response.Headers.GetValues(header).ShouldBe([Name]);
            if (hasTls) response.TrailingHeaders.GetValues($"{header}-End").ShouldBe([Name]);
        }

        static string Respond(HttpRequest request) => $"{request.Headers["Latin"]} {request.Headers["Unicode"]}";
    }

    private static Encoding EncodingOf(string header) =>
        header.StartsWith("Latin", StringComparison.OrdinalIgnoreCase) ? Encoding.Latin1 : Encoding.UTF8;

    private static void Configure(KestrelServerOptions kestrel) =>
        (kestrel.RequestHeaderEncodingSelector, kestrel.ResponseHeaderEncodingSelector) = (EncodingOf, EncodingOf);

    private static void Begin(HttpContext context)
    {
        foreach (string header in (string[])["Latin", "Unicode"])
        {
            context.Response.Headers[header] = Name;
            if (context.Response.SupportsTrailers()) context.Response.AppendTrailer($"{header}-End", Name);
        }
    }
}
