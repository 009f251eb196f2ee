using System.Text.Json.Nodes;
using Tenure.Protocols.Schedules;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Schedules;

[Trait("Category", "All")]
public sealed class JobTableTests : IDisposable
{
    private static readonly ScheduleState Idle = new(
        Schedule.Never, "UTC", Token: 1, Cursor: 0, Next: null, Skipped: 0, RetryAt: null,
        IsPaused: false, ResumedAt: null, IsRequested: false, Runs: []);

    private readonly TempFolder _folder = new(inMemory: true);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_job_is_listed_once_under_its_newest_name_also_beside_a_damaged_record()
    {
        RunState failed = new(Tick: 0, Attempt: 1, IsManual: false, "web", Started: 0, Ended: 5, RunStatus.Failed, "exit code 3");
        await StoreAsync("billing", Idle with { Name = "invoices", Expression = "@hourly", Next = 3_600_000, Runs = [failed] });
        await StoreAsync("invoices", ScheduleState.PointerTo("billing"));
        await StoreAsync("gone", Idle.Remove(now: 0));
        await StoreAsync("x.y/\u202E", Idle.Pause(now: 0));
        await StoreAsync("broken", ScheduleFormat.Key, "schedule 1\n{"u8.ToArray());
        await StoreAsync("import", "checkpoint", [1]);

        CommandOutput list = await RunAsync("schedule");

        list.Lines.ShouldBe(
        [
            "JOB       SET  SCHEDULE  NEXT TICK             LAST TICK             RESULT  PROBLEMS",
            "broken    -    -         -                     -                     -       unreadable",
            "invoices  -    @hourly   1970-01-01T01:00:00Z  1970-01-01T00:00:00Z  failed  overdue, failing",
            "x.y/\uFFFD     -    @never    paused                -                     -       -",
        ]);
        list.ExitCode.ShouldBe(1);
        list.ErrorLines.ShouldHaveSingleItem().ShouldContain("is damaged");
        using LeaderElection any = Open("any");
        (await ScheduledJob.ListAsync(any)).Select(job => job.Name).ShouldBe(["invoices", "x.y/\u202E"]);
    }

    [Fact]
    public async Task The_catalog_lists_one_set_and_names_that_the_store_has_cut_off()
    {
        string tenant = "statement:" + new string('é', 40);
        await StoreSetAsync(tenant);
        await StoreAsync("alone", Idle);
        await StoreAsync(new string('n', 200), Idle);

        CommandOutput all = await RunAsync("schedule", "--json");

        Names(all).ShouldBe(["alone", tenant]);
        all.ErrorText.ShouldContain("up to 1 job may be missing");
        Names(await RunAsync("schedule", "--set", "shop", "--json")).ShouldBe([tenant]);
        (await RunAsync("schedule", "--set", "shpo")).ExitCode.ShouldBe(2);

        static IEnumerable<string> Names(CommandOutput list) =>
            JsonNode.Parse(list.Text)!["jobs"]!.AsArray().Select(job => (string)job!["job"]!);
    }

    [Fact]
    public async Task An_idle_job_of_a_set_needs_no_leader()
    {
        await StoreSetAsync("reindex");

        (await RunAsync("leader", "reindex")).Text.ShouldStartWith("'reindex' is a job of the set 'shop'");
        (await RunAsync("schedule", "reindex")).Text.ShouldContain("a job of a set has one only around a run");
        (await RunAsync("schedule", "shop")).ErrorText.ShouldContain("`tenure schedule --set shop` lists its jobs");
    }

    private Task<CommandOutput> RunAsync(params string[] words) => TenureCommand.RunAsync([.. words, "--directory", _folder.FullName]);

    private LeaderElection Open(string name) => LeaderElection.CreateLocal(name, new LocalOptions { Directory = _folder.FullName });

    private async Task StoreSetAsync(string job)
    {
        await StoreAsync(job, Idle with { Set = "shop" });
        await StoreAsync("shop", CatalogFormat.PageKey(0), CatalogFormat.Write(new CatalogState(Sequence: 0, [job])));
    }

    private Task StoreAsync(string job, ScheduleState state) => StoreAsync(job, ScheduleFormat.Key, ScheduleFormat.Write(state));

    private async Task StoreAsync(string name, string key, byte[] content)
    {
        using LeaderElection election = Open(name);
        await election.OpenRecord(key).TryWriteAsync(content, expected: null, CancellationToken.None);
    }
}
