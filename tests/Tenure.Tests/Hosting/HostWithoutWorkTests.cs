using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

public sealed class HostWithoutWorkTests : Replicas
{
    [Fact]
    public async Task It_leads_before_anybody_asks_and_another_follows_it()
    {
        IHost a = await StartAsync("a");
        await a.BecomesAsync(HealthStatus.Healthy, "leads with token");
        IHost b = await StartAsync("b");
        await b.BecomesAsync(HealthStatus.Healthy, "stands by");

        await a.StopAsync();

        await b.BecomesAsync(HealthStatus.Healthy, "leads with token");
    }

    [Fact]
    public async Task It_leads_only_until_a_host_with_work_has_taken_part()
    {
        Lease = TimeSpan.FromSeconds(4);
        IHost web = await StartAsync("web");
        await LeadsAsync(web);
        IHost a = await StartAsync("a", Work);
        await LeadsAsync(a);
        await Log.WaitForAsync(nameof(LeaderLogMessages.ReserveHandsOver), "this host has no work");
        IHost b = await StartAsync("b", Work);
        await b.BecomesAsync(HealthStatus.Healthy, "stands by");

        await a.StopAsync();
        await LeadsAsync(b);
        (await web.HealthAsync()).Description.ShouldEndWith("is not campaigning");

        long? led = web.Services.Election("work").Health.LastToken;
        await b.StopAsync();
        await web.BecomesAsync(HealthStatus.Degraded, "no replica runs the work");
        web.Services.Election("work").Health.LastToken.ShouldBe(led);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_waits_for_work_that_had_gone_before_its_start_until_that_is_removed_for_good(bool losesRecord)
    {
        Lease = TimeSpan.FromSeconds(4);
        IHost worker = await StartAsync("worker", Work);
        await LeadsAsync(worker);
        await Eventually.IsTrueAsync("it has said that it has work", async _ => await ReserveStateAsync(worker) == "work");
        await worker.StopAsync();

        IHost web = await StartAsync("web");
        await Eventually.IsTrueAsync("it has read that", () => web.Services.Election("work").Health.VacancyCause is not null);
        if (losesRecord) Failure = (_, key) => key.Contains(ReserveRecord.Key, StringComparison.Ordinal) ? new IOException("lost") : null;
        await web.BecomesAsync(HealthStatus.Degraded, "no replica runs the work");
        web.Services.Election("work").Health.LastToken.ShouldBeNull();

        Failure = (_, _) => null;
        IHost next = await StartAsync("next", election => election.LeadWithoutWork());
        _ = next.Get<ILeaderStatus>();
        await Eventually.IsTrueAsync("a leader", () => web.Get<ILeaderStatus>().Leader is not null);
        await next.StopAsync();
        await LeadsAsync(web);
    }

    [Fact]
    public async Task It_does_not_queue_behind_a_leader_that_came_first()
    {
        IHost a = await StartAsync("a", Work);
        await LeadsAsync(a);
        int requests = 0;
        Failure = (name, _) =>
        {
            if (name == "web") Interlocked.Increment(ref requests);
            return null;
        };
        IHost web = await StartAsync("web");

        await Eventually.IsTrueAsync(
            "it has polled the leader often", () => web.Get<ILeaderStatus>().Leader is not null && Volatile.Read(ref requests) > 20);

        (await ReserveStateAsync(web)).ShouldBe("work");
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task It_hands_over_to_a_campaign_of_the_application_and_then_leads_again(bool isOwnHost, bool waits)
    {
        IHost a = await StartAsync("a");
        await LeadsAsync(a);
        ILeaderElection election = (isOwnHost ? a : await StartAsync("b")).Get<ILeaderElection>();
        using CancellationTokenSource deadline = new(Eventually.Deadline);

        Leadership? own = waits ? await election.CampaignAsync(deadline.Token) : await election.TryCampaignAsync(deadline.Token);

        await own.ShouldNotBeNull().DisposeAsync();
        await LeadsAsync(a);
    }

    /// <summary>Pauses that kept doubling would not allow so many reads in time.</summary>
    [Fact]
    public async Task A_host_with_work_keeps_asking_it_to_hand_over_while_it_is_cut_off()
    {
        int reads = 0;
        Failure = (_, key) =>
        {
            if (!key.Contains(ReserveRecord.Key, StringComparison.Ordinal)) return new IOException("unreachable");
            Interlocked.Increment(ref reads);
            // A transient error would be retried, and count several times.
            return new UnauthorizedAccessException("unreachable");
        };

        await StartAsync("a", Work);

        await Eventually.IsTrueAsync("it has asked often", () => Volatile.Read(ref reads) > 15);
    }

    /// <summary>Pauses that kept doubling would not allow so many reads in time.</summary>
    [Fact]
    public async Task A_waiting_campaign_asks_each_new_leader_to_hand_over()
    {
        int reads = 0;
        Failure = (name, key) =>
        {
            if (name == "waiting" && key.Contains(ReserveRecord.Key, StringComparison.Ordinal)) Interlocked.Increment(ref reads);
            return null;
        };
        IHost[] leaders = [await StartAsync("a", Work), await StartAsync("b", Work)];
        LeaderElection waiting = (await StartAsync("waiting", election => election.ObserveOnly())).Services.Election("work");

        using IDisposable request = waiting.Reserves.KeepClosed();

        await Eventually.IsTrueAsync("it has asked often", async token =>
        {
            foreach (IHost host in leaders) await host.Get<ILeaderStatus>().StepDownAsync(token);
            return Volatile.Read(ref reads) > 15;
        });
    }

    /// <summary>Consul also shows no leader while nobody can win, during its lock-delay.</summary>
    [Fact]
    public async Task It_stays_out_while_a_campaign_of_its_host_waits_for_a_vacant_election()
    {
        IsReadOnly = key => !key.Contains(ReserveRecord.Key, StringComparison.Ordinal);
        LeaderElection election = (await StartAsync("a")).Services.Election("work");
        election.Monitor.StartObserving();
        await Eventually.IsTrueAsync("the reserve campaigns", () => election.Reserves.IsReserve);
        Task<Leadership> own = election.CampaignWithoutRequestAsync(default).AsTask();
        election.Reserves.StopOwnReserve();
        await Eventually.IsTrueAsync("the reserve has left", () => !election.Reserves.IsReserve);

        Stopwatch vacancy = Stopwatch.StartNew();
        await Eventually.IsTrueAsync(
            "it would have returned", () => election.Reserves.IsReserve || vacancy.Elapsed > election.Succession.MaxVacancy * 2);

        election.Reserves.IsReserve.ShouldBeFalse();
        IsReadOnly = _ => false;
        await (await own.WaitAsync(Eventually.Deadline)).DisposeAsync();
    }

    /// <summary>The loss also ends its watch of the record, which asks for a handover on another thread.</summary>
    [Fact]
    public async Task Its_loss_does_not_count_as_a_handover()
    {
        Lease = TimeSpan.FromSeconds(2);
        IHost a = await StartAsync("a");
        await LeadsAsync(a);
        Failure = (_, _) => new IOException("unreachable");
        Leadership leadership = a.Services.Election("work").Health.LastLeadership!;
        await Eventually.IsTrueAsync("it is lost", () => leadership.LossReason is not null);

        leadership.HandOver(new EndCause("resigned"));

        leadership.Cause.ShouldBeNull();
    }

    [Fact]
    public async Task Only_one_of_several_tries_follows_it()
    {
        IHost[] hosts = [await StartAsync("a"), await StartAsync("b"), await StartAsync("c")];
        await Eventually.IsTrueAsync("a leader", () => hosts.Any(host => host.Get<ILeaderStatus>().IsLeader));

        // The winner keeps its leadership, so a try that waited for it would not return in time.
        Leadership?[] tries = await Task.WhenAll(hosts.Select(host => host.Get<ILeaderElection>().TryCampaignAsync().AsTask()))
            .WaitAsync(Eventually.Deadline / 2);

        await tries.OfType<Leadership>().ShouldHaveSingleItem().DisposeAsync();
    }

    [Fact]
    public async Task A_try_waits_for_its_handover_although_an_earlier_one_has_asked_for_that()
    {
        IHost a = await StartAsync("a");
        await LeadsAsync(a);
        LeaderElection b = (await StartAsync("b", election => election.ObserveOnly())).Services.Election("work");
        Failure = (name, key) => name == "a" && key.Contains(ReserveRecord.Key, StringComparison.Ordinal) ? new IOException("late") : null;
        (await b.Reserves.RequestHandoverAsync(default)).ShouldBeTrue();

        LeaderInfo? rival = await new UnopposedCampaign(b, retryFor: TimeSpan.Zero).FindLeaderAsync(default);

        rival.ShouldBeNull();
    }

    [Fact]
    public async Task It_hands_over_to_a_job_of_its_name()
    {
        IHost a = await StartAsync("a");
        await LeadsAsync(a);
        LeaderElection set = (await StartAsync("b", election => election.ObserveOnly())).Services.Election("work");
        using LeaderElection visit = set.OpenSibling(new("work", set.Options, set.Runtime, set.Logger) { IsShortLived = true });

        await using Leadership tick = await visit.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

        a.Get<ILeaderStatus>().IsLeader.ShouldBeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_the_right_for_the_record_it_does_not_lead_and_says_so(bool isReportedAsTransient)
    {
        Lease = TimeSpan.FromSeconds(1);
        Exception refusal = isReportedAsTransient ? new IOException("forbidden") : new UnauthorizedAccessException("forbidden");
        Failure = (_, key) => key.Contains(ReserveRecord.Key, StringComparison.Ordinal) ? refusal : null;
        IHost a = await StartAsync("a");
        ILeaderStatus status = a.Get<ILeaderStatus>();

        (await Log.WaitForAsync(nameof(LeaderLogMessages.CannotBeReserve))).ShouldContain("forbidden");
        await a.BecomesAsync(HealthStatus.Degraded, "nobody has led");
        status.IsLeader.ShouldBeFalse();

        Failure = (_, _) => null;
        await LeadsAsync(a);
    }

    [Fact]
    public async Task It_reports_an_outage_at_its_start_and_leads_after_it()
    {
        Failure = (_, _) => new IOException("unreachable");
        IHost a = await StartAsync("a");
        await a.BecomesAsync(HealthStatus.Degraded, "unreachable");

        Failure = (_, _) => null;

        await a.BecomesAsync(HealthStatus.Healthy, "leads with token");
    }

    [Fact]
    public async Task An_observer_runs_none_of_its_work_and_reports_that_nobody_does()
    {
        Lease = TimeSpan.FromSeconds(1);
        IHost observer = await StartAsync("observer", election => Work(election.ObserveOnly()));
        await observer.BecomesAsync(HealthStatus.Degraded, "nobody has led");

        await StartAsync("a", Work);

        await Eventually.IsTrueAsync("it knows the leader", () => observer.Get<ILeaderStatus>().Leader?.CandidateId == "a");
    }

    [Fact]
    public async Task A_member_of_a_group_cannot_only_observe()
    {
        using IHost host = TestHost.Build(election => election.ObserveOnly().JoinGroup());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("ObserveOnly is for a leader");
    }
}
