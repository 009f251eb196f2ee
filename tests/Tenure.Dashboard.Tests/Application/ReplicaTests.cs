using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Each replica's page lists all replicas.</summary>
public sealed class ReplicaTests
{
    private const string Key = "tenure-replicas";
    private const string Secret = "Password=hunter2";

    private readonly CountingStore _store = new();

    [Fact]
    public async Task A_worker_without_a_page_reports_until_it_stops_and_quotes_exceptions_only_on_request()
    {
        await using Replica web = await Replica.StartAsync(builder => Join(builder, "outbox"));
        await using Replica bank = await Replica.StartAsync(builder => Join(builder, "payroll"), name: "bank-1");
        await using Replica worker = await Replica.StartAsync(AddWork, map: _ => { }, name: "worker-1");

        JsonElement state = await ListsAsync(web, "web-1 Running, worker-1 Running", "service_unreachable", "\"key\":\"memory\"");
        state.GetProperty("replicas").GetProperty("rows")[1].GetProperty("report").GetProperty("tenureVersion").GetString()
            .ShouldStartWith("0.1.");
        await Eventually.IsTrueAsync("the start of the leadership shows", async _ =>
            (await web.GetAsync("state")).GetProperty("elections").GetProperty("rows")[0].GetProperty("since").GetString() is not null);
        using LeaderElection reader = RecordElection.Create("outbox", _store.Open);
        Encoding.UTF8.GetString((await reader.OpenRecord(Key).ReadAsync(default))!.Content.Span).ShouldNotContain(Secret);

        await using Replica second = await Replica.StartAsync(
            builder => Join(builder, "outbox"),
            app => app.MapTenure("/tenure", page => page.KeepErrorMessages = true).RequireAuthorization("staff"),
            name: "web-2");
        await ListsAsync(second, "web-1 Running, web-2 Running, worker-1 Running", Secret);
        await ListsAsync(bank, "bank-1 Running");
        await worker.App.StopAsync();
        await ListsAsync(web, "web-1 Running, web-2 Running");

        void AddWork(WebApplicationBuilder builder)
        {
            builder.Services.AddLeaderElection("audit")
                .UseRecords((_, name) => new FailingRecord(_store.Open(name), () => new IOException(Secret)))
                .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
            Join(builder, "outbox").RunWhileLeader((leadership, lost) =>
            {
                MemoryFence fence = new("outbox");
                fence.Raise(FencingToken.Create("outbox", leadership.Token.Number + 1, "other"));
                Should.Throw<FenceRefusedException>(() => fence.Raise(leadership.Token));
                return Task.Delay(Timeout.Infinite, lost);
            });
        }
    }

    [Fact]
    public async Task A_replica_that_is_cut_off_is_awaited_then_silent_then_dropped_and_returns()
    {
        ShiftedClock clock = new();
        bool isCutOff = false;
        await using Replica web = await Replica.StartAsync(builder => Join(builder, "outbox").Services.AddSingleton<TimeProvider>(clock));
        await using Replica other = await Replica.StartAsync(
            // A leader would stay listed.
            builder => Join(builder, "outbox", () => Volatile.Read(ref isCutOff) ? new IOException("no route") : null).ObserveOnly(),
            name: "web-2");
        await ListsAsync(web, "web-1 Running, web-2 Running");

        Volatile.Write(ref isCutOff, true);
        clock.Minutes = 1;
        await Eventually.IsTrueAsync("it no longer counts as running", async _ =>
            RowsOf(await web.GetAsync("state")) is "web-1 Running, web-2 Awaited" or "web-1 Running, web-2 Silent");
        using LeaderElection reader = RecordElection.Create("outbox", _store.Open);
        await Eventually.IsTrueAsync("a report is requested", async token =>
        {
            await web.GetAsync("state");
            JsonElement stored = JsonElement.Parse((await reader.OpenRecord(Key).ReadAsync(token))!.Content.Span);
            return stored.GetProperty("replicas").EnumerateArray().Any(entry =>
                $"{entry.GetProperty("report").GetProperty("names")[0]}" == "web-2" && $"{entry.GetProperty("requestedAt")}" != "");
        });
        clock.Minutes = 2;
        await ListsAsync(web, "web-1 Running, web-2 Silent");
        clock.Minutes = 13;
        await ListsAsync(web, "web-1 Running");

        // Its own clock is now 13 minutes behind the page's.
        Volatile.Write(ref isCutOff, false);
        await ListsAsync(web, "web-1 Running, web-2 Running");
    }

