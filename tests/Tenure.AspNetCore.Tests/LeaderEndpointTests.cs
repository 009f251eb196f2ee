using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore.Tests;

/// <summary>Replicas on real ports, with their election in memory.</summary>
public sealed class LeaderEndpointTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly InMemoryElections _elections = new();
    private readonly List<WebApplication> _replicas = [];
    private readonly List<PortLease> _ports = [];
    private readonly HttpClient _client = new();
    private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _finish.TrySetResult();
        foreach (WebApplication replica in _replicas) await replica.DisposeAsync();
    }

    public void Dispose()
    {
        _client.Dispose();
        _ports.ForEach(port => port.Dispose());
    }

    [Fact]
    public async Task A_singleton_that_a_leaders_endpoint_resolves_first_inherits_no_leadership() =>
        (await PostAsync(await LeaderAsync("a"), "singleton")).ShouldBe((HttpStatusCode.OK, "none"));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_leader_serves_the_request_whichever_replica_gets_it(bool redirects)
    {
        WebApplication a = await LeaderAsync("a"), b = await ReplicaAsync("b", options => options.Redirect = redirects);

        (await PostAsync(b, "echo/x%20y?n=1%262")).ShouldBe((HttpStatusCode.OK, "a #1 x y ?n=1%262 body"));
        (await PostAsync(b, "plain")).ShouldBe((HttpStatusCode.OK, "b "));

        await _elections.TransferAsync("work");
        (await PostAsync(a, "echo/x")).ShouldBe((HttpStatusCode.OK, "b #2 x  body"));
    }

    [Fact]
    public async Task The_leader_sees_the_host_and_the_credentials_of_a_forwarded_request()
    {
        await LeaderAsync("a");
        WebApplication b = await ReplicaAsync("b");
        _client.DefaultRequestHeaders.Host = "shop.example";
        _client.DefaultRequestHeaders.Authorization = new("Bearer", "abc");

        (await PostAsync(b, "headers")).ShouldBe((HttpStatusCode.OK, "a shop.example Bearer abc"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_outlasts_a_leader_that_refuses_connections(bool acceptsFirst)
    {
        using ResettingServer dying = new();
        TaskCompletionSource connects = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Leadership dead = await TakeOverAsync(acceptsFirst ? new Uri(dying.Url) : FreeAddress());
        await ReplicaAsync("a");
        await Eventually.IsTrueAsync("a is next", () => _elections.CountCandidates("work") == 2);
        WebApplication b = await ReplicaAsync(
            "b", options => options.ConfigureHandler = handler => handler.Proxy = new Tripwire(handler, connects));
        Task<(HttpStatusCode, string)> response = PostAsync(b, "echo/x");
        await connects.Task.WaitAsync(Eventually.Deadline);

        await dead.DisposeAsync();

        (await response).ShouldBe((HttpStatusCode.OK, "a #2 x  body"));
    }

    /// <summary>SocketsHttpHandler repeats such requests by itself, and then reports only that the last connection was refused.</summary>
    [Theory]
    [InlineData("DELETE", false)]
    [InlineData("POST", false)]
    [InlineData("POST", true)]
    public async Task A_request_is_not_repeated_if_the_leader_dies_while_it_serves_it(string method, bool expectsContinue)
    {
        Uri address = FreeAddress();
        using TcpListener dying = new(IPAddress.Loopback, address.Port);
        dying.Start();
        await using Leadership dead = await TakeOverAsync(address);
        WebApplication a = await ReplicaAsync("a");
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, a.Address().Port);
        // As from curl, a request without a body has no Content-Length.
        string body = expectsContinue ? "Expect: 100-continue\r\nContent-Length: 1\r\n\r\nx" : "\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{method} /flush HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{body}"));

        await RejectLinkAsync(dying);
        using TcpClient served = await dying.AcceptTcpClientAsync().WaitAsync(Eventually.Deadline);
        await new StreamReader(served.GetStream()).ReadLineAsync();
        dying.Stop();
        served.Client.Shutdown(SocketShutdown.Send);
        await dead.ResignAsync();

        (await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Eventually.Deadline)).ShouldContain("502 Bad Gateway");
    }

    [Fact]
    public async Task A_WebSocket_is_forwarded()
    {
        await LeaderAsync("a");
        WebApplication b = await ReplicaAsync("b");
        using ClientWebSocket socket = new();
        byte[] name = new byte[1];

        await socket.ConnectAsync(new Uri($"ws://{b.Address().Authority}/socket"), _client, CancellationToken.None);
        await socket.ReceiveAsync(name, CancellationToken.None);

        Encoding.ASCII.GetString(name).ShouldBe("a");
    }

    [Fact]
    public async Task A_body_above_the_servers_limit_is_forwarded_if_the_endpoint_allows_it()
    {
        await LeaderAsync("a");
        WebApplication b = await ReplicaAsync("b");
        _client.DefaultRequestHeaders.ExpectContinue = true;

        using HttpResponseMessage response =
            await _client.PostAsync(new Uri(b.Address(), "upload"), new ByteArrayContent(new byte[31_000_000]));

        response.StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_buffered_form_that_middleware_has_read_is_forwarded()
    {
        await LeaderAsync("a");
        WebApplication b = await ReplicaAsync("b");

        using HttpResponseMessage response =
            await _client.PostAsync(new Uri(b.Address(), "form"), new FormUrlEncodedContent([new("text", "x")]));

        (response.StatusCode, await response.Content.ReadAsStringAsync()).ShouldBe((HttpStatusCode.OK, "a x"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_does_not_loop_if_the_leaders_address_leads_to_a_standby(bool redirects)
    {
        Uri shared = FreeAddress();
        await using Leadership elsewhere = await TakeOverAsync(shared);
        await ReplicaAsync("a", options => (options.Redirect, options.Timeout) = (redirects, Short), shared);
        WebApplication b = await ReplicaAsync("b", options => options.Redirect = redirects);

        (HttpStatusCode status, string body) = await PostAsync(b, "echo/x");

        status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        body.ShouldContain("the request was sent to a replica that does not lead");
    }

    [Theory]
    [InlineData(true, "its leader cannot be reached")]
    [InlineData(false, "its leader has published no HTTP address")]
    public async Task Without_a_leader_to_send_it_to_a_request_gets_503(bool hasAddress, string reason)
    {
        await using Leadership elsewhere = await TakeOverAsync(hasAddress ? FreeAddress() : null);
        WebApplication a = await ReplicaAsync("a", options => options.Timeout = Short);
        await Eventually.IsTrueAsync("a knows the leader", () => a.Services.GetRequiredService<ILeaderStatus>().Leader is not null);

        using HttpResponseMessage response = await _client.PostAsync(new Uri(a.Address(), "echo/x"), null);

        response.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        response.Headers.RetryAfter!.Delta.ShouldBe(TimeSpan.FromSeconds(1));
        (await response.Content.ReadAsStringAsync()).ShouldContain(reason);
    }

    [Fact]
    public async Task A_leader_that_does_not_respond_costs_the_timeout()
    {
        await LeaderAsync("a");
        WebApplication b = await ReplicaAsync("b", options => options.Timeout = Short);
        await Eventually.IsTrueAsync("b knows the leader", () => b.Services.GetRequiredService<ILeaderStatus>().Leader is not null);
        await Eventually.IsTrueAsync("b is connected", async _ => (await PostAsync(b, "flush")).Body == "a");

        (HttpStatusCode status, string body) = await PostAsync(b, "slow");

        status.ShouldBe(HttpStatusCode.GatewayTimeout);
        body.ShouldContain("It may have served the request.");
    }

    [Fact]
    public async Task A_loss_cancels_the_request()
    {
        Task<(HttpStatusCode Status, string Body)> response = PostAsync(await LeaderAsync("a"), "slow");
        await _entered.Task.WaitAsync(Eventually.Deadline);

        await using Leadership next = await TakeOverAsync(address: null);

        (await response).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await response).Body.ShouldContain("lost the leadership during the request");
    }

    [Fact]
    public async Task A_response_that_a_loss_cuts_short_is_not_a_success()
    {
        Task response = PostAsync(await LeaderAsync("a"), "rows");
        await _entered.Task.WaitAsync(Eventually.Deadline);

        await using Leadership next = await TakeOverAsync(address: null);

        await Should.ThrowAsync<HttpRequestException>(response);
    }

    [Fact]
    public async Task A_request_without_a_body_is_not_repeated_if_the_leader_closes_the_connection()
    {
        Uri address = FreeAddress();
        using TcpListener crashing = new(IPAddress.Loopback, address.Port);
        crashing.Start();
        await using Leadership elsewhere = await TakeOverAsync(address);
        WebApplication b = await ReplicaAsync("b");
        Task<HttpResponseMessage> response = _client.DeleteAsync(new Uri(b.Address(), "oldest"));

        await RejectLinkAsync(crashing);
        using (TcpClient connection = await crashing.AcceptTcpClientAsync().WaitAsync(Eventually.Deadline))
        {
            using StreamReader request = new(connection.GetStream());
            while (await request.ReadLineAsync() is { Length: > 0 })
            {
            }
        }

        (await Task.WhenAny(response, crashing.AcceptTcpClientAsync()).WaitAsync(Eventually.Deadline))
            .ShouldBeSameAs(response, "the request was sent again");
        (await response).StatusCode.ShouldBe(HttpStatusCode.BadGateway);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_stops_finishes_its_requests_before_it_resigns()
    {
        WebApplication a = await LeaderAsync("a");
        Task<(HttpStatusCode, string)> response = PostAsync(a, "slow");
        await _entered.Task.WaitAsync(Eventually.Deadline);

        Task stopped = a.StopAsync();
        await Eventually.IsTrueAsync("it stops", () => a.Lifetime.ApplicationStopping.IsCancellationRequested);
        (await PostAsync(a, "plain")).Status.ShouldBe(HttpStatusCode.OK);
        _finish.SetResult();

        (await response).ShouldBe((HttpStatusCode.OK, "still leads: True"));
        await stopped;
        _elections.CountCandidates("work").ShouldBe(0);
    }

    [Fact]
    public async Task A_replica_without_an_address_does_not_start() =>
        (await Should.ThrowAsync<OptionsValidationException>(
            WebHost.StartAsync(services => services.AddLeaderElection("work").UseInMemory().ServeLeaderEndpoints(), _ => { })))
        .Message.ShouldStartWith("Election 'work': Address: ServeLeaderEndpoints needs the URL");

    [Fact]
    public async Task An_endpoint_without_its_election_is_served_by_nobody_and_names_the_fix()
    {
        await using WebApplication application = await WebHost.StartAsync(_ => { }, app =>
        {
            app.UseDeveloperExceptionPage();
            app.MapPost("/flush", () => "served").RequireLeader("work");
        });

        (await PostAsync(application, "flush")).Body.ShouldContain("call AddLeaderElection(\"work\").ServeLeaderEndpoints()");
    }

    /// <summary>Responds to the link and to the introduction as a version without them does.</summary>
    private static async Task RejectLinkAsync(TcpListener leader)
    {
        for (int count = 0; count < 2; count++)
        {
            using TcpClient link = await leader.AcceptTcpClientAsync().WaitAsync(Eventually.Deadline);
            using StreamReader request = new(link.GetStream());
            (await request.ReadLineAsync()).ShouldBeOneOf("OPTIONS / HTTP/1.1", "GET / HTTP/1.1");
            await link.GetStream().WriteAsync("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        }
    }

    private async Task<(HttpStatusCode Status, string Body)> PostAsync(WebApplication replica, string path)
    {
        using HttpResponseMessage response = await _client.PostAsync(new Uri(replica.Address(), path), new StringContent("body"));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private Task<Leadership> TakeOverAsync(Uri? address) =>
        _elections.TakeOverAsync("work", new LeaderElectionOptions { CandidateId = "elsewhere", Address = address });

    private Uri FreeAddress()
    {
        _ports.Add(PortLease.Take());
        return new Uri($"http://127.0.0.1:{_ports[^1].Number}");
    }

    private async Task<WebApplication> LeaderAsync(string name)
    {
        WebApplication replica = await ReplicaAsync(name);
        await Eventually.IsTrueAsync($"{name} leads", () => replica.Services.GetRequiredService<ILeaderStatus>().IsLeader);
        return replica;
    }

    private async Task<WebApplication> ReplicaAsync(string name, Action<LeaderEndpointOptions>? configure = null, Uri? address = null)
    {
        address ??= FreeAddress();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(_ => new StrongBox<Leadership?>(Leadership.Current));
        builder.Services.UseInMemoryElections(_elections)
            .AddLeaderElection("work", options => (options.CandidateId, options.Address) = (name, address))
            .RunWhileLeader((_, _) => Task.CompletedTask)
            .ServeLeaderEndpoints(options =>
            {
                options.Timeout = Eventually.Deadline;
                configure?.Invoke(options);
            });
        WebApplication app = builder.Build();
        app.Urls.Add(address.AbsoluteUri);
        app.UseWebSockets();
        app.Use(async (context, next) =>
        {
            if (context.Request.HasFormContentType)
            {
                context.Request.EnableBuffering();
                await context.Request.ReadFormAsync();
            }

            await next(context);
        });
        app.MapPost("/plain", () => $"{name} {Leadership.Current}");
        Microsoft.AspNetCore.Routing.RouteGroupBuilder leader = app.MapGroup("").RequireLeader();
        leader.MapPost("/echo/{text}", async (string text, HttpRequest request) =>
            $"{name} #{Leadership.Current!.Token.Number} {text} {request.QueryString} "
            + $"{await new StreamReader(request.Body).ReadToEndAsync()}")
                .RequireLeader("work");
        leader.MapPost("/singleton", (StrongBox<Leadership?> inherited) => inherited.Value?.Token.Scope ?? "none");
        leader.Map("/flush", () => name);
        leader.MapPost("/form", (HttpRequest request) => $"{name} {request.Form["text"]}");
        leader.MapPost("/upload", (HttpRequest request) => request.Body.CopyToAsync(Stream.Null))
            .WithMetadata(new Microsoft.AspNetCore.Mvc.DisableRequestSizeLimitAttribute());
        leader.Map("/socket", async context =>
        {
            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync();
            await socket.SendAsync(Encoding.ASCII.GetBytes(name), WebSocketMessageType.Text, endOfMessage: true, context.RequestAborted);
            await _finish.Task;
        });
        leader.MapPost("/headers", (HttpRequest request) => $"{name} {request.Host} {request.Headers.Authorization}");
        leader.MapPost("/slow", async (CancellationToken aborted) =>
        {
            _entered.TrySetResult();
            await _finish.Task.WaitAsync(aborted);
            return $"still leads: {Leadership.Current!.LossReason is null}";
        });
        leader.MapDelete("/oldest", () => name);
        leader.MapPost("/rows", (CancellationToken aborted) => RowsAsync(aborted));
        _replicas.Add(app);
        await app.StartAsync();
        return app;
    }

    private async IAsyncEnumerable<int> RowsAsync([EnumeratorCancellation] CancellationToken aborted)
    {
        yield return 1;
        _entered.TrySetResult();
        await _finish.Task.WaitAsync(aborted);
    }
}
