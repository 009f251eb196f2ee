using System.Text.Json;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Observation;

public sealed class LedgerTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Path => _folder["ledger.jsonl"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_event_of_a_leadership_is_a_line_with_its_fields()
    {
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = Election(loggers))
            await (await election.CampaignAsync()).DisposeAsync();

        WrittenLedger.Names(Path).ShouldBe(["Standing", "Elected", "Resigning", "LedgerClosed"]);
        JsonElement elected = WrittenLedger.Read(Path)[1];
        elected.EnumerateObject().Select(field => field.Name)
            .ShouldBe(["time", "level", "event", "id", "source", "election", "candidate", "token", "message"]);
        elected.GetProperty("time").GetDateTimeOffset().ShouldBe(DateTimeOffset.UtcNow, tolerance: Eventually.Deadline);
        elected.GetProperty("id").GetInt32().ShouldBe(1);
        elected.GetProperty("token").GetInt64().ShouldBe(1);
        elected.Text("message").ShouldBe("Election 'work': 'worker \"1\"' leads with token 1");
        WrittenLedger.Read(Path).Select(line => line.Text("source")).Distinct().ShouldBe(["worker \"1\""]);
    }

    [Fact]
    public async Task Fences_say_what_they_accepted_and_refused_and_lose_no_write_from_the_count()
    {
        FencedDirectory data = await FencedDirectory.ProvisionAsync(_folder["data"], "work");
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = Election(loggers))
        {
            await using Leadership leadership = await election.CampaignAsync();
            for (int write = 0; write < 30; write++) await data.WriteAsync("file", "text"u8.ToArray(), leadership.Token);
            await data.RaiseAsync(FencingToken.Create("work", 9, "worker 2"));
            await Should.ThrowAsync<FenceRefusedException>(data.WriteAsync("file", "late"u8.ToArray(), leadership.Token));
        }

        JsonElement[] accepted = [.. WrittenLedger.Read(Path).Where(line => line.Text("event") == "WriteAccepted")];
        accepted.Sum(line => line.GetProperty("writes").GetInt64()).ShouldBe(30, File.ReadAllText(Path));
        accepted.Length.ShouldBeLessThan(30);
        accepted.ShouldAllBe(line => line.Text("presented") == "1" && line.Text("highest") == "1" && line.Text("fence") == "directory");
        JsonElement refused = WrittenLedger.Read(Path).Single(line => line.Text("event") == "WriteRefused");
        (refused.Text("presented"), refused.Text("highest"), refused.Text("leader")).ShouldBe(("1", "9", "worker 2"));
        (refused.Text("problem"), refused.Text("scope"), refused.Text("candidate")).ShouldBe(("StaleToken", "work", "worker \"1\""));
    }

    [Fact]
    public async Task A_refusal_without_a_highest_token_has_no_blanks_and_keeps_its_fields()
    {
        FencedDirectory data = await FencedDirectory.ProvisionAsync(_folder["data"], "other");
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = Election(loggers))
        {
            await using Leadership leadership = await election.CampaignAsync();
            await Should.ThrowAsync<FenceRefusedException>(data.WriteAsync("file", "text"u8.ToArray(), leadership.Token));
        }

        JsonElement refused = WrittenLedger.Read(Path).Single(line => line.Text("event") == "WriteRefused");
        refused.Text("message").ShouldEndWith("WrongScope; its highest is unknown; writes: 1");
        refused.GetProperty("highest").ValueKind.ShouldBe(JsonValueKind.Null);
        refused.GetProperty("leader").ValueKind.ShouldBe(JsonValueKind.Null);
    }

    [Fact]
    public async Task A_fence_in_memory_logs_a_tokens_first_change_only()
    {
        MemoryFence fence = new("work");
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = Election(loggers))
        {
            await using Leadership leadership = await election.CampaignAsync();
            for (int change = 0; change < 1000; change++) fence.Raise(leadership.Token);
        }

        WrittenLedger.Read(Path).Single(line => line.Text("event") == "WriteAccepted").Text("writes").ShouldBe("1");
    }

    [Fact]
    public async Task A_leader_that_was_paused_says_how_long_and_one_whose_renewal_came_late_how_much_was_left()
    {
        ManualTime time = new();
        MemoryBackend backend = new();
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = new(
            new("work", new LeaderElectionOptions(), ElectionRuntime.Of(time), loggers.CreateLogger<LeaderElection>()), backend))
        {
            await using Leadership leadership = await election.CampaignAsync();
            time.Pause(TimeSpan.FromSeconds(8));
            leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
            time.Advance(TimeSpan.FromMilliseconds(10));
            await Eventually.IsTrueAsync("the late renewal is logged", () => WrittenLedger.Names(Path).Contains("RenewalLate"));
        }

        JsonElement Single(string name) => WrittenLedger.Read(Path).Single(line => line.Text("event") == name);
        TimeSpan.Parse(Single("StoodStill").Text("pause")).TotalSeconds.ShouldBe(8 - (10.0 / 3), tolerance: 0.1);
        TimeSpan.Parse(Single("RenewalLate").Text("left")).TotalSeconds.ShouldBe(1.7, tolerance: 0.2);
    }

    [Fact]
    public async Task Other_logs_stay_as_quiet_as_they_were()
    {
        LineLog console = new();
        using (ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddProvider(console).AddTenureLedger(Path)))
        using (LeaderElection election = Election(loggers))
        {
            await using Leadership leadership = await election.CampaignAsync();
            new MemoryFence("work").Raise(leadership.Token);
        }

        WrittenLedger.Names(Path).ShouldContain("WriteAccepted");
        console.Lines.ShouldNotBeEmpty();
        console.Lines.ShouldNotContain(line => line.Level == LogLevel.Debug);
    }

    [Fact]
    public async Task A_file_that_was_moved_away_keeps_its_lines_and_the_next_line_begins_a_new_one()
    {
        using (ILoggerFactory loggers = Loggers())
        using (LeaderElection election = Election(loggers))
        {
            Leadership leadership = await election.CampaignAsync();
            await Eventually.IsTrueAsync("the victory is written", () => WrittenLedger.Names(Path).Contains("Elected"));
            File.Move(Path, _folder["old"]);
            await leadership.DisposeAsync();
        }

        WrittenLedger.Names(_folder["old"]).ShouldBe(["Standing", "Elected"]);
        WrittenLedger.Names(Path).ShouldBe(["Resigning", "LedgerClosed"]);
    }

    [Fact]
    public void A_half_line_that_a_crash_left_spoils_no_other_line()
    {
        File.WriteAllText(Path, "{\"time\":");

        using (ILoggerFactory loggers = Loggers()) loggers.CreateLogger<LeaderElection>().Numbered(1, "Text with\nanother line");

        string[] lines = File.ReadAllLines(Path);
        lines.Length.ShouldBe(3);
        lines[0].ShouldBe("{\"time\":");
        JsonElement.Parse(lines[1]).Text("message").ShouldBe("1 Text with\nanother line");
    }

    [Theory]
    [InlineData("no-such-folder/ledger", "its directory does not exist")]
    [InlineData(".", "it is a directory, or this user may not write it")]
    public void A_file_that_cannot_be_written_is_refused_at_the_start(string path, string reason)
    {
        string full = System.IO.Path.Combine(_folder.FullName, path);

        Should.Throw<IOException>(() => LoggerFactory.Create(logging => logging.AddTenureLedger(full)))
            .Message.ShouldBe($"The ledger '{full}' cannot be written: {reason}");
    }

    [Fact]
    public async Task Sigterm_loses_no_line_and_sigkill_only_the_last()
    {
        await using ChildProcess first = LedgerKeeper.Start(Path, _folder["elections"], "first");
        await first.Output.WaitForLinesAsync(1);
        await using ChildProcess second = LedgerKeeper.Start(Path, _folder["elections"], "second");
        await Eventually.IsTrueAsync("the second stands", () => WrittenLedger.Names(Path).Count(name => name == "Standing") == 2);

        first.Send(Signal.Kill);
        await second.Output.WaitForLinesAsync(1);
        second.Send(Signal.Terminate);
        await second.WaitForExitAsync();

        WrittenLedger.Read(Path).Select(line => $"{line.Text("source")} {line.Text("event")}")
            .ShouldBe(["first Standing", "first Elected", "second Standing", "second Elected", "second AskedToEnd"]);
    }

    [Fact]
    public async Task Many_processes_that_write_at_once_break_no_line()
    {
        const int Lines = 2000;
        await Task.WhenAll(Enumerable.Range(0, 4).Select(writer => Task.Run(() =>
        {
            using ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddTenureLedger(Path, $"{writer}"));
            ILogger logger = loggers.CreateLogger<LeaderElection>();
            for (int line = 0; line < Lines; line++) logger.Numbered(line, new string('x', line % 300));
        })));

        foreach (IGrouping<string, JsonElement> writer in WrittenLedger.Read(Path).GroupBy(line => line.Text("source")))
            writer.Where(line => line.TryGetProperty("number", out _)).Select(line => line.GetProperty("number").GetInt32())
                .ShouldBe(Enumerable.Range(0, Lines));
    }

    [Fact]
    public void A_disk_that_takes_nothing_delays_nobody_and_the_file_says_how_many_lines_are_missing()
    {
        string disk = _folder["disk"];
        Directory.CreateDirectory(disk);
        string path = System.IO.Path.Combine(disk, "ledger");
        using (ILoggerFactory loggers = LoggerFactory.Create(logging => logging.AddTenureLedger(path)))
        {
            ILogger logger = loggers.CreateLogger<LeaderElection>();
            Directory.Delete(disk, recursive: true);
            for (int line = 0; line < 20_000; line++) logger.Numbered(line, "");
            Directory.CreateDirectory(disk);
        }

        JsonElement[] lines = [.. WrittenLedger.Read(path)];
        long lost = lines.Single(line => line.Text("event") == "LedgerLinesLost").GetProperty("lines").GetInt64();
        lost.ShouldBeInRange(9000, 10_001);
        (lines.Length - 1 + lost).ShouldBe(20_000 + 1, "all lines, and the last one");
    }

    private static LeaderElection Election(ILoggerFactory loggers) => LeaderElection.CreateInMemory(
        "work", new InMemoryElections(), new LeaderElectionOptions { CandidateId = "worker \"1\"" }, loggerFactory: loggers);

    private ILoggerFactory Loggers() => LoggerFactory.Create(logging => logging.AddTenureLedger(Path));
}

internal static partial class NumberedMessages
{
    [LoggerMessage(1, LogLevel.Warning, "{Number} {Text}")]
    public static partial void Numbered(this ILogger logger, int number, string text);
}
