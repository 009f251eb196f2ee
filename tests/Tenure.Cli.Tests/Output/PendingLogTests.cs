using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Output;
using Tenure.Testing;
using Command = System.CommandLine.Command;

namespace Tenure.Cli.Tests.Output;

/// <summary>The library logs in the background, and a short command can end before a warning is written.</summary>
public sealed class PendingLogTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_command_waits_for_its_pending_lines_until_the_timeout(bool fails)
    {
        await using BlockedWriter error = new();
        Stopwatch sinceEnd = new();
        Command command = new("short");
        command.SetAction(async (_, cancellationToken) =>
        {
            // Most commands never dispose of their log.
            ILoggerFactory log = new ErrorLog(error);
            InMemoryElections elections = new();
            using LeaderElection election = LeaderElection.CreateInMemory("work", elections, loggerFactory: log);
            await using Leadership leadership = await election.CampaignAsync(cancellationToken);
            using Watchdog warning = leadership.StartWatchdog(TimeSpan.FromMilliseconds(1));
            await error.Writing;
            sinceEnd.Start();
            return fails ? throw new FormatException() : 0;
        });

        Task<Exception?> ended = Record.ExceptionAsync(
            () => Task.Run(() => CommandLine.InvokeAndFlushAsync(command.Parse([]), CancellationToken.None)));

        (await ended.WaitAsync(Eventually.Deadline) is FormatException).ShouldBe(fails);
        // The wait is measured with a coarser clock.
        sinceEnd.Elapsed.ShouldBeGreaterThan(CommandLine.LogTimeout * 0.9);
    }

    private sealed class BlockedWriter : StringWriter
    {
        private readonly TaskCompletionSource _writing = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _disposed = new();

        public Task Writing => _writing.Task;

        public override void WriteLine(string? value)
        {
            _writing.TrySetResult();
            _disposed.Task.Wait();
        }

        protected override void Dispose(bool disposing)
        {
            _disposed.TrySetResult();
            base.Dispose(disposing);
        }
    }
}
