using System.Text.Json;
using Google.Protobuf;
using Tenure.Protocols;
using Tenure.Protocols.Schedules;
using Tenure.Server.Dashboard;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Services;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Dashboard;

/// <summary>Which keys the dashboard takes for jobs, and what it says about them.</summary>
public sealed class JobListTests : ServiceTest
{
    private static readonly long Now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private static readonly ScheduleState Daily = new(
        "@daily", "UTC", Token: 1, Cursor: Now, Next: Now + TimeSpan.MillisecondsPerDay, Skipped: 0, RetryAt: null, IsPaused: false,
        ResumedAt: null, IsRequested: false, Runs: []);

    [Fact]
    public async Task Jobs_with_a_problem_come_first_and_other_keys_are_no_jobs()
    {
        await WriteAsync("tenure-record:a%2Ffine:schedule", Stored(Daily));
        await WriteAsync("tenure-record:future:schedule", Stored(Daily with { Cursor = ScheduleFormat.MaxInstant }));
        await WriteAsync("tenure-record:late:schedule", Stored(Daily with { Next = 0 }));
        await WriteAsync("tenure-record:paused:schedule", Stored(Daily with { Next = 0, IsPaused = true }));
        await WriteAsync("tenure-record:torn:schedule", Stored(Daily)[..^1]);
        await WriteAsync("tenure-record:wide:schedule", [.. Stored(Daily), .. Enumerable.Repeat((byte)' ', 200_000)]);
        string[] others = ["a:other", ":schedule", "a:b:schedule", "%61:schedule", "%ff:schedule", $"{new string('a', 5000)}:schedule"];
        foreach (string other in others) await WriteAsync($"tenure-record:{other}", Stored(Daily));

        Rows(await JobsAsync()).ShouldBe(["future InFuture", "late Overdue", "torn Unreadable", "wide Unreadable", "a/fine ", "paused "]);
        await WriteAsync("tenure-record:late:schedule", Stored(Daily));
        Rows(await JobsAsync("search=LATE")).ShouldBe(["late "]);
    }

    [Fact]
    public async Task A_renamed_job_is_listed_once_and_a_removed_one_is_not()
    {
        await WriteAsync("tenure-record:billing:schedule", Stored(Daily with { Name = "invoices" }));
        await WriteAsync("tenure-record:invoices:schedule", Stored(ScheduleState.PointerTo("billing")));
        await WriteAsync("tenure-record:gone:schedule", Stored(Daily with { Next = 0, IsRemoved = true }));
        await WriteAsync("tenure-record:paused:schedule", Stored(Daily with { IsPaused = true }));

        Rows(await JobsAsync()).ShouldBe(["invoices ", "paused "]);
        Rows(await JobsAsync("search=billing")).ShouldBe(["invoices "]);
        Rows(await JobsAsync("filter=paused")).ShouldBe(["paused "]);
        Rows(await JobsAsync("offset=1")).ShouldBe(["paused "]);
        (await ReadAsync("job?name=invoices")).GetProperty("job").GetProperty("expression").GetString().ShouldBe("@daily");
        await Should.ThrowAsync<HttpRequestException>(() => ReadAsync("job?name=gone"));
    }

    [Fact]
    public async Task Millions_of_failed_ticks_are_counted_in_a_few_rows()
    {
        FailedRange millions = new(1000) { End = new(3_000_000_000, Count: 3_000_000, new("* * * * * *", "UTC")) };
        FailedRange[] ranges = [millions, .. Enumerable.Range(0, 600).Select(index => new FailedRange(Now - 600 + index))];
        await WriteAsync("tenure-record:bill:schedule", Stored(Daily with { FailedRanges = ranges }));

        JsonElement details = await ReadAsync("job?name=bill");

        details.GetProperty("job").GetProperty("failedTickCount").GetInt64().ShouldBe(3_000_600);
        details.GetProperty("failedRanges").EnumerateArray().Sum(range => range.GetProperty("count").GetInt64()).ShouldBe(3_000_600);
        details.GetRawText().Length.ShouldBeLessThan(12_000);
    }

    [Fact]
    public async Task An_idle_job_of_a_set_is_no_election_without_a_leader()
    {
        await WriteAsync("tenure-record:alone:schedule", Stored(Daily));
        await WriteAsync("tenure-record:shared:schedule", Stored(Daily with { Set = "shop" }));
        long lease = await GrantAsync();
        await PutAsync($"alone/{lease:x}", "web-1", lease);
        await PutAsync($"shared/{lease:x}", "web-1", lease);
        await TestDeadline.UntilAsync("both lead", async () => (await ElectionsAsync()).Length == 2);

        await RevokeAsync(lease);

        await TestDeadline.UntilAsync("one is left", async () => await ElectionsAsync() is ["alone"]);

        async Task<string[]> ElectionsAsync() => [.. (await ReadAsync("state"))
            .GetProperty("elections").GetProperty("rows").EnumerateArray().Select(row => $"{row.GetProperty("name")}")];
    }

    [Fact]
    public async Task The_number_of_records_and_of_rows_is_limited()
    {
        foreach (int[] batch in Enumerable.Range(0, JobList.MaxRecords + 1).Chunk(128))
            await TxnAsync(new TxnRequest { Success = { batch.Select(job => Put($"tenure-record:{job}:schedule", Stored(Daily))) } });

        JsonElement jobs = await JobsAsync();

        (jobs.GetProperty("total").GetInt32(), jobs.GetProperty("isTruncated").GetBoolean()).ShouldBe((JobList.MaxRecords, true));
        Rows(jobs).Length.ShouldBe(50);
    }

    [Fact]
    public async Task Former_tenants_hide_no_job()
    {
        byte[] removed = Stored(Daily with { IsRemoved = true });
        foreach (int[] batch in Enumerable.Range(0, JobList.MaxRecords + 1).Chunk(128))
            await TxnAsync(new TxnRequest { Success = { batch.Select(job => Put($"tenure-record:bill%3A{job}:schedule", removed)) } });
        await WriteAsync("tenure-record:report:schedule", Stored(Daily));

        Rows(await JobsAsync()).ShouldBe(["report "]);
    }

    private static byte[] Stored(ScheduleState state) => [.. RecordHeader.Write(Guid.Empty), .. ScheduleFormat.Write(state)];

    private static RequestOp Put(string key, byte[] value) =>
        new() { RequestPut = new PutRequest { Key = Text(key), Value = ByteString.CopyFrom(value) } };

    private static string[] Rows(JsonElement jobs) =>
        [.. jobs.GetProperty("rows").EnumerateArray().Select(row => $"{row.GetProperty("name")} {row.GetProperty("problem")}")];

    private Task<TxnResponse> WriteAsync(string key, byte[] value) => TxnAsync(new TxnRequest { Success = { Put(key, value) } });

    private async Task<JsonElement> JobsAsync(string query = "") => (await ReadAsync($"state?{query}")).GetProperty("jobs");

    private async Task<JsonElement> ReadAsync(string path)
    {
        using HttpClient http = new();
        return JsonElement.Parse(await http.GetStringAsync(new Uri(Server.Url, $"/dashboard/{path}")));
    }
}
