using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Observation;

/// <summary>Elections whose log does what a log should not.</summary>
public sealed class BackgroundLogTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly MemoryBackend _backend = new();
    private readonly ManualResetEventSlim _blocked = new();

    public void Dispose()
    {
        _blocked.Set();
        _blocked.Dispose();
    }

    [Fact]
    public async Task A_log_that_blocks_holds_up_no_loss()
    {
        using LeaderElection election = Election(new MisbehavingLog(_blocked.Wait));
        Leadership leadership = await election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

        _time.Pause(TimeSpan.FromSeconds(10));

        (await Task.Run(() => leadership.Remaining).WaitAsync(Eventually.Deadline)).ShouldBe(TimeSpan.Zero);
        leadership.Lost.IsCancellationRequested.ShouldBeTrue();
    }

    [Fact]
    public async Task A_log_that_throws_ends_no_campaign()
    {
        using LeaderElection election = Election(new MisbehavingLog(() => throw new IOException("the disk is full")));

        await using Leadership leadership = await election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

        leadership.LossReason.ShouldBeNull();
    }

    [Fact]
    public async Task Lines_come_in_their_order()
    {
        ConcurrentQueue<int> lines = [];
        BackgroundLogger log = new(new MisbehavingLog(() => { }), ElectionRuntime.Of(_time));

        for (int line = 0; line < 500; line++) log.Log(LogLevel.Information, default, line, null, Note);

        await Eventually.IsTrueAsync("all lines", () => lines.Count == 500);
        lines.ShouldBe(Enumerable.Range(0, 500));

        string Note(int line, Exception? exception)
        {
            lines.Enqueue(line);
            return "";
        }
    }

    private LeaderElection Election(ILogger log) => new(new("work", new LeaderElectionOptions(), ElectionRuntime.Of(_time), log), _backend);

    private sealed class MisbehavingLog(Action write) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            formatter(state, exception);
            write();
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
