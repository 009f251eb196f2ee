using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Tests.Hosting;

/// <summary>A log provider is the application's code: it can throw, and it can read the ambient leadership.</summary>
public sealed class LogProviderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_work_starts_again_although_the_log_throws(bool throwsInFilter)
    {
        int starts = 0;
        using ScriptedLog log = new(_ => throw new IOException("the disk is full"), throwsInFilter);

        using IHost host = await TestHost.StartAsync(election => election
            .RunWhileLeader(TestHost.IdleAsync)
            .RunWhileLeader((_, _) => throw new FormatException($"start {Interlocked.Increment(ref starts)}"))
            .Services.AddSingleton<ILoggerProvider>(log));

        await Eventually.IsTrueAsync("the second start", () => Volatile.Read(ref starts) > 1);
    }

    [Fact]
    public async Task The_leadership_is_current_when_the_end_of_its_work_is_logged()
    {
        TaskCompletionSource<Leadership?> current = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using ScriptedLog log = new(logged =>
        {
            if (logged.Name == nameof(LeaderLogMessages.WorkEnded)) current.TrySetResult(Leadership.Current);
        });

        using IHost host = await TestHost.StartAsync(election =>
            election.RunWhileLeader((_, _) => Task.CompletedTask).Services.AddSingleton<ILoggerProvider>(log));

        (await current.Task.WaitAsync(Eventually.Deadline)).ShouldNotBeNull();
    }

    private sealed class ScriptedLog(Action<EventId> write, bool throwsInFilter = false) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) =>
            categoryName == typeof(LeaderElection).FullName ? this : NullLogger.Instance;

        public bool IsEnabled(LogLevel logLevel) => throwsInFilter ? throw new IOException("the log is closed") : true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => write(eventId);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Dispose()
        {
        }
    }
}
