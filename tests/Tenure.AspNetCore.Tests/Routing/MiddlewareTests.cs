using System.Collections.Concurrent;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Rewrite;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Tenure.AspNetCore.Tests;

/// <summary>Middleware that does not fit into the pipeline of <see cref="SameOutcomeTests"/>.</summary>
public sealed class MiddlewareTests : RoutedHosts
{
    private const int Large = 1_500_000;

    public MiddlewareTests() => HasLeader = true;

    /// <summary>A WebApplication without UseRouting also selects an endpoint before its rewriter.</summary>
    [Theory]
    [InlineData("public/acme", "200 /acme from /public/acme")]
    [InlineData("old", "200 /old2 from /old")]
    public async Task A_path_is_restored_if_it_was_rewritten_after_routing(string path, string expected)
    {
        WebApplication[] replicas = await StartTwoAsync(Rewriting());

        foreach (WebApplication replica in replicas) (await SendAsync(replica, path)).ShouldBe(expected);
        Events.ShouldNotContain(444);
    }

    [Theory]
    [InlineData("public/mapped", null, "200 /mapped from /mapped")]
    [InlineData("old", false, "200 /old22 from /old2")]
    [InlineData("short", false, "200 internal")]
    public async Task A_rewritten_path_that_cannot_be_restored_gets_a_warning(string path, bool? forwardsPathBase, string expected)
    {
        WebApplication[] replicas = await StartTwoAsync(Rewriting() with { ForwardPathBase = forwardsPathBase });

        (await SendAsync(replicas[1], path)).ShouldBe(expected);

        await Eventually.IsTrueAsync("the warning", () => Events.Contains(444));
    }

    [Fact]
    public async Task A_body_is_converted_once_before_a_rewriter()
    {
        WebApplication[] replicas = await StartTwoAsync(app =>
        {
            app.UseRouting().Use(async (context, next) =>
            {
                using MemoryStream converted = new();
                await context.Request.Body.CopyToAsync(converted);
                converted.WriteByte(0);
                converted.Position = 0;
                context.Request.Body = converted;
                context.Request.ContentLength = converted.Length;
                await next(context);
            });
            app.UseRewriter(new RewriteOptions().AddRewrite("^v1/(.*)", "$1", true));
            app.MapFallbackToFile("index.html");
        });

        foreach (WebApplication replica in replicas) (await SendAsync(replica, "v1/acme", new StringContent("a"))).ShouldBe("200 owner 2");
    }

    [Fact]
    public async Task An_endpoint_does_not_run_again_for_a_page_that_looks_like_a_rewrite()
    {
        int calls = 0;
        WebApplication[] replicas = await StartTwoAsync(app =>
        {
            app.Use(async (context, next) =>
            {
                await next(context);
                if (context.Response.HasStarted) return;
                context.Request.Path = "/page";
                context.SetEndpoint(null);
                await next(context);
            });
            app.MapPost("/plain/pay", () => { calls++; });
        });

        (await SendAsync(replicas[1], "plain/pay")).ShouldBe("200 owner 0");
        calls.ShouldBe(1);
    }

    [Fact]
    public async Task A_status_that_middleware_sets_beforehand_is_no_response()
    {
        foreach (WebApplication replica in await StartTwoAsync(app => app.Use(SetStatus(202))))
            (await SendAsync(replica)).ShouldBe("202 owner 0");
    }

    [Theory]
    [InlineData("form")]
    [InlineData("stream")]
    public async Task A_request_whose_body_is_used_up_is_refused(string reader)
    {
        WebApplication[] replicas = await StartTwoAsync(app => app.Use(async (context, next) =>
        {
            await (reader == "form" ? context.Request.ReadFormAsync() : context.Request.Body.CopyToAsync(Stream.Null));
            await next(context);
        }));
        Client.DefaultRequestHeaders.TransferEncodingChunked = true;

        string response = await SendAsync(replicas[1], content: new FormUrlEncodedContent([new("text", new string('x', Large))]));

        response.ShouldMatch("^503 .*EnableBuffering");
        Served.ShouldBe(0);
        await Eventually.IsTrueAsync("the error", () => Events.Contains(446));
    }

    [Fact]
    public async Task A_large_body_that_middleware_has_copied_is_forwarded()
    {
        WebApplication[] replicas = await StartTwoAsync(app => app.Use(async (context, next) =>
        {
            using MemoryStream copy = new();
            await context.Request.Body.CopyToAsync(copy);
            copy.Position = 0;
            context.Request.Body = copy;
            await next(context);
        }));

        (await SendAsync(replicas[1], content: new ByteArrayContent(new byte[Large]))).ShouldBe($"200 owner {Large}");
    }

    [Fact]
    public async Task A_large_body_that_only_the_endpoint_rewinds_is_forwarded()
    {
        WebApplication[] replicas = await StartTwoAsync(new HostSetup("")
        {
            Begin = context => context.Request.Body.Position = 0,
            Use = app => app.Use(async (context, next) =>
            {
                context.Request.EnableBuffering();
                await context.Request.Body.CopyToAsync(Stream.Null);
                await next(context);
            }),
        });

        (await SendAsync(replicas[1], content: new ByteArrayContent(new byte[Large]))).ShouldBe($"200 owner {Large}");
    }

