namespace Tenure.Platforms.Tests;

/// <summary>The programs have <c>InvariantGlobalization</c>, so the runtime knows no IANA id.</summary>
public sealed class WindowsTests(Wine wine, Linux linux, SharedPostgres postgres)
    : IClassFixture<Wine>, IClassFixture<Linux>, IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task A_standby_takes_over_from_a_killed_leader() => await Scenarios.TakeOverAsync(await postgres.Server, wine, wine);

    [SkippableFact]
    public async Task A_replica_and_the_command_continue_a_job_of_Linux_in_its_zone()
    {
        PostgresServer database = await postgres.Server;
        string job = await Scenarios.TakeOverAsync(database, linux, wine);

        CommandOutput shown = await wine.RunAsync(
            Machine.Tenure, ["schedule", job, "--backend", "postgres", "--connection", database.ConnectionString]);

        shown.ShouldSucceed();
        shown.Text.ShouldMatch(@"NEXT TICKS +Europe/Berlin\n.* \+0[12]:00");
    }

    [SkippableFact]
    public Task The_server_keeps_a_key_through_a_crash() => Scenarios.ServeAsync(wine);

    [SkippableFact]
    public async Task Ctrl_C_ends_a_command_with_the_exit_code_of_an_interruption()
    {
        string connection = (await postgres.Server).ConnectionString;
        await using ChildProcess observe =
            await wine.StartAsync(Machine.Tenure, ["observe", "nobody", "--backend", "postgres", "--connection", connection]);
        await observe.ReadAsync("'nobody'");

        await Scenarios.StopAsync(wine, observe, exitCode: 130);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_development_cluster_is_backed_up_and_ends_at_Ctrl_C()
    {
        await using ChildProcess dev = await wine.StartAsync(Machine.Tenure, ["dev", "--base-port", "0"]);
        string endpoints = (await dev.ReadAsync("$env:ETCDCTL_ENDPOINTS = ")).Trim('\'');

        (await wine.RunAsync(Machine.Tenure, ["backup", endpoints, "backup.db"])).ShouldSucceed();
        (await wine.RunAsync(Machine.Tenure, ["restore", "backup.db", "--data-dir", "restored"])).ShouldSucceed();

        await Scenarios.StopAsync(wine, dev, exitCode: 130);
    }

    [SkippableFact]
    public async Task Processes_that_share_a_ledger_lose_no_line()
    {
        string[] arguments = ["ledger", wine.PathOf("shared.jsonl")];
        await using ChildProcess first = await wine.StartAsync(Machine.Service, arguments);
        await using ChildProcess second = await wine.StartAsync(Machine.Service, arguments);
        await using ChildProcess third = await wine.StartAsync(Machine.Service, arguments);
        ChildProcess[] writers = [first, second, third];
        foreach (ChildProcess writer in writers) await writer.ReadAsync("ready");

        foreach (ChildProcess writer in writers) await writer.WriteToEndAsync("");

        foreach (ChildProcess writer in writers) (await writer.WaitForExitAsync()).ShouldBe(0, $"{writer.Errors}");
        File.ReadLines(wine.Data["shared.jsonl"]).Count(line => line.Contains("counted", StringComparison.Ordinal))
            .ShouldBe(writers.Length * Program.LedgerRounds * Program.LedgerLines);
    }

    [SkippableFact]
    public async Task Explain_reads_a_log_that_its_program_keeps_open()
    {
        await File.WriteAllTextAsync(
            wine.Data["etcd.log"], """{"level":"info","ts":"2026-03-01T10:00:00Z","msg":"8e9e05c52164694d became leader at term 2"}""");
        await using ChildProcess writer = await wine.StartAsync(Machine.Service, ["log", wine.PathOf("etcd.log")]);
        await writer.ReadAsync("ready");

        CommandOutput explained = await wine.RunAsync(Machine.Tenure, ["explain", wine.PathOf("etcd.log")]);

        explained.ShouldSucceed();
        explained.Text.ShouldContain("Recognized 1 of 1 lines");
    }

    [SkippableFact]
    public async Task A_fenced_directory_refuses_the_names_that_Windows_changes_and_serves_the_next_leader()
    {
        string[] special = ["why?.txt", "a.txt:stream", "a.txt.", "a.txt ", "nul", "COM1.txt"];

        CommandOutput written = await wine.RunAsync(Machine.Service, ["fence", wine.PathOf("fenced"), .. special, "console.txt"]);

        written.ShouldSucceed();
        written.Lines.Count(line => line.Contains("cannot name a fenced file: on Windows", StringComparison.Ordinal))
            .ShouldBe(special.Length, written.Text);
        Directory.GetFiles(wine.Data["fenced"]).Select(Path.GetFileName).ShouldBe(["console.txt"]);
    }

    [SkippableTheory]
    [InlineData("run report --backend local -- report.exe", "start the same command in WSL")]
    [InlineData("demo", "start the same command in WSL")]
    [InlineData("compare services", "start the same command in WSL")]
    [InlineData("leader report --backend local", "needs Unix domain sockets")]
    [InlineData("leader report --backend sqlite --connection DataSource=elections.db", "use another backend")]
    [InlineData("run report --backend local --schedule @daily --time-zone Europe/berlin -- report.exe", "write it as Europe/Berlin")]
    public async Task What_cannot_work_ends_with_one_line_and_a_fix(string command, string fix)
    {
        CommandOutput refusal = await wine.RunAsync(Machine.Tenure, command.Split(' '));

        refusal.ErrorLines.ShouldHaveSingleItem().ShouldContain(fix);
        refusal.ExitCode.ShouldBe(2);
    }
}
