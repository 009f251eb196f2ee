using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Dashboard.Tests.Application;
using Tenure.Protocols.Schedules;

namespace Tenure.Dashboard.Tests;

/// <summary>The health check, both dashboards and the command say the same about the same records.</summary>
[Trait("Category", "All")]
public sealed class VerdictTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const string LeapDay = "0 0 29 2 *";
    private const string Leader = "worker-1";
    private const string Rival = "worker-9";

    [Fact]
    public async Task All_views_agree()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        (string Name, ScheduleState State, string Verdict)[] jobs = Jobs(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

        // A leader that runs no ticks keeps the replica from changing the records.
        using Disposables leaders = new();
        foreach ((string name, ScheduleState state, _) in jobs)
        {
            LeaderElection election = Candidates.Create(cluster, name, Leader, Eventually.ProcessDeadline);
            leaders.Add(election);
            _ = await election.CampaignAsync();
            byte[] content = ScheduleFormat.Write(state with { Set = ApplicationOf(name) });
            await election.OpenRecord(ScheduleFormat.Key).TryWriteAsync(content, expected: null, default);
        }

        await using Replica replica = await Replica.StartAsync(builder =>
        {
            foreach ((string name, _, _) in jobs)
            {
                builder.Services.AddTenure(ApplicationOf(name))
                    .WithoutDatabase(election => election.UseEtcd(cluster.Endpoints.Split(',')))
                    .AddJob<IServiceProvider>(name, LeapDay, Replica.Succeed, job => job.Attempts = 1);
            }
        });
        HealthCheckService checks = replica.App.Services.GetRequiredService<HealthCheckService>();
        await Eventually.IsTrueAsync("the records are read", async token =>
            (await checks.CheckHealthAsync(token)).Entries.Values.All(entry => entry.Data.GetValueOrDefault("unread") is 0));
        HealthReport health = await checks.CheckHealthAsync();
        JsonElement page = await replica.GetWithoutOutageAsync("state");
        using HttpClient http = new() { BaseAddress = new Uri(cluster.Members[0].ClientUrl) };
        JsonElement server = JsonElement.Parse(await http.GetStringAsync(new Uri("/dashboard/state", UriKind.Relative)));
        CommandOutput list = await TenureCommand.RunAsync("schedule", "--endpoints", cluster.Endpoints, "--json");
        list.ShouldSucceed();

        string[] expected = [.. jobs.Select(job => Line(job.Name, job.Verdict))];
        foreach ((string name, _, string verdict) in jobs)
            ProblemsOf(HealthOf(name)).ShouldBe(verdict is "running" or "unknown" ? "" : verdict, $"the health of '{name}'");
        string[] mostSerious = [.. expected.Select(line => line.Split(',')[0])];
        RowsOf(page).Select(OfPage).ShouldBe(mostSerious, ignoreOrder: true, "the application's page");
        RowsOf(server).Select(OfPage).ShouldBe(mostSerious, ignoreOrder: true, "the server's page");
        JsonElement.Parse(list.Text).GetProperty("jobs").EnumerateArray().Select(OfCommand)
            .ShouldBe(expected, ignoreOrder: true, "the command");

        // An application counts from its memory, which has no leaders. So only its rows can tell an abandoned run.
        server.GetProperty("jobs").GetProperty("running").GetInt32().ShouldBe(1);
        JsonElement[] pages = [page, server];

        // Each view names the cause. Those of a single job also mention a conflict that is no problem yet.
        foreach ((string job, string words) in new[] { ("deploying", Rival), ("retrying", "RetryUntilNextTick"), ("skipping", "in time") })
        {
            if (job != "deploying") HealthOf(job).Description!.ShouldContain(words);
            foreach (JsonElement row in pages.Select(state => RowsOf(state).Single(row => $"{row.GetProperty("name")}" == job)))
                $"{row.GetProperty("note")}".ShouldContain(words);
            (await TenureCommand.RunAsync("schedule", job, "--endpoints", cluster.Endpoints)).Text.ShouldContain(words);
        }

        HealthReportEntry HealthOf(string job) => health.Entries[$"jobs-{ApplicationOf(job)}"];
    }

    /// <summary>Each job has an application of its own, and so a health check.</summary>
    private static string ApplicationOf(string job) => $"of-{job}";

    private static (string Name, ScheduleState State, string Verdict)[] Jobs(long now)
    {
        long tick = now - (9 * Hour);
        RunState run = new(tick, Attempt: 1, IsManual: false, Leader, tick, tick + 1, RunStatus.Succeeded, Error: null);
        RunState running = run with { Ended = null, Status = RunStatus.Running };
        RunState failed = run with { Status = RunStatus.Failed };
        RivalState rival = new("@daily", "UTC", Set: null, Rival, now, IsAcknowledged: true);
        ScheduleState sound = new(
            LeapDay, "UTC", Token: 1, Cursor: tick, Next: now + Hour, Skipped: 0, RetryAt: null, IsPaused: false, ResumedAt: null,
            IsRequested: false, [run]);
        return
        [
            ("sound", sound, ""),
            ("late", sound with { Next = now - Hour }, "overdue"),
            ("retrying", sound with { Runs = [failed], Next = now - Hour, RetryAt = now + Hour }, "overdue,failing"),
            ("skipping", sound with { Cursor = now, SkippedRanges = [new(SkipReason.Missed, tick + Hour, now, Count: 9)] }, "overdue"),
            ("paused", sound with { Next = now - Hour, IsPaused = true }, ""),
            ("failed", sound with { Runs = [failed] }, "failing"),
            ("ahead", sound with { Cursor = now + Hour, Next = now + (2 * Hour) }, "infuture"),
            ("busy", sound with { Runs = [running] }, "running"),
            ("dead", sound with { Runs = [running with { Runner = "worker-2" }] }, "unknown"),
            ("deploying", sound with { Rival = rival }, ""),
            ("contested", sound with { Rival = rival with { Since = now - Hour } }, "conflict"),
        ];
    }

    private static JsonElement.ArrayEnumerator RowsOf(JsonElement state) => state.GetProperty("jobs").GetProperty("rows").EnumerateArray();

    private static string ProblemsOf(HealthReportEntry entry) => $"{entry.Data.GetValueOrDefault("problems")}"
        .Replace("job_", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal);

    private static string OfPage(JsonElement row) => Line(
        row.GetProperty("name"),
        $"{row.GetProperty("problem")}",
        RunOf(row.GetProperty("last").GetProperty("result"), row.GetProperty("isRunAbandoned").GetBoolean()));

    private static string OfCommand(JsonElement job) => Line(
        job.GetProperty("job"),
        string.Join(',', job.GetProperty("problems").EnumerateArray()).Replace("clock", "infuture", StringComparison.Ordinal),
        RunOf(job.GetProperty("lastRun").GetProperty("result"), job.GetProperty("lastRun").TryGetProperty("abandoned", out _)));

    private static string RunOf(object result, bool isAbandoned)
    {
        if (isAbandoned) return "unknown";
        return $"{result}" is "running" or "Running" ? "running" : "";
    }

    private static string Line(object job, string problems, string run = "") => $"{job}: {problems}{run}".ToLowerInvariant();

    private sealed class Disposables : List<IDisposable>, IDisposable
    {
        public void Dispose() => ForEach(item => item.Dispose());
    }
}