    [Fact]
    public async Task A_large_form_that_middleware_has_buffered_and_wrapped_is_forwarded()
    {
        WebApplication[] replicas = await StartTwoAsync(app => app.Use(async (context, next) =>
        {
            context.Request.EnableBuffering();
            await context.Request.ReadFormAsync();
            context.Request.Body = PipeReader.Create(context.Request.Body).AsStream();
            await next(context);
        }));
        using FormUrlEncodedContent form = new([new("a", new string('x', Large - 2))]);

        (await SendAsync(replicas[1], content: form)).ShouldBe($"200 owner {Large}");
    }

    [Fact]
    public async Task A_large_compressed_body_keeps_the_hash_that_middleware_checks()
    {
        using MemoryStream packed = new();
        using (GZipStream gzip = new(packed, CompressionLevel.NoCompression)) gzip.Write(new byte[Large]);
        WebApplication[] replicas = await StartTwoAsync(app => app.Use(async (context, next) =>
        {
            context.Request.EnableBuffering();
            byte[] hash = await SHA256.HashDataAsync(context.Request.Body);
            context.Request.Body.Position = 0;
            if (hash.SequenceEqual(SHA256.HashData(packed.ToArray()))) await next(context);
            else context.Response.StatusCode = 401;
        }).UseRequestDecompression());

        foreach (WebApplication replica in replicas)
        {
            using ByteArrayContent content = new(packed.ToArray()) { Headers = { ContentEncoding = { "gzip" } } };
            (await SendAsync(replica, content: content)).ShouldBe($"200 owner {Large}");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Middleware_that_buffers_can_read_the_body_afterwards_on_both_replicas(int bytesBefore)
    {
        ConcurrentQueue<string> audited = [];
        WebApplication[] replicas = await StartTwoAsync(app => app.Use(async (context, next) =>
        {
            context.Request.EnableBuffering();
            await context.Request.Body.ReadExactlyAsync(new byte[bytesBefore]);
            await next(context);
            context.Request.Body.Position = 0;
            using StreamReader body = new(context.Request.Body);
            audited.Enqueue(await body.ReadToEndAsync());
        }));

        await SendAsync(replicas[1], content: new StringContent("abc"));

        await Eventually.IsTrueAsync("both have read it", () => audited.Count == 2);
        audited.ShouldBe(["abc", "abc"]);
    }

    [Theory]
    [InlineData("application/grpc-web", "abc", HttpProtocols.Http1)]
    [InlineData("application/grpc-web", "abc", HttpProtocols.Http2)]
    [InlineData("application/grpc-web-text", "YWJj", HttpProtocols.Http1)]
    public async Task A_response_of_gRPC_Web_is_encoded_once(string type, string message, HttpProtocols protocol)
    {
        WebApplication[] replicas = await StartTwoAsync(new HostSetup("") { Protocols = protocol, Use = MapEcho });
        Client.DefaultRequestHeaders.Accept.ParseAdd(type);
        Client.DefaultRequestVersion = protocol == HttpProtocols.Http2 ? HttpVersion.Version20 : HttpVersion.Version11;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        foreach (WebApplication replica in replicas)
            (await SendAsync(replica, "grpc/echo", new StringContent(message, encoding: null, type))).ShouldBe($"200 {message}");

        static void MapEcho(WebApplication app)
        {
            app.UseRouting().UseGrpcWeb(new() { DefaultEnabled = true });
            app.MapPost("/grpc/echo", async context =>
            {
                // As gRPC does, it uses the pipes, and asks for a buffer of the message's size.
                await context.Request.BodyReader.AsStream().ReadExactlyAsync(context.Response.BodyWriter.GetMemory(3)[..3]);
                context.Response.BodyWriter.Advance(3);
                await context.Response.BodyWriter.FlushAsync();
            }).RequireLeader();
        }
    }

    private static HostSetup Rewriting() => new("")
    {
        Respond = request => $"{request.Path} from {request.HttpContext.Items["path"]}",
        Use = app =>
        {
            app.UseRouting().Use((context, next) =>
            {
                context.Items["path"] = context.Request.Path;
                return next(context);
            });
            app.UseRewriter(new RewriteOptions()
                .AddRewrite("^public/(.*)", "$1", true)
                .AddRewrite("^old(.*)", "old2$1", true)
                .AddRewrite("^short", "internal/short", true));
            app.MapPost("/internal/short", () => "internal").RequireLeader();
            app.MapPost("/public/mapped", () => "shadowed");
            app.MapFallback(() => "page");
        },
    };

    private static Func<HttpContext, RequestDelegate, Task> SetStatus(int status) => (context, next) =>
    {
        context.Response.StatusCode = status;
        return next(context);
    };

    private Task<WebApplication[]> StartTwoAsync(Action<WebApplication> use) => StartTwoAsync(new HostSetup("") { Use = use });

    private async Task<WebApplication[]> StartTwoAsync(HostSetup setup) =>
        [await StartOwnerAsync(setup with { Name = "owner" }), await StartAsync(setup with { Name = "standby" })];

    private async Task<string> SendAsync(WebApplication replica, string path = "acme", HttpContent? content = null)
    {
        using HttpResponseMessage response = await Client.PostAsync(new Uri(replica.Address(), path), content);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }
}
