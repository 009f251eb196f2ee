using System.Collections.Concurrent;
using System.Text;
using Tenure.InMemory;

namespace Tenure.Sql.Tests;

/// <summary>A job whose record is restored with its database repeats its lost tick, while a comparison has just found that lost.</summary>
public sealed class RepeatedTickTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private const string Job = "report";

    private readonly ConcurrentDictionary<string, IVersionedObject> _records = [];
    private readonly TaskCompletionSource _listing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _repeated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _holdsListing;

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Neither_the_watch_nor_an_older_plan_lists_the_tick_afterwards()
    {
        await using RepairedShop shop = await RepairedShop.CreateAsync(database);
        shop.Records = name => _records.GetOrAdd(name, _ => new HeldRecord(new InMemoryRecord(name), this));
        using LeaderElection reader = RecordElection.Create(Job, shop.Records);
        IVersionedObject record = reader.OpenRecord("schedule");
        shop.Day = -2;
        await shop.RestartAsync(Job);
        await RestartOnAsync(day: -1);
        Func<Task> restore = await RepairedShop.BackUpAsync(shop.App, "effect", "tenure_fence_position");
        VersionedContent backup = (await record.ReadAsync(default))!;
        await RestartOnAsync(day: 0);
        await shop.StopAsync();
        await restore();

        _holdsListing = true;
        await shop.RestartAsync(Job);
        await _listing.Task.WaitAsync(Eventually.Deadline);
        RepairPlan plan = await shop.Repair.PlanAsync(RepairChoices.RunLostTicks);
        await Eventually.IsTrueAsync("the record is restored", async token =>
            await record.TryWriteAsync(backup.Content, (await record.ReadAsync(token))!.Version, token) is not null);
        await shop.UntilAsync(Job, HasSucceeded);
        _repeated.SetResult();

        // The watch logs when its write has ended.
        await Eventually.IsTrueAsync("the round is over", () => shop.Log.Texts.Any(line => line.Contains("reports effects_lost")));
        (await shop.Job(Job).GetStatusAsync())!.LostTicks.ShouldBeEmpty();
        (await plan.ApplyAsync()).ShouldBe(1);
        JobStatus status = (await shop.Job(Job).GetStatusAsync())!;
        (status.LostTicks.Count, status.PendingReruns.Count, status.Runs.Count).ShouldBe((0, 0, 2));
        (await shop.EffectsAsync(Job)).ShouldBe([-1, 0]);

        async Task RestartOnAsync(int day)
        {
            await shop.StopAsync();
            shop.Day = day;
            await shop.RestartAsync(Job);
            await shop.UntilAsync(Job, HasSucceeded);
        }

        bool HasSucceeded(JobStatus job) =>
            job.Runs is [{ Result: RunResult.Succeeded } last, ..] && last.Tick.Time == shop.TickOf(shop.Day);
    }

    /// <summary>Holds back the first write that lists a lost tick.</summary>
    private sealed class HeldRecord(IVersionedObject inner, RepeatedTickTests test) : IVersionedObject
    {
        public string Name => inner.Name;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => inner.ReadAsync(cancellationToken);

        public async Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
        {
            bool listsLoss = Encoding.UTF8.GetString(content.Span).Contains("\"lost\"");
            if (test._holdsListing && listsLoss && test._listing.TrySetResult()) await test._repeated.Task.WaitAsync(cancellationToken);
            return await inner.TryWriteAsync(content, expected, cancellationToken);
        }

        public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) =>
            inner.WaitForChangeAsync(version, cancellationToken);
    }
}