    [Fact]
    public async Task A_replica_that_has_replaced_a_crashed_one_says_so()
    {
        bool isDead = false;
        await using Replica first = await Replica.StartAsync(
            builder => Join(builder, "outbox", () => Volatile.Read(ref isDead) ? new IOException("a stand-in for a crash") : null));
        using LeaderElection reader = RecordElection.Create("outbox", _store.Open);
        await Eventually.IsTrueAsync("it has reported", async token => await reader.OpenRecord(Key).ReadAsync(token) is not null);
        Volatile.Write(ref isDead, true);

        await using Replica second = await Replica.StartAsync(builder => Join(builder, "outbox"));

        await ListsAsync(second, "web-1 Running", "\"crashes\":1");
    }

    [Fact]
    public async Task Without_the_permission_the_page_says_so_and_lists_a_leader_as_unreported()
    {
        using LeaderElection old = RecordElection.Create(
            "outbox", _store.Open, options: new() { CandidateId = "old-1", LeaseDuration = Eventually.Deadline });
        await using Leadership leadership = await old.CampaignAsync();
        await using Replica web = await Replica.StartAsync(builder => Join(builder, "outbox", () => new NotSupportedException("forbidden"))
            .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost)).Services.AddHealthChecks().AddLeaderElection("outbox"));

        JsonElement state = await ListsAsync(web, "old-1 Unreported, web-1 Running", "may be missing", "forbidden");

        state.GetProperty("problems").GetArrayLength().ShouldBe(0);
        (await web.App.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task Without_a_viewer_a_replica_of_many_elections_writes_nothing_and_reads_one_record()
    {
        // Only the requests for the lists are counted. An observer's state does not change, which would cause a write.
        CountingStore leases = new();
        await using Replica web = await Replica.StartAsync(builder =>
        {
            for (int number = 0; number < 30; number++)
            {
                builder.Services.AddLeaderElection($"election-{number}").ObserveOnly()
                    .UseRecords((_, name) => (name.EndsWith(Key, StringComparison.Ordinal) ? _store : leases).Open(name));
            }
        });
        await Eventually.IsTrueAsync("the lists exist", () => _store.Writes >= 8);
        int reads = _store.Reads;
        long began = Environment.TickCount64;

        await Eventually.IsTrueAsync("it has polled twice", () => _store.Reads >= reads + 2);

        _store.Writes.ShouldBe(8);
        (_store.Reads - reads).ShouldBeLessThanOrEqualTo(1 + (int)((Environment.TickCount64 - began) / 1000));
    }

    private static string RowsOf(JsonElement state) => string.Join(", ", state.GetProperty("replicas").GetProperty("rows")
        .EnumerateArray().Select(row => $"{row.GetProperty("name")} {row.GetProperty("state")}"));

    private static async Task<JsonElement> ListsAsync(Replica replica, string rows, params string[] texts)
    {
        JsonElement state = default;
        await Eventually.IsTrueAsync($"the page lists {rows} with [{string.Join(", ", texts)}]", async _ =>
        {
            state = await replica.GetAsync("state");
            return RowsOf(state) == rows && texts.All(state.GetProperty("replicas").GetRawText().Contains);
        });
        return state;
    }

    private LeaderElectionBuilder Join(WebApplicationBuilder builder, string election, Func<Exception?>? failure = null) => builder.Services
        .AddLeaderElection(election)
        .UseRecords((_, name) => new FailingRecord(_store.Open(name), name.EndsWith(Key, StringComparison.Ordinal) ? failure : null));
}
