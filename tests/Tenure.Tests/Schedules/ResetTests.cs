using static Tenure.Tests.Schedules.MonitoredJob;

namespace Tenure.Tests.Schedules;

/// <summary>An operator follows the advice to reset a job, after a clock that was ahead.</summary>
public sealed class ResetTests : IAsyncLifetime
{
    private readonly MonitoredJob _job = new("bill");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _job.DisposeAsync().AsTask();

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task A_tick_that_ran_early_runs_again_only_with_consent(bool allowsRepeats, int runs)
    {
        await _job.StartAsync();
        await _job.RunAsync(FirstTick, RunResult.Succeeded);
        _job.Clock.MoveWallClock(TimeSpan.FromHours(-1));

        await (allowsRepeats ? _job.Job.AllowRepeats() : _job.Job).ResetAsync();
        _job.Clock.MoveWallClock(TimeSpan.FromHours(1));

        await Eventually.IsTrueAsync("the tick has passed again", async token =>
        {
            _job.Clock.Advance(TimeSpan.FromMilliseconds(10));
            return (await _job.Job.GetStatusAsync(token))!.State.Cursor >= FirstTick.ToUnixTimeMilliseconds();
        });
        (await _job.Job.GetStatusAsync())!.Runs.Count.ShouldBe(runs);
    }

    [Fact]
    public async Task It_is_refused_if_the_record_no_longer_shows_all_early_ticks()
    {
        await _job.StartAsync();
        for (int day = 0; day <= 20; day++) await _job.RunAsync(FirstTick.AddDays(day), RunResult.Succeeded);
        _job.Clock.MoveWallClock(TimeSpan.FromDays(-21));

        (await Should.ThrowAsync<LeaderElectionException>(() => _job.Job.ResetAsync())).Message.ShouldContain("--allow-repeats");

        (await _job.Job.GetStatusAsync())!.NextTick.ShouldBe(FirstTick.AddDays(21));
    }
}
