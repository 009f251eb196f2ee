using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Elections;

/// <summary>What an observer logs during an outage. Each read takes ten seconds of a manual clock.</summary>
public sealed class ReadRetryTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly LineLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task An_outage_of_an_hour_is_logged_every_five_minutes_and_when_it_ends()
    {
        await ReadAsync(Enumerable.Range(0, 360).Select(attempt => $"no response within {attempt} ms"));

        _log.Lines.Select(line => line.Level).Where(level => level != LogLevel.Debug)
            .ShouldBe([.. Enumerable.Repeat(LogLevel.Warning, 12), LogLevel.Information]);
        _log.Lines.Count(line => line.Level == LogLevel.Debug).ShouldBe(360 - 12);
    }

    [Fact]
    public async Task A_new_reason_is_logged_at_once_and_reasons_that_alternate_are_not_repeated()
    {
        await ReadAsync(["refused", "refused", "reset", "refused", "reset", "starting"]);

        Reasons().ShouldBe(["refused", "reset", "starting"]);
    }

    [Fact]
    public async Task Reasons_that_never_repeat_are_limited_too()
    {
        await ReadAsync(Enumerable.Range('a', 26).Select(letter => $"request {(char)letter} failed"));

        Reasons().Count().ShouldBe(8);
    }

    [Fact]
    public async Task A_read_that_succeeds_logs_nothing()
    {
        await ReadAsync([]);

        _log.Lines.ShouldBeEmpty();
    }

    private IEnumerable<string> Reasons() =>
        _log.Lines.Where(line => line.Level == LogLevel.Warning).Select(line => line.Text.Split(": ")[^1]);

    private async Task ReadAsync(IEnumerable<string> failures)
    {
        Queue<string> left = new(failures);
        InlineLogRuntime runtime = new(new InstantTimers(_time));
        ReadRetry retry = new(new ElectionContext("nightly", new LeaderElectionOptions(), runtime, _log));
        await retry.RunAsync(
            _ =>
            {
                _time.Pause(TimeSpan.FromSeconds(10));
                return left.TryDequeue(out string? reason)
                    ? throw new LeaderElectionException(reason, isTransient: true)
                    : Task.FromResult(true);
            },
            CancellationToken.None).WaitAsync(Eventually.Deadline);
    }

    private sealed class InlineLogRuntime(TimeProvider time) : ElectionRuntime(time, TaskScheduler.Default, new Random(1))
    {
        public override void RunLog(Action work) => work();
    }

    /// <summary>Ends each pause at once.</summary>
    private sealed class InstantTimers(ManualTime time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
