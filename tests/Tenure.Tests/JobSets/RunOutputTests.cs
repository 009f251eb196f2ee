using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using static Tenure.Tests.JobSets.SetReplicas;

namespace Tenure.Tests.JobSets;

public sealed class RunOutputTests : IAsyncLifetime
{
    private readonly SetReplicas _replicas = new();
    private IHost? _host;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _replicas.DisposeAsync();

    [Fact]
    public async Task Another_replica_shows_each_runs_own_lines_while_it_runs_and_then_its_stack_trace()
    {
        TaskCompletionSource fail = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _replicas.Work = ImportAsync;
        await StartAsync();
        await _replicas.StartWithoutJobsAsync();

        _replicas.Clock.Advance(Hour);
        await _replicas.StartsAsync(3);
        Log("a request");
        RunOutput running = await OutputAsync(output => output.Progress is not null);
        fail.SetResult();
        RunOutput failed = await OutputAsync(output => output.StackTrace is not null);

        (running.Progress, running.ProgressText, running.StackTrace).ShouldBe((0.25, "1 of 4", null));
        failed.Lines.Select(line => (line.Level, line.Category, line.Message)).ShouldBe([(LogLevel.Warning, "Shop", "<job> \uFFFD[2J")]);
        failed.StackTrace!.ShouldMatch(@"(?s)^System.IO.IOException: outer.*FormatException: inner.*ImportAsync.*RunOutputTests.cs:line");
        await _replicas.StatusAsync("off", job => job.FailedTicks.Count == 1);
        (await UseRecordAsync("off", record => record.ReadAsync(default))).ShouldBeNull();

        async Task ImportAsync(Tick tick, CancellationToken lost)
        {
            await Task.Run(() => Log($"<{tick.Job}>\n\e[2J"), lost);
            tick.ReportProgress(1, 4);
            await fail.Task;
            throw new IOException("outer", new FormatException("inner"));
        }
    }

    [Fact]
    public async Task A_failed_tick_keeps_its_output_beyond_the_history_until_it_is_dismissed()
    {
        _replicas.Work = (tick, _) => tick.Time is { Day: 1, Hour: 1 } ? throw new IOException("secret") : Task.CompletedTask;
        await StartAsync();
        await _replicas.AdvanceAsync(Hour * 22);

        IReadOnlyList<JobRun> runs = await _replicas.Jobs.GetJob("job").GetHistoryAsync();
        (runs.Count, runs[^1].ErrorMessage).ShouldBe((21, "secret"));
        runs[^1].Output!.StackTrace!.ShouldContain("secret");

        await _replicas.Jobs.GetJob("job").DismissFailuresAsync();
        await _replicas.AdvanceAsync(Hour);
        await Eventually.IsTrueAsync("it is gone", async _ => !(await ReadAsync()).Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_removal_clears_the_output()
    {
        _replicas.Work = (_, lost) => Task.Run(() => Log("line", new IOException("see inner", new FormatException("secret"))), lost);
        await StartAsync();
        await _replicas.AdvanceAsync(Hour);
        (await OutputAsync(output => output.Lines.Count == 1)).Lines[0].Message.ShouldEndWith("see inner ---> FormatException: secret");
        await _host!.StopAsync();
        await _replicas.StartWithoutJobsAsync();

        await _replicas.Jobs.GetJob("job").RemoveAsync();

        (await ReadAsync()).ShouldNotContain("secret");
    }

    [Fact]
    public async Task An_output_that_cannot_be_stored_fails_no_run_and_hides_no_history()
    {
        await UseRecordAsync("job", record => record.TryWriteAsync("output 2\n"u8.ToArray(), null, default));
        await StartAsync();

        await _replicas.AdvanceAsync(Hour);

        (await _replicas.Jobs.GetJob("job").GetHistoryAsync()).Single().Result.ShouldBe(RunResult.Succeeded);
        await _replicas.LogsAsync("was not stored");
        (await ReadAsync()).ShouldBe("output 2\n");
    }

    private async Task StartAsync() => _host = await _replicas.StartAsync("a", jobs => jobs
        .AddJob("job", "@hourly", _replicas.Run, job => job.KeepOutput = true)
        .AddJob("other", "@hourly", _replicas.Run, job => job.KeepOutput = true)
        .AddJob("off", "@hourly", _replicas.Run));

    private void Log(string text, Exception? error = null) =>
        _host!.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Shop").Log(LogLevel.Warning, 0, text, error, (line, _) => line);

    private Task<RunOutput> OutputAsync(Func<RunOutput, bool> condition) => Eventually.HasAsync("the output", async token =>
        await _replicas.Jobs.GetJob("job").GetHistoryAsync(token) is [{ Output: { } output }] && condition(output) ? output : null);

    private async Task<string> ReadAsync() =>
        Encoding.UTF8.GetString((await UseRecordAsync("job", record => record.ReadAsync(default)))!.Content.Span);

    private async Task<T> UseRecordAsync<T>(string job, Func<IVersionedObject, Task<T>> use)
    {
        using LeaderElection election = LeaderElection.CreateInMemory(job, _replicas.Elections);
        return await use(election.OpenRecord(OutputPage.Key));
    }
}
