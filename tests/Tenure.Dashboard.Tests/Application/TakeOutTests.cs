using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>A replica that is taken out, in code or by its configuration.</summary>
public sealed class TakeOutTests
{
    private const string Key = "Tenure:TakenOut";

    private readonly InMemoryElections _store = new();
    private readonly ConcurrentQueue<string> _runs = [];

    [Fact]
    public async Task Only_a_new_value_of_the_key_changes_the_state()
    {
        await using Replica slot = await StartAsync("green", AddRelay, takenOut: "true");
        TenureReplica replica = ControlOf(slot);
        await DescribesAsync(slot, "Healthy 'relay': is taken out");

        foreach (string? value in (string?[])[null, "", "maybe", "true"]) Reload(value).ShouldBeTrue(value);
        _runs.ShouldBeEmpty();
        Reload("false").ShouldBeFalse();
        await Eventually.IsTrueAsync("it leads", () => _runs.Count == 1);
        await replica.TakeOutAsync().WaitAsync(Eventually.Deadline);
        Reload("false").ShouldBeTrue();
        Reload("False").ShouldBeTrue();

        bool Reload(string? value)
        {
            slot.App.Configuration[Key] = value;
            ((IConfigurationRoot)slot.App.Configuration).Reload();
            return replica.IsTakenOut;
        }
    }

    [Fact]
    public async Task A_host_does_not_start_with_a_value_that_it_cannot_read() =>
        (await Should.ThrowAsync<OptionsValidationException>(() => StartAsync("green", AddRelay, takenOut: "yes")))
            .Message.ShouldContain($"{Key} must be true or false");

