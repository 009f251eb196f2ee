using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.AspNetCore.Tests;

/// <summary>Members and gateways on real ports, with their group in memory.</summary>
public sealed class OwnerEndpointTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly InMemoryElections _elections = new();
    private readonly List<WebApplication> _hosts = [];
    private readonly List<PortLease> _ports = [];
    private readonly HttpClient _client = new();
    private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _workCancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Null for a group of numbered partitions.</summary>
    private volatile string[]? _names;

    private int _count = 1;
    private int _served;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _finish.TrySetResult();
        foreach (WebApplication host in _hosts) await host.DisposeAsync();
    }

    public void Dispose()
    {
        _client.Dispose();
        _ports.ForEach(port => port.Dispose());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_owner_serves_a_key_whichever_process_gets_the_request(bool redirects)
    {
        _count = 4;
        WebApplication a = await MemberAsync("a", options => options.Redirect = redirects);
        WebApplication b = await MemberAsync("b", options => options.Redirect = redirects);
        WebApplication gateway = await GatewayAsync(options => options.Redirect = redirects);
        GroupSnapshot snapshot = await SnapshotAsync(a, "each owns two", seen =>
            Enumerable.Range(0, 4).Count(partition => seen.OwnerOf(partition)?.Address == b.Address()) == 2);
        string[] keys = [.. Enumerable.Range(0, 100).Select(number => $"k{number}").DistinctBy(snapshot.PartitionOf)];

        keys.Length.ShouldBe(4);
        foreach (string key in keys)
        {
            string expected = $"{snapshot.OwnerOf(key)!.CandidateId[0]} work/{snapshot.PartitionOf(key)} ?n=1 body";
            foreach (WebApplication host in (WebApplication[])[a, b, gateway])
                (await PostAsync(host, $"{key}/echo?n=1")).ShouldBe((HttpStatusCode.OK, expected));
        }
    }

    [Fact]
    public async Task A_request_waits_for_the_first_owner()
    {
        Task<(HttpStatusCode Status, string Body)> response = PostAsync(await GatewayAsync(), "k/echo");

        await MemberAsync("a");

        (await response).Body.ShouldStartWith("a work/");
    }

    [Fact]
    public async Task A_move_waits_for_open_requests_and_new_requests_wait_for_the_move()
    {
        WebApplication a = await OwnerAsync("a"), b = await MemberAsync("b");
        Task<(HttpStatusCode, string)> open = PostAsync(a, "k/slow");
        await _entered.Task.WaitAsync(Eventually.Deadline);

        await DrainAsync(a);
        Task<(HttpStatusCode Status, string Body)> next = PostAsync(a, "k/echo");
        // A later change completes, while the move still waits.
        await Group(a).GrowAsync(2);
        await Eventually.IsTrueAsync("b runs the new partition", () => Group(b).FindLeadership(1) is not null);

        Group(a).Current!.OwnerOf(0)!.Address.ShouldBe(a.Address());
        _finish.SetResult();
        (await open).ShouldBe((HttpStatusCode.OK, "may write: True"));
        (await next).Body.ShouldStartWith("b work/");
    }

    [Fact]
    public async Task A_move_cancels_a_request_that_outlasts_the_timeout()
    {
        WebApplication a = await OwnerAsync("a", options => options.Timeout = Short);
        await MemberAsync("b");
        Task<(HttpStatusCode Status, string Body)> open = PostAsync(a, "k/slow");
        await _entered.Task.WaitAsync(Eventually.Deadline);

        await DrainAsync(a);

        (await open).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        await SnapshotAsync(a, "the key has moved", seen => seen.OwnerOf("k")?.Address != a.Address());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_loss_of_the_lease_cancels_a_request(bool isMoving)
    {
        WebApplication a = await OwnerAsync("a", options => options.Timeout = TimeSpan.FromHours(1));
        await MemberAsync("b");
        Task<(HttpStatusCode Status, string Body)> open = PostAsync(a, "k/slow");
        await _entered.Task.WaitAsync(Eventually.Deadline);
        if (isMoving) await DrainAsync(a);

        _elections.Depose($"work.seat-{Group(a).Self!.Seat}");

        (await open).Body.ShouldContain("lost the leadership during the request");
    }

    [Fact]
    public async Task A_request_and_its_body_outlast_an_owner_that_refuses_connections()
    {
        WebApplication dead = await OwnerAsync("dead", published: FreeAddress());
        await MemberAsync("b");
        TaskCompletionSource connects = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WebApplication gateway = await GatewayAsync(options => options.ConfigureHandler = handler =>
            handler.Proxy = new Tripwire(handler, connects));
        Task<(HttpStatusCode Status, string Body)> response = PostAsync(gateway, "k/echo");
        await connects.Task.WaitAsync(Eventually.Deadline);

        await dead.StopAsync();

        (await response).Body.ShouldMatch("^b work/.  body$");
        _served.ShouldBe(1);
    }

    [Theory]
    [InlineData(true, "its owner cannot be reached")]
    [InlineData(false, "its owner has published no HTTP address")]
    public async Task Without_an_owner_to_send_it_to_a_request_gets_503(bool hasAddress, string reason)
    {
        await OwnerAsync("a", published: hasAddress ? FreeAddress() : new Uri("tcp://127.0.0.1:1"));
        WebApplication gateway = await GatewayAsync(options => options.Timeout = Short);
        await SnapshotAsync(gateway, "it knows the owner", seen => seen.OwnerOf("k") is not null);

        using HttpResponseMessage response = await _client.PostAsync(new Uri(gateway.Address(), "k/echo"), null);

        response.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        response.Headers.RetryAfter!.Delta.ShouldBe(TimeSpan.FromSeconds(1));
        (await response.Content.ReadAsStringAsync()).ShouldContain(reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_does_not_loop_if_the_owners_address_leads_to_another_process(bool redirects)
    {
        WebApplication gateway = await GatewayAsync(options => (options.Redirect, options.Timeout) = (redirects, Short));
        WebApplication front = await GatewayAsync(options => options.Redirect = redirects);
        await OwnerAsync("a", published: gateway.Address());
        await SnapshotAsync(gateway, "it knows the owner", seen => seen.OwnerOf("k") is not null);

        (HttpStatusCode status, string body) = await PostAsync(front, "k/echo");

        status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        body.ShouldContain("the request was sent to a process that does not own it");
    }

    [Fact]
    public async Task A_new_name_is_served_at_once_and_an_unknown_one_gets_404()
    {
        _names = ["k"];
        await OwnerAsync("a");
        WebApplication gateway = await GatewayAsync();

        _names = ["k", "new tenant"];

        (await PostAsync(gateway, "new%20tenant/echo")).ShouldBe((HttpStatusCode.OK, "a work/new tenant  body"));
        (await PostAsync(gateway, "K/echo")).Status.ShouldBe(HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task A_name_is_not_reported_as_unknown_while_the_list_cannot_be_read()
    {
        _names = ["k"];
        WebApplication a = await OwnerAsync("a", options => options.Timeout = Short);

        _names = null;

        (await PostAsync(a, "other/echo")).Body.ShouldContain("the list of names could not be read");
        (await PostAsync(a, "k/echo")).Status.ShouldBe(HttpStatusCode.OK);
    }

    [Theory]
    [InlineData("Tenant: k\r\n", "200 OK")]
    [InlineData("", "exactly one key in the header Tenant")]
    [InlineData("Tenant:\r\n", "400 Bad Request")]
    [InlineData("Tenant: k\r\nTenant: other\r\n", "400 Bad Request")]
    public async Task A_header_must_have_one_key(string headers, string expected)
    {
        WebApplication a = await MemberAsync("a");
        using System.Net.Sockets.TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, a.Address().Port);

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET /header HTTP/1.0\r\n{headers}\r\n"));

        (await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Eventually.Deadline)).ShouldContain(expected);
    }

    [Fact]
    public async Task A_request_is_authorized_before_it_waits_or_is_forwarded()
    {
        WebApplication gateway = await GatewayAsync();
        (await PostAsync(gateway, "mine")).Status.ShouldBe(HttpStatusCode.Unauthorized);

        _names = ["acme"];
        await MemberAsync("a");
        _client.DefaultRequestHeaders.Authorization = new("Bearer", "acme");

        (await PostAsync(gateway, "mine")).ShouldBe((HttpStatusCode.OK, "work/acme"));
    }

    [Theory]
    [InlineData(true, "Group 'work': Address: ServeOwnerEndpoints needs the URL")]
    [InlineData(false, "Group 'work': ServeOwnerEndpoints needs RunForEachPartition")]
    public async Task A_host_that_could_serve_no_key_does_not_start(bool isMember, string message)
    {
        Task start = WebHost.StartAsync(
            services =>
            {
                LeaderElectionBuilder election = services.AddLeaderElection("work").UseInMemory().ServeOwnerEndpoints();
                if (isMember) election.RunForEachPartition(4, WorkAsync);
            },
            _ => { });

        (await Should.ThrowAsync<OptionsValidationException>(start)).Message.ShouldStartWith(message);
    }

    [Fact]
    public async Task An_endpoint_without_its_group_is_served_by_nobody_and_names_the_fix()
    {
        await using WebApplication application = await WebHost.StartAsync(_ => { }, app =>
        {
            app.UseDeveloperExceptionPage();
            app.MapPost("/{key}", () => "served").RequireOwner("key", "work");
        });

        (await PostAsync(application, "k")).Body.ShouldContain("call ServeOwnerEndpoints() on AddLeaderElection(\"work\")");
    }

    [Fact]
    public async Task A_route_parameter_that_does_not_exist_is_not_blamed_on_the_client()
    {
        await using WebApplication application = await WebHost.StartAsync(
            services => services.AddLeaderElection("work").UseInMemory().ObserveGroup().ServeOwnerEndpoints(),
            app =>
            {
                app.UseDeveloperExceptionPage();
                app.MapPost("/wrong/{tenant}", () => "served").RequireOwner("tenantId");
                app.MapPost("/optional/{tenant?}", () => "served").RequireOwner("tenant");
            });

        (await PostAsync(application, "wrong/acme")).Body.ShouldContain("RequireOwner(\"tenantId\"), but its route has no parameter");
        (await PostAsync(application, "optional")).Status.ShouldBe(HttpStatusCode.BadRequest);
    }

    private static PartitionGroup Group(WebApplication host) => host.Services.GetRequiredService<PartitionGroup>();

    private static Task<GroupSnapshot> SnapshotAsync(WebApplication host, string what, Func<GroupSnapshot, bool> holds) =>
        Eventually.HasAsync(what, _ => Task.FromResult(Group(host).Current is { } seen && holds(seen) ? seen : null));

    private async Task DrainAsync(WebApplication member)
    {
        await SnapshotAsync(member, "both have joined", seen => seen.Members.Count == 2);
        await Group(member).DrainAsync(Group(member).Self!);
        await _workCancelled.Task.WaitAsync(Eventually.Deadline);
    }

    private async Task<(HttpStatusCode Status, string Body)> PostAsync(WebApplication host, string path)
    {
        using HttpResponseMessage response = await _client.PostAsync(new Uri(host.Address(), path), new StringContent("body"));
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private Uri FreeAddress()
    {
        _ports.Add(PortLease.Take());
        return new Uri($"http://127.0.0.1:{_ports[^1].Number}");
    }

    private Task WorkAsync(IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost)
    {
        lost.Register(() => _workCancelled.TrySetResult());
        return Task.Delay(Timeout.Infinite, lost);
    }

    /// <summary>Starts the first member. It keeps a single partition when a second member joins.</summary>
    private async Task<WebApplication> OwnerAsync(string name, Action<LeaderEndpointOptions>? configure = null, Uri? published = null)
    {
        WebApplication owner = await MemberAsync(name, configure, published);
        await Eventually.IsTrueAsync($"{name} owns the key", () => Group(owner).FindLeadership("k") is not null);
        return owner;
    }

    private Task<WebApplication> MemberAsync(string name, Action<LeaderEndpointOptions>? configure = null, Uri? published = null) =>
        StartAsync(name, configure, published, election => _ = _names is null
            ? election.RunForEachPartition(_count, WorkAsync, group => group.SettleTime = TimeSpan.Zero)
            : election.RunForEachName(
                (_, _) => Task.FromResult<IEnumerable<string>>(_names ?? throw new IOException("The database is down.")),
                WorkAsync,
                group => (group.SettleTime, group.NamesInterval) = (TimeSpan.Zero, TimeSpan.FromHours(1))));

    private Task<WebApplication> GatewayAsync(Action<LeaderEndpointOptions>? configure = null) =>
        StartAsync("gateway", configure, published: null, election => election.ObserveGroup());

    private async Task<WebApplication> StartAsync(
        string name, Action<LeaderEndpointOptions>? configure, Uri? published, Action<LeaderElectionBuilder> join)
    {
        Uri address = FreeAddress();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        join(RoleAuthentication.AddTo(builder.Services).UseInMemoryElections(_elections)
            .AddLeaderElection("work", options => (options.CandidateId, options.Address) = (name, published ?? address))
            .ServeOwnerEndpoints((options => options.Timeout = Eventually.Deadline) + configure));
        WebApplication app = builder.Build();
        app.Urls.Add(address.AbsoluteUri);
        RouteGroupBuilder keyed = app.MapGroup("").RequireOwner("key");
        keyed.MapPost("/{key}/echo", async (HttpRequest request) =>
        {
            Interlocked.Increment(ref _served);
            string body = await new StreamReader(request.Body).ReadToEndAsync();
            return $"{name} {Leadership.Current!.Token.Scope} {request.QueryString} {body}";
        });
        keyed.MapPost("/{key}/slow", async (CancellationToken aborted) =>
        {
            _entered.TrySetResult();
            await _finish.Task.WaitAsync(aborted);
            return $"may write: {Leadership.Current!.Remaining > TimeSpan.Zero}";
        });
        keyed.MapGet("/header", () => name).RequireOwnerByHeader("Tenant");
        keyed.MapPost("/mine", () => Leadership.Current!.Token.Scope)
            .RequireAuthorization()
            .RequireOwner(context => context.User.Claims.Single().Value);
        _hosts.Add(app);
        await app.StartAsync();
        return app;
    }
}
