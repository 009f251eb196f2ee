using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore.Tests;

/// <summary>Each time limit of routing ends one kind of wait, and no request outlasts its owner.</summary>
[Trait("Category", "Liveness")]
public sealed class TimeLimitTests : RoutedHosts
{
    private const int RequestAborted = 439;

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task Waiting_in_the_receiver_does_not_use_up_the_time_of_the_endpoint()
    {
        // A stand-in for a receiver in which requests wait. The second request measures the time that the first one outlasts.
        await using WebApplication receiver = await WebHost.StartAsync(_ => { }, app => app.MapPost("/acme", async () =>
        {
            _arrived.TrySetResult();
            await Released.Task;
            return "served";
        }));
        await StartOwnerAsync(new("owner") { Address = receiver.Address().AbsoluteUri });
        WebApplication patient = await StartAsync(new("gateway") { IdleTimeout = Short });
        WebApplication impatient = await StartAsync(new("gateway") { Timeout = TimeSpan.FromSeconds(1), IdleTimeout = Short });
        Task<(HttpStatusCode, string)> waiting = PostAsync(patient);
        await _arrived.Task.WaitAsync(Eventually.Deadline);

        await Eventually.IsTrueAsync("it gives up", async _ => (await PostAsync(impatient)).Status == HttpStatusCode.GatewayTimeout);
        Released.SetResult();

        (await waiting).ShouldBe((HttpStatusCode.OK, "served"));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_request_is_aborted_before_the_next_owner_begins(bool hasLeader, bool isElectionsLimit)
    {
        HasLeader = hasLeader;
        WebApplication old = await StartOwnerAsync(isElectionsLimit
            ? new("old") { Timeout = Hour, DrainTimeout = TimeSpan.FromSeconds(1), ShutdownTimeout = Hour }
            : new("old") { Timeout = Hour, RequestDrainTimeout = Short, DrainTimeout = Hour, ShutdownTimeout = Hour });
        Task<(HttpStatusCode Status, string Body)> open = PostAsync(old, "acme?slow");
        await Eventually.IsTrueAsync("the endpoint runs", () => Served == 1);

        _ = old.StopAsync();

        (await open.WaitAsync(Eventually.Deadline)).Body.ShouldContain("lost the leadership during the request");
        await Eventually.IsTrueAsync("it names the limit", () => Events.Contains(RequestAborted));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_that_ignores_its_token_is_closed(bool hasLeader)
    {
        HasLeader = hasLeader;
        WebApplication old = await StartOwnerAsync(new("old") { RequestDrainTimeout = Short, ShutdownTimeout = Hour });
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(old.Address(), "acme?deaf"));
        using HttpResponseMessage response = await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        _ = old.StopAsync();

        await Should.ThrowAsync<HttpRequestException>(response.Content.ReadAsStringAsync().WaitAsync(Eventually.Deadline));
    }

    [Fact]
    public async Task A_request_that_blocks_in_its_abort_delays_no_other()
    {
        ConcurrentQueue<CancellationToken> tokens = [];
        WebApplication old = await StartOwnerAsync(new("old") { RequestDrainTimeout = Short, ShutdownTimeout = Hour, Begin = Block });
        Task[] open = [PostAsync(old, "acme?slow"), PostAsync(old, "acme?slow")];
        await Eventually.IsTrueAsync("both run", () => Served == open.Length);

        _ = old.StopAsync();

        // The client would abort its requests by itself after 100 s.
        await Eventually.IsTrueAsync("both are aborted", () => tokens.All(token => token.IsCancellationRequested))
            .WaitAsync(Eventually.Deadline);
        Released.SetResult();
        await Task.WhenAll(open).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        void Block(HttpContext context)
        {
            tokens.Enqueue(context.RequestAborted);
            context.RequestAborted.Register(Released.Task.Wait);
        }
    }

    [Fact]
    public async Task A_standby_finishes_its_requests_before_a_preferred_candidate_leads()
    {
        HasLeader = true;
        WebApplication standby = await StartOwnerAsync(new("old") { Preference = Preference.Standby });
        Task<(HttpStatusCode, string)> open = PostAsync(standby, "acme?slow");
        await Eventually.IsTrueAsync("the endpoint runs", () => Served == 1);

        WebApplication preferred = await StartAsync(new("next") { Preference = Preference.Preferred });
        await Eventually.IsTrueAsync("the handover has begun", () => !standby.Services.GetRequiredService<LeaderRoute>().Admits);
        Released.SetResult();

        (await open).ShouldBe((HttpStatusCode.OK, "old 0"));
        await WaitUntilServesAsync(preferred);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_requests_wait_in_their_sender_while_an_owner_that_stops_drains(bool hasLeader)
    {
        HasLeader = hasLeader;
        WebApplication old = await StartOwnerAsync(new("old") { DrainTimeout = Hour, RequestDrainTimeout = Hour, ShutdownTimeout = Hour });
        Task<(HttpStatusCode, string)> open = PostAsync(old, "acme?slow");
        await Eventually.IsTrueAsync("the endpoint runs", () => Served == 1);
        WebApplication next = await StartAsync(new("next"));

        Task stopped = old.StopAsync();
        await Eventually.IsTrueAsync("it refuses links", _ => RefusesLinksAsync(old));
        Task<(HttpStatusCode, string)> waiting = PostAsync(next);
        Released.SetResult();

        (await open).ShouldBe((HttpStatusCode.OK, "old 0"));
        (await waiting).ShouldBe((HttpStatusCode.OK, "next 0"));
        await stopped;
    }

    [Fact]
    public async Task A_request_that_waits_gives_up_before_its_host_aborts_the_connection()
    {
        WebApplication gateway = await StartAsync(new("gateway")
        {
            Timeout = Hour,
            ShutdownTimeout = TimeSpan.FromSeconds(4),
            Use = app => app.Use((context, next) =>
            {
                _arrived.SetResult();
                return next(context);
            }),
        });
        Task<(HttpStatusCode Status, string Body)> waiting = PostAsync(gateway);
        await _arrived.Task.WaitAsync(Eventually.Deadline);

        // The host's own timer starts later, so that a busy machine does not decide the race.
        gateway.Lifetime.StopApplication();

        (await waiting.WaitAsync(Eventually.Deadline)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task By_default_a_request_may_wait_for_a_whole_takeover_and_the_other_limits_stay(bool hasLeader)
    {
        HasLeader = hasLeader;
        await using WebApplication receiver = await WebHost.StartAsync(
            _ => { }, app => app.MapPost("/acme", (HttpRequest request) => $"{request.Headers[WaitBudget.Header]}"));
        await StartOwnerAsync(new("owner") { Address = receiver.Address().AbsoluteUri });
        WebApplication sender = await StartAsync(new("gateway") { Timeout = null });
        RoutingContext routing = sender.Services.GetRequiredKeyedService<RoutingContext>("work");

        // The lease is an hour, and a standby polls every five minutes.
        routing.WaitLimit.ShouldBe((Hour * 1.01) + TimeSpan.FromSeconds(305));
        (routing.Options.IdleLimit.TotalSeconds, routing.Options.DrainLimit.TotalSeconds).ShouldBe((15, 15));
        if (hasLeader) return; // A stand-in cannot confirm a leader's lease.
        double.Parse((await PostAsync(sender)).Body, CultureInfo.InvariantCulture).ShouldBeGreaterThan(Hour.TotalMilliseconds);
    }

    [Fact]
    public void The_other_limits_follow_the_timeout_until_they_are_set()
    {
        LeaderEndpointOptions options = new() { IdleTimeout = Hour, Timeout = Short };

        (options.IdleLimit, options.DrainLimit).ShouldBe((Hour, Short));
    }
}
