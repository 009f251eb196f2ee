using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Text;
using Microsoft.Extensions.Logging;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

public sealed class OutputLimitTests
{
    private const string Stored = "output 1\n"
        + """{"entries":[{"run":{"tick":1,"attempt":1,"isManual":false,"runner":"a","started":3,"ended":4,"status":"Failed","error":"E"},"""
        + "\"stackTrace\":\"s\",\"lines\":[{\"time\":3,\"level\":2,\"category\":\"c\",\"message\":\"m\"}],\"omittedLines\":5,"
        + "\"progress\":0.5,\"progressText\":\"p\",\"traceId\":\"t\"}]}";

    private static readonly RunState Failed = new(1, 1, IsManual: false, "a", 3, 4, RunStatus.Failed, "E");
    private static readonly RunState Running = Failed with { Status = RunStatus.Running, Ended = null, Error = null };

    private static readonly ScheduleState Job =
        JobScheduler.Initial(new ScheduleOptions { Expression = "@daily" }.ToPlan(), null, now: 0) with { Runs = [Running] };

    [Fact]
    public async Task A_million_lines_cause_one_small_write_a_second()
    {
        using RecordStore store = new();
        LeaderElection election = store.Open("job");
        ConcurrentQueue<long> times = new([Stopwatch.GetTimestamp()]);
        store.BeforeWrite = _ => Task.Run(() => times.Enqueue(Stopwatch.GetTimestamp()));
        using OutputWriter writer = new(election, Job);
        WeakReference first = AddLine(writer.Buffer);

        int lines = 1;
        await Eventually.IsTrueAsync("four writes", () =>
        {
            for (int end = Math.Max(lines + 10, 1_000_000); lines < end; lines++) writer.Buffer.Add(LogLevel.Information, "Shop", "line");
            return times.Count > 4;
        });

        times.Zip(times.Skip(1), Stopwatch.GetElapsedTime).ShouldAllBe(gap => gap.TotalSeconds > 0.95);
        store.Requests.ShouldNotContain(request => request.Size > 10_000);
        GC.Collect();
        first.IsAlive.ShouldBeFalse();
        writer.Buffer.ToEntry(Failed, thrown: null).OmittedLines.ShouldBe(lines - 100);

        static WeakReference AddLine(OutputBuffer buffer)
        {
            string text = new('x', 10);
            buffer.Add(LogLevel.Information, "Shop", text);
            return new(text);
        }
    }

    [Theory]
    [InlineData("x")]
    [InlineData("ä\n")]
    [InlineData("x😀")]
    public void The_largest_output_keeps_both_ends_of_its_trace_and_leaves_room_for_the_last_failure(string part)
    {
        string text = string.Concat(Enumerable.Repeat(part, 50_000));
        OutputBuffer buffer = new(TimeProvider.System);
        for (int line = 0; line < 200; line++) buffer.Add(LogLevel.Error, text, text);
        buffer.ReportProgress(long.MaxValue, 1, text);
        string frames = string.Join('\n', Enumerable.Range(0, 5000).Select(number => $"   at Frame{number}()"));
        Exception thrown = ExceptionDispatchInfo.SetRemoteStackTrace(new IOException(text, new FormatException("cause")), frames);

        OutputPage page = OutputPage.Empty;
        for (int start = 1; start <= 4; start++)
        {
            RunState run = Failed with { Started = start, Runner = new('ä', 512), Error = new('ä', 256) };
            page = page.With(buffer.ToEntry(run, thrown), Job with { FailedRanges = [new(1)] })!;
        }

        page.Write().Length.ShouldBeLessThanOrEqualTo(OutputPage.MaxSize);
        OutputPage.Read(page.Write())!.Entries.Select(entry => entry.Run.Started).ShouldBe([4, 3]);
        page.Entries[0].StackTrace!.ShouldMatch(@"(?s)FormatException: cause.*Frame0\(.*Frame4999\(");
    }

    [Fact]
    public void Later_attempts_do_not_displace_the_output_of_a_failed_tick()
    {
        RunState[] runs = [.. Enumerable.Range(1, 9).Select(number => Failed with { Tick = number, Started = number })];
        OutputBuffer buffer = new(TimeProvider.System);

        OutputPage page = runs.Aggregate(
            OutputPage.Empty, (stored, run) => stored.With(buffer.ToEntry(run, null), Job with { Runs = runs, FailedRanges = [new(1)] })!);

        page.Entries.Select(entry => entry.Run.Tick).ShouldBe([9, 8, 7, 6, 5, 1]);
    }

    [Fact]
    public void An_exception_whose_text_throws_still_has_its_frames() =>
        OutputText.StackTrace(Assert.Throws<BrokenException>(void () => throw new BrokenException())).ShouldContain("OutputLimitTests.cs");

    [Fact]
    public void The_format_is_pinned_and_a_late_periodic_write_does_not_replace_the_result()
    {
        OutputPage page = OutputPage.Read(Encoding.UTF8.GetBytes(Stored)).ShouldNotBeNull();

        Encoding.UTF8.GetString(page.Write()).ShouldBe(Stored);
        page.With(page.Entries[0] with { Run = Running }, Job).ShouldBeNull();
    }

    [Theory]
    [InlineData("\"level\":2", "\"level\":6")]
    [InlineData("\"time\":3", "\"time\":9223372036854775807")]
    [InlineData("0.5", "2")]
    [InlineData("\"lines\":[", "\"lines\":[null,")]
    [InlineData("\"entries\":[", "\"entries\":[null,")]
    [InlineData("\"m\"", "\"\\uD800\"")]
    public void A_damaged_record_is_refused(string right, string wrong) =>
        OutputPage.Read(Encoding.UTF8.GetBytes(Stored.Replace(right, wrong, StringComparison.Ordinal))).ShouldBeNull();

    private sealed class BrokenException : Exception
    {
        public override string Message => throw new NotSupportedException();
    }
}
