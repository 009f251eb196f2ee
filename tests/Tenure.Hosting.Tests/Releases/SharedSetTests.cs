using System.Collections.Concurrent;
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
            async _ => (await (Task<string[]>)Call("ListAsync", old)).SequenceEqual(jobs));
    }

    private Func<string, DateTimeOffset, Task> Bill() => (tenant, tick) =>
    {
        _bills.Enqueue($"{tenant} {tick:MM-dd}");
        return _finish.Task;
    };
}
