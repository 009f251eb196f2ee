using System.Text;
using Microsoft.Extensions.Time.Testing;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

public sealed class JobHistoryTests : IDisposable
{
    private readonly RecordStore _store = new();
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UnixEpoch);
    private readonly LineLog _log = new();

    private ScheduledJob Job => new(_store.Open("job"));

    private IEnumerable<int?> Requests => _store.Requests.Where(sent => IsHistory(sent.Record)).Select(sent => sent.Size);

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_long_history_keeps_the_newest_runs_in_a_few_small_records()
    {
        await RunAsync(81, new() { HistoryLength = 50 });
        await RunAsync(5, new()); // The next replica adds the runs of one that keeps no history.
        await RunAsync(35, new() { HistoryLength = 50 });

        (await Job.GetHistoryAsync()).Select(run => NumberOf(run.Tick)).ShouldBe(Enumerable.Range(72, 50).Reverse());
        Requests.Max()!.Value.ShouldBeLessThan(8000);
        _store.Requests.Select(sent => sent.Record).Where(IsHistory).Distinct().Count().ShouldBe(4);
    }

    [Fact]
    public async Task Only_a_message_that_is_kept_costs_a_request()
    {
        await RunAsync(1, new() { KeepErrorMessages = false }, new IOException("secret"));
        await RunAsync(1, new() { KeepErrorMessages = true });
        Requests.ShouldBeEmpty();

        await RunAsync(1, new() { KeepErrorMessages = true }, new IOException("See\ninner.", new FormatException("<b>")));

        (await Job.GetHistoryAsync()).Select(run => run.ErrorMessage)
            .ShouldBe(["See inner. ---> FormatException: <b>", null, null]);
    }

    [Fact]
    public async Task A_long_message_is_cut_and_keeps_its_innermost_cause()
    {
        Exception error = new FormatException("cause");
        for (int i = 0; i < 9; i++) error = new IOException("\0\ud800" + new string('ä', 100_000), error);

        await RunAsync(1, new() { KeepErrorMessages = true }, error);

        (await Job.GetHistoryAsync())[0].ErrorMessage.ShouldEndWith("ä... ---> FormatException: cause");
        Requests.Max()!.Value.ShouldBeLessThan(2000);
    }

    [Fact]
    public async Task A_history_that_hangs_delays_no_run()
    {
        TaskCompletionSource responds = new();
        _store.BeforeWrite = record => IsHistory(record) ? responds.Task : Task.CompletedTask;

        await RunAsync(30, new() { HistoryLength = 100 }, atLastRun: responds.SetResult);

        await Eventually.IsTrueAsync("all runs are stored", async token => (await Job.GetHistoryAsync(token)).Count == 30);
    }

    [Fact]
    public async Task A_history_of_a_later_format_is_logged_and_fails_no_run()
    {
        await _store.Open("job").OpenRecord("schedule-history").TryWriteAsync("history 2\n"u8.ToArray(), null, default);

        await RunAsync(2, new() { HistoryLength = 100 });

        (await Job.GetStatusAsync())!.Runs.Count(run => run.Result == RunResult.Succeeded).ShouldBe(2);
        await Eventually.IsTrueAsync("the warning", () =>
            _log.Lines.Any(line => line.Text.Contains("was not added to the history", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_removal_clears_all_messages()
    {
        await RunAsync(25, new() { KeepErrorMessages = true }, new IOException("secret"));

        await Job.RemoveAsync();

        foreach (string key in (string[])["schedule-history", "schedule-history-0"])
        {
            VersionedContent? page = await _store.Open("job").OpenRecord(key).ReadAsync(default);
            Encoding.UTF8.GetString(page!.Content.Span).ShouldNotContain("secret");
        }
    }

    [Fact]
    public void The_format_is_pinned_and_the_largest_page_fits_into_a_record()
    {
        const string stored = "history 1\n"
            + """{"entries":[{"run":{"tick":1,"attempt":2,"isManual":false,"runner":"a","started":3,"ended":4,"""
            + "\"status\":\"Failed\",\"error\":\"E\"},\"message\":\"m\"}],\"length\":50,\"pages\":[1,0]}";
        HistoryPage page = HistoryFormat.Read(Encoding.UTF8.GetBytes(stored)).ShouldNotBeNull();
        RunState run = page.Entries[0].Run with { Runner = new('ä', 512), Error = new('ä', 256) };
        HistoryEntry largest = new(run, HistoryFormat.Shorten(new('ä', 9999), HistoryFormat.MaxMessageSize));

        Encoding.UTF8.GetString(HistoryFormat.Write(page)).ShouldBe(stored);
        HistoryFormat.Write(page with { Entries = [.. Enumerable.Repeat(largest, 20)] }).Length.ShouldBeLessThan(126_000);
        HistoryFormat.Read(HistoryFormat.Write(page with { Pages = [50] })).ShouldBeNull();
        HistoryFormat.Read(HistoryFormat.Write(page with { Entries = [null!] })).ShouldBeNull();
    }

    private static bool IsHistory(string record) => record.Contains("history", StringComparison.Ordinal);

    private static int NumberOf(Tick tick) => (int)(tick.Time - DateTimeOffset.UnixEpoch).TotalDays;

    /// <summary>Runs so many daily ticks in one leadership.</summary>
    private async Task RunAsync(int days, ScheduleOptions options, Exception? error = null, Action? atLastRun = null)
    {
        if (await Job.GetStatusAsync() is null) await _store.AddJobAsync("job");
        options.Expression = "@daily";
        options.Attempts = 1;
        options.Missed = MissedTicks.All;
        _clock.Advance(TimeSpan.FromDays(days));
        LeaderElection election = _store.Open("job", _log);
        using CancellationTokenSource done = new();
        await using Leadership leadership = await election.CampaignAsync();
        SchedulePlan plan = options.ToPlan(election) with { Election = election.Name };
        ScheduleRunner runner = new(new Owner(done.Token), election, options, _clock, plan);
        await runner.RunAsync(leadership, (run, _) => run.Work.ExecuteAsync(WorkAsync), default).WaitAsync(Eventually.Deadline);

        async Task WorkAsync(CancellationToken lost)
        {
            if (--days == 0)
            {
                atLastRun?.Invoke();
                await done.CancelAsync();
            }

            if (error is not null) throw error;
        }
    }

    private sealed record Owner(CancellationToken Yielding) : IScheduleOwner
    {
        public void OnObserved(ScheduleState? state, Leadership leadership)
        {
        }
    }
}