    [Fact]
    public async Task Neither_a_reserve_nor_a_preferred_candidate_leads_while_it_is_out()
    {
        await using Replica preferred = await StartAsync("preferred", builder => Add(builder, Preference.Preferred));
        await Eventually.IsTrueAsync("both lead", () => Leads(preferred, "relay") && Leads(preferred, "status"));
        await using Replica standby = await StartAsync("standby", builder => Add(builder, Preference.Standby));

        await ControlOf(preferred).TakeOutAsync().WaitAsync(Eventually.Deadline);
        await Eventually.IsTrueAsync("the standby leads", () => Leads(standby, "relay") && Leads(standby, "status"));
        await ControlOf(standby).TakeOutAsync().WaitAsync(Eventually.Deadline);
        await DescribesAsync(preferred, "Degraded 'relay': is taken out; nobody", "Degraded 'status': is taken out; nobody");

        ControlOf(standby).PutBack();
        await Eventually.IsTrueAsync("the standby leads again", () => Leads(standby, "relay") && Leads(standby, "status"));
        ControlOf(preferred).PutBack();
        await Eventually.IsTrueAsync("it has handed over", () => Leads(preferred, "relay"));

        void Add(WebApplicationBuilder builder, Preference preference)
        {
            AddRelay(builder);
            builder.Services.Configure<LeaderElectionOptions>("relay", options => options.Preference = preference);
            builder.Services.AddLeaderElection("status");
        }
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Work_that_ignores_its_cancellation_loses_the_lease()
    {
        TaskCompletionSource released = new();
        await using Replica hung = await StartAsync("hung", builder => builder.Services
            .AddLeaderElection("relay", options => options.DrainTimeout = TimeSpan.FromSeconds(1)).RunWhileLeader((_, _) =>
            {
                _runs.Enqueue("hung");
                return released.Task;
            }));
        await Eventually.IsTrueAsync("it works", () => !_runs.IsEmpty);
        await using Replica other = await StartAsync("other", AddRelay);

        Task ended = ControlOf(hung).TakeOutAsync();

        await Eventually.IsTrueAsync("the other leads", () => Leads(other, "relay"));
        ended.IsCompleted.ShouldBeFalse();
        released.SetResult();
        await ended.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task A_tick_can_take_its_own_replica_out_and_finishes()
    {
        await using Replica slot = await StartAsync("blue", builder => builder.Services.AddShop()
            .AddJob<TenureReplica>("leave", "@yearly", (replica, token) => replica.TakeOutAsync(token)));
        ScheduledJob job = slot.Jobs.GetJob("leave");
        await Eventually.IsTrueAsync("it is stored", async token => await job.GetStatusAsync(token) is not null);

        await job.RunNowAsync();

        await Eventually.IsTrueAsync("it has succeeded", async token =>
            (await job.GetStatusAsync(token))!.Runs is [{ Result: RunResult.Succeeded }]);
        ControlOf(slot).IsTakenOut.ShouldBeTrue();
    }

    [Fact]
    public async Task An_idle_slot_stores_no_schedule_and_reads_its_tenants_anew_when_it_is_put_back()
    {
        string[] tenants = ["gone"];
        await using Replica green = await StartAsync("green", builder => Add(builder, "0 0 2 1 *"));
        await HasScheduleAsync("0 0 2 1 *");
        await green.Jobs.RefreshAsync();
        await ControlOf(green).TakeOutAsync().WaitAsync(Eventually.Deadline);
        tenants = ["new"];
        await using Replica blue = await StartAsync("blue", builder => Add(builder, "0 0 3 1 *"));
        await HasScheduleAsync("0 0 3 1 *");

        await green.Jobs.RefreshAsync().WaitAsync(Eventually.Deadline);
        await green.Jobs.GetJob("report").RunNowAsync();
        await Eventually.IsTrueAsync("the live slot runs it", () => _runs.Contains("0 0 3 1 *"));
        await HasScheduleAsync("0 0 3 1 *");

        await ControlOf(blue).TakeOutAsync().WaitAsync(Eventually.Deadline);
        ControlOf(green).PutBack();
        await HasScheduleAsync("0 0 2 1 *");
        await green.Jobs.GetJob("bill", "gone").RunNowAsync();
        await green.Jobs.GetJob("bill", "new").RunNowAsync();
        await Eventually.IsTrueAsync("the new tenant runs", () => _runs.Contains("new"));
        _runs.ShouldBe(["0 0 3 1 *", "new"]);

        void Add(WebApplicationBuilder builder, string schedule) => builder.Services.AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(tenants))
            .AddJob<IServiceProvider>("report", schedule, (_, _) => RunAsync(schedule))
            .AddTenantJob<IServiceProvider>("bill", "@yearly", (_, tenant, _) => RunAsync(tenant));

        Task HasScheduleAsync(string schedule) => Eventually.IsTrueAsync(
            $"the record has {schedule}", async token => (await green.Jobs.GetJob("report").GetStatusAsync(token))?.Expression == schedule);
    }

    [Fact]
    public async Task When_all_replicas_are_out_the_checks_of_jobs_and_groups_are_degraded()
    {
        ShiftedClock clock = new();
        await using Replica slot = await StartAsync("blue", builder => builder.Services.AddSingleton<TimeProvider>(clock).AddShop()
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme"]))
            .AddTenantJob<IServiceProvider>("bill", "* * * * * *", (_, tenant, _) => RunAsync(tenant))
            .RunForEachTenant<IServiceProvider>("imports", (_, _, token) => Task.Delay(Timeout.Infinite, token)));
        await DescribesAsync(slot, "Healthy 'imports': is one of 1 members");
        await Eventually.IsTrueAsync("the job runs", () => !_runs.IsEmpty);

        await ControlOf(slot).TakeOutAsync().WaitAsync(Eventually.Deadline);
        clock.Minutes = 3;

        await DescribesAsync(
            slot, "Degraded 'imports': is taken out; no member is left", "Degraded 'shop': is taken out; 'bill:acme': the job is overdue");
        ControlOf(slot).PutBack();
        await DescribesAsync(slot, "Healthy 'imports': is one of 1 members", "Healthy 'shop': 1 jobs");
    }

    [Fact]
    public async Task A_replica_that_starts_taken_out_reports_jobs_that_nobody_has_stored()
    {
        ShiftedClock clock = new();
        await using Replica slot = await StartAsync(
            "blue",
            builder => builder.Services.AddSingleton<TimeProvider>(clock).AddShop()
                .AddJob<IServiceProvider>("report", "* * * * * *", (_, _) => RunAsync("report")),
            takenOut: "true");
        await DescribesAsync(slot, "Healthy 'shop': is taken out");

        clock.Minutes = 3;

        await DescribesAsync(slot, "Degraded 'shop': is taken out; 'report': the job is overdue");
    }

    private static TenureReplica ControlOf(Replica replica) => replica.App.Services.GetRequiredService<TenureReplica>();

    private static bool Leads(Replica replica, string election) =>
        replica.App.Services.GetRequiredKeyedService<ILeaderStatus>(election).IsLeader;

    private static async Task DescribesAsync(Replica replica, params string[] starts)
    {
        string[] found = [];
        try
        {
            await Eventually.IsTrueAsync(string.Join(" and ", starts), async token =>
            {
                HealthReport health = await replica.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(token);
                found = [.. health.Entries.Values.Select(entry => $"{entry.Status} {entry.Description}")];
                return starts.All(start => found.Any(text => text.StartsWith(start, StringComparison.Ordinal)));
            });
        }
        catch (TimeoutException exception)
        {
            throw new TimeoutException($"{exception.Message} The checks say: {string.Join(" | ", found)}", exception);
        }
    }

    private Task RunAsync(string name)
    {
        _runs.Enqueue(name);
        return Task.CompletedTask;
    }

    private void AddRelay(WebApplicationBuilder builder) => builder.Services.AddLeaderElection("relay")
        .RunWhileLeader((_, lost) => Task.WhenAll(RunAsync("relay"), Task.Delay(Timeout.Infinite, lost)));

    private Task<Replica> StartAsync(string name, Action<WebApplicationBuilder> add, string? takenOut = null) => Replica.StartAsync(
        builder =>
        {
            builder.Configuration.AddInMemoryCollection([new(Key, takenOut)]);
            builder.Services.UseInMemoryElections(_store).AddHealthChecks();
            builder.Services.ConfigureAll<LeaderElectionOptions>(options => options.LeaseDuration = TimeSpan.FromSeconds(3));
            add(builder);
        },
        map: _ => { },
        name);
}
