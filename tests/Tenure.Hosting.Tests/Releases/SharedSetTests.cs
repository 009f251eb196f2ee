using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Hosting.Tests;

/// <summary>A replica of the previous release shares a job set with one of this version, on a real PostgreSQL.</summary>
[Trait("Category", "All")]
public sealed class SharedSetTests
{
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2026-03-10T12:00:00Z"));
    private readonly ConcurrentQueue<string> _bills = [];
    private readonly TaskCompletionSource _finish = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [SkippableFact]
    public async Task The_release_reads_and_follows_what_this_version_stores_during_its_run()
    {
        Type released = Released.Previous.Load(typeof(BillingReplica));
        await using PostgresServer server = await PostgresServer.StartAsync();
        ConcurrentDictionary<string, string> schedules = new() { ["acme"] = "0 0 15 * *", ["globex"] = "0 0 11 * *" };
        using IHost old = (IHost)Call(nameof(BillingReplica.Build), server.ConnectionString, _clock, schedules.ToDictionary(), Bill());
        await old.StartAsync();
        await OldListsAsync("bill:acme 0 0 15 * *", "bill:globex 0 0 11 * *");
        _clock.Advance(TimeSpan.FromDays(1));
        await Eventually.IsTrueAsync("the release runs a tick", () => !_bills.IsEmpty);

        schedules["acme"] = "0 0 5 * *";
        schedules["globex"] = "0 0 12 * *";
        using IHost current = BillingReplica.Build(server.ConnectionString, _clock, schedules, Bill());
        await current.StartAsync();
        await OldListsAsync("bill:acme 0 0 5 * *, ScheduleChanged 03-05", "bill:globex 0 0 12 * *");
        ScheduledJob acme = current.Services.GetRequiredService<JobSet>().GetJob("bill", "acme");
        await acme.PauseAsync();
        await OldListsAsync("bill:acme 0 0 5 * *, ScheduleChanged 03-05", "bill:globex 0 0 12 * *");
        await acme.ResumeAsync();
        await acme.RunAgainAsync(DateTimeOffset.Parse("2026-03-05T00:00:00Z"));
        _finish.SetResult();
        await old.StopAsync();
        await current.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), _clock.Advance);
        await current.StopAsync();

        _bills.Order(StringComparer.Ordinal).ShouldBe(["acme 03-05", "globex 03-11", "globex 03-12"]);

        object Call(string method, params object[] arguments) => released.GetMethod(method)!.Invoke(obj: null, arguments)!;

        Task OldListsAsync(params string[] jobs) => Eventually.IsTrueAsync(
            $"the release lists {string.Join(" and ", jobs)}",
            async _ => (await (Task<string[]>)Call(nameof(BillingReplica.ListAsync), old)).SequenceEqual(jobs));
    }

    [SkippableFact]
    public async Task The_release_honours_the_pause_of_a_whole_job_and_its_end()
    {
        MethodInfo build = Released.Previous.Load(typeof(BillingReplica)).GetMethod(nameof(BillingReplica.Build))!;
        await using PostgresServer server = await PostgresServer.StartAsync();
        Dictionary<string, string> schedules = new() { ["acme"] = "@daily", ["globex"] = "@daily" };
        using IHost old = (IHost)build.Invoke(obj: null, [server.ConnectionString, _clock, schedules, Bill()])!;
        await old.StartAsync();
        using IHost current = BillingReplica.Build(server.ConnectionString, _clock, schedules, Bill());
        await current.StartAsync();
        JobSet jobs = current.Services.GetRequiredService<JobSet>();
        await Eventually.IsTrueAsync("both are stored", async token => (await jobs.ListJobsAsync(token)).Count == 2);
        _finish.SetResult();

        await jobs.GetJob("bill").PauseAsync();

        await Eventually.IsTrueAsync("the pause is in each tenant's record", _ => IsPausedAsync(true));
        await current.Services.AdvanceJobsAsync(TimeSpan.FromDays(2), _clock.Advance);
        await jobs.GetJob("bill").ResumeAsync();
        await Eventually.IsTrueAsync("its end is in each tenant's record", _ => IsPausedAsync(false));
        await current.StopAsync();
        _clock.Advance(TimeSpan.FromDays(1));
        await Eventually.IsTrueAsync("the release runs the next ticks", () => _bills.Count >= 2);
        await old.StopAsync();
        _bills.Order(StringComparer.Ordinal).ShouldBe(["acme 03-13", "globex 03-13"]);

        // A status would apply the whole job's pause by itself.
        async Task<bool> IsPausedAsync(bool expected)
        {
            foreach (string tenant in schedules.Keys)
            {
                using LeaderElection job =
                    PostgresElection.Create($"bill:{tenant}", new PostgresOptions { ConnectionString = server.ConnectionString });
                string stored = Encoding.UTF8.GetString((await job.OpenRecord("schedule").ReadAsync(default))!.Content.Span);
                if (stored.Contains("\"isPaused\":true", StringComparison.Ordinal) != expected) return false;
            }

            return true;
        }
    }

    private Func<string, DateTimeOffset, Task> Bill() => (tenant, tick) =>
    {
        _bills.Enqueue($"{tenant} {tick:MM-dd}");
        return _finish.Task;
    };
}
