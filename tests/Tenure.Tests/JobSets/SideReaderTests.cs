using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Tests.Schedules;

namespace Tenure.Tests.JobSets;

/// <summary>A leader whose schedule is new, and the reads beside it. Together they store that schedule only once.</summary>
public sealed class SideReaderTests : IDisposable
{
    private readonly RecordStore _store = new();
    private readonly CancellationTokenSource _over = new();
    private readonly ScheduleDocument _record;
    private readonly RecordSync _leader;
    private readonly SideReader _beside;

    public SideReaderTests()
    {
        ScheduleOptions options = new() { Expression = "@hourly" };
        JobDefinition definition = new("job", options, options.ToPlan(), (_, _, _) => Task.CompletedTask);
        JobDispatcher dispatcher = new(_store.Open("shop"), site: null!, new JobSetOptions(), TimeProvider.System);
        TrackedJob job = new(definition, new Moment(TimeProvider.System));
        _record = new ScheduleDocument(_store.Open("job"));
        _leader = new RecordSync(dispatcher, job);
        _beside = new SideReader(dispatcher, job);
    }

    public void Dispose()
    {
        _over.Dispose();
        _leader.Dispose();
        _store.Dispose();
    }

    [Fact]
    public async Task A_leader_does_not_bring_back_a_schedule_that_a_read_beside_it_has_stored()
    {
        Task reads = await BeginAsync();
        _beside.Wake();
        await Eventually.IsTrueAsync("the read has stored it", () => _beside.Refresh(_leader.Known).State!.Expression == "@hourly");

        _leader.Observe(await StoreAsync("@weekly"));

        _leader.NeedsLease.ShouldBeFalse();
        await _over.CancelAsync();
        await reads;
    }

    [Fact]
    public async Task A_read_beside_a_leader_does_not_bring_back_a_schedule_that_the_leader_has_stored()
    {
        Task reads = await BeginAsync();
        TaskCompletionSource sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource arrives = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _store.BeforeWrite = _ => sent.TrySetResult() ? arrives.Task : Task.CompletedTask;
        _beside.Wake();
        await sent.Task.WaitAsync(Eventually.Deadline);

        _leader.Observe(await StoreAsync("@hourly"));
        await StoreAsync("@weekly");
        await _over.CancelAsync();
        arrives.SetResult();
        await reads.WaitAsync(Eventually.Deadline);

        (await _record.ReadAsync(default)).State!.Expression.ShouldBe("@weekly");
    }

    /// <summary>The leader finds a record without a set, which it may change only under the lease. Then the record gets a set.</summary>
    /// <returns>The task of the reads beside the leader.</returns>
    private async Task<Task> BeginAsync()
    {
        await StoreAsync("@daily", set: null);
        await _leader.OpenAsync(default);
        _leader.NeedsLease.ShouldBeTrue();
        await StoreAsync("@daily");
        return _beside.RunAsync(_leader, _over.Token, stopping: default);
    }

    private async Task<ScheduleState> StoreAsync(string expression, string? set = "shop")
    {
        SchedulePlan plan = new ScheduleOptions { Expression = expression }.ToPlan() with { Set = set };
        ScheduleState state = JobScheduler.Initial(plan, remembered: null, Timetable.Now(TimeProvider.System));
        await _record.UpdateAsync(_ => state, default);
        return state;
    }
}
