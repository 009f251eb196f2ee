using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore.Tests;

/// <summary>Routed requests while the leadership moves on purpose, and replicas that have no work.</summary>
public sealed class StepDownTests : RoutedHosts
{
    public StepDownTests() => HasLeader = true;

    [Fact]
    public async Task An_endpoint_that_resigns_gets_its_response_and_an_open_request_holds_the_lease()
    {
        WebApplication a = await StartOwnerAsync(new("a")), b = await StartAsync(new("b"));
        var open = PostAsync(b, "acme?slow");
        await Eventually.IsTrueAsync("the request is open", () => Served == 1);

        (await PostAsync(b, "acme?resign")).ShouldBe((HttpStatusCode.OK, "a 0"));

        Status(a).IsLeader.ShouldBeFalse();
        (await b.Services.GetRequiredService<ILeaderElection>().GetLeaderAsync())!.CandidateId.ShouldStartWith("a@");
        var waiting = PostAsync(a);
        Released.SetResult();
        (await open).ShouldBe((HttpStatusCode.OK, "a 0"));
        (await waiting).ShouldBe((HttpStatusCode.OK, "b 0"));
    }

    [Fact]
    public async Task No_request_fails_while_leaders_step_down()
    {
        WebApplication[] hosts = [await StartOwnerAsync(new("a")), await StartAsync(new("b")), await StartAsync(new("c"))];
        using CancellationTokenSource done = new();
        // Each host has a request that is open at each step-down, and a stream of short ones.
        Task<int[]> clients = Task.WhenAll(hosts.SelectMany(host => (Task<int>[])[SendAsync(host, "acme?held"), SendAsync(host, "acme")]));

        for (int step = 0; step < TestRun.Choose(usual: 20, inLongRun: 100) && !clients.IsCompleted; step++)
        {
            int served = Served;
            await Eventually.IsTrueAsync("requests are served", () => Served > served && hosts.Any(host => Status(host).IsLeader));
            ILeaderStatus leader = hosts.Select(Status).Single(status => status.IsLeader);
            (await leader.StepDownAsync()).ShouldBeTrue();
            await Eventually.IsTrueAsync("the next leader", () => hosts.Any(host => Status(host).IsLeader));
            leader.IsLeader.ShouldBeFalse();
        }

        await done.CancelAsync();
        Released.SetResult();
        (await clients).Sum().ShouldBe(Served);

        async Task<int> SendAsync(WebApplication host, string path)
        {
            int sent = 0;
            for (; !done.IsCancellationRequested; sent++)
            {
                (HttpStatusCode status, string body) = await PostAsync(host, path);
                status.ShouldBe(HttpStatusCode.OK, body);
            }

            return sent;
        }
    }

    [Fact]
    public async Task A_replica_that_only_forwards_serves_until_one_with_work_comes()
    {
        WebApplication web = await StartOwnerAsync(new("web"));
        (await PostAsync(web)).ShouldBe((HttpStatusCode.OK, "web 0"));

        await StartOwnerAsync(new("worker") { Elect = election => election.RunWhileLeader((_, _) => Task.CompletedTask) });

        (await PostAsync(web)).ShouldBe((HttpStatusCode.OK, "worker 0"));
    }

    [Fact]
    public async Task A_replica_that_only_forwards_never_responds_for_a_worker_that_has_gone()
    {
        NoticesVacancy = true;
        HostSetup withWork = new("worker") { Elect = election => election.RunWhileLeader((_, _) => Task.CompletedTask) };
        WebApplication worker = await StartOwnerAsync(withWork), web = await StartAsync(new("web"));
        TimeSpan vacancy = web.Services.Election(web.Services.GetRequiredService<ILeaderElection>().Name).Succession.MaxVacancy;
        WebApplication impatient = await StartAsync(new("impatient") { Timeout = vacancy + TimeSpan.FromSeconds(2) });
        await worker.StopAsync();

        var waiting = PostAsync(web);
        (await PostAsync(impatient)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);
        await StartOwnerAsync(withWork with { Name = "next" });

        (await waiting).ShouldBe((HttpStatusCode.OK, "next 0"));
    }

    [Fact]
    public async Task A_replica_that_only_forwards_serves_and_warns_if_it_may_not_use_the_record()
    {
        WebApplication web = await StartOwnerAsync(new("web") { RefusedRecord = ReserveRecord.Key });

        (await PostAsync(web)).ShouldBe((HttpStatusCode.OK, "web 0"));
        await Eventually.IsTrueAsync("the warning", () => Events.Contains(284));
    }

    [Fact]
    public async Task An_observer_forwards_and_never_leads()
    {
        HostSetup setup = new("web") { Elect = election => election.ObserveOnly(), Timeout = TimeSpan.FromSeconds(1) };
        WebApplication impatient = await StartAsync(setup), observer = await StartAsync(setup with { Timeout = Eventually.Deadline });
        (await PostAsync(impatient)).Status.ShouldBe(HttpStatusCode.ServiceUnavailable);

        await StartOwnerAsync(new("a"));

        (await PostAsync(observer)).ShouldBe((HttpStatusCode.OK, "a 0"));
    }

    private static ILeaderStatus Status(WebApplication host) => host.Services.GetRequiredService<ILeaderStatus>();
}
