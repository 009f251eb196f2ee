using System.Net;
using System.Net.Sockets;
using Tenure.Testing;
using static Tenure.Testing.TakeoverCandidates;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure run --fast-takeover</c>, mostly on SQLite. <see cref="RunSuite"/> has the plain crash on each backend.</summary>
public sealed class FastTakeoverTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1, "--schedule", "@every 1s")]
    [InlineData(2, "--partitions", "2", "--settle-time", "3600")]
    [Trait("Category", "All")]
    public Task A_job_and_the_partitions_of_a_group_move_without_waiting_for_the_lease(int commands, params string[] options) =>
        FollowsCrashAsync(commands, [.. Place("e"), .. options]);

    [Fact]
    [Trait("Category", "Liveness")]
    [Trait("Category", "All")]
    public async Task A_crashed_leader_is_followed_on_tenure_serve()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await FollowsCrashAsync(commands: 1, ["--endpoints", cluster.Endpoints]);
    }

    /// <summary>The cases run together, because each one mostly waits.</summary>
    [Fact]
    public Task A_leader_is_not_evicted_while_one_of_its_processes_lives() => Task.WhenAll(
        EvictsOnlyAfterAsync("paused", (run, _) => run.Send(Signal.Stop), (run, _) => run.Send(Signal.Kill)),
        EvictsOnlyAfterAsync(
            "guard-paused",
            (run, guard) =>
            {
                Signals.Send(guard, Signal.Stop);
                run.Send(Signal.Kill);
            },
            (_, guard) => Signals.Send(guard, Signal.Kill)),
        EvictsOnlyAfterAsync(
            "both-killed",
            (run, guard) =>
            {
                run.Send(Signal.Stop); // Otherwise it would kill the command.
                Signals.Send(guard, Signal.Kill);
                run.Send(Signal.Kill);
            },
            (_, _) => { }));

    [Fact]
    [Trait("Category", "All")]
    public Task Nobody_is_evicted_unless_the_leader_and_the_standby_both_have_the_option()
    {
        const string Without = "--lease 6", With = $"{Without} --fast-takeover-endpoint 127.0.0.1:0";
        return Task.WhenAll(CrashAsync("leader", With, Without), CrashAsync("standby", Without, With));

        async Task CrashAsync(string election, string ofLeader, string ofStandby)
        {
            using TakeoverCandidates candidates = new(election, Place(election));
            await using ChildProcess first = candidates.Start("first", ofLeader);
            CommandStart old = await StartOfAsync(first);
            await using ChildProcess second = candidates.Start("second", ofStandby);
            await Eventually.IsTrueAsync("the standby campaigns", () => second.Errors.Lines.Count + second.Output.Lines.Count > 0);

            first.Send(Signal.Kill);

            (await StartOfAsync(second)).Token.ShouldBeGreaterThan(old.Token);
            second.Errors.ToString().ShouldNotMatch("evicted|takeover");
        }
    }

    /// <summary>The leader is paused until its command has tried the late write. Otherwise it would kill the command first.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task After_false_evidence_a_fence_refuses_the_late_write_and_the_living_leader_ends_its_command()
    {
        const string Setup = "PATH=$PATH:/usr/sbin; ip link set lo up && ip address add 10.0.0.7/32 dev lo && nft add table inet wall "
            + "&& nft add chain inet wall in '{ type filter hook input priority 0; }'";
        CommandOutput probe = await Command.RunAsync(
            "unshare", ["-rn", "sh", "-c", $"{Setup} && nft add rule inet wall in tcp dport 1 reject with tcp reset"]);
        Skip.If(probe.ExitCode != 0, $"no network namespaces with a firewall here: {probe.ErrorText}");
        await using ChildProcess network = ChildProcess.Start("unshare", ["-rn", "sh", "-c", $"{Setup} && echo up && exec sh"]);
        await network.Output.WaitForLinesAsync(1);
        (await TenureCommand.RunAsync("fence", "provision", _folder["fence"], "--scope", "e")).ExitCode.ShouldBe(0);
        using TakeoverCandidates candidates = new("e", Place("e"))
        {
            Launcher = ["nsenter", "--target", $"{network.Id}", "--user", "--net", "--preserve-credentials"],
        };
        await using ChildProcess first = candidates.Start("first", "--lease 1200 --fast-takeover");
        await StartOfAsync(first);
        await using ChildProcess second = candidates.Start("second", "--lease 1200 --fast-takeover");
        string ready = await ReadyAsync(second);
        ready.ShouldMatch(@" at 10\.0\.0\.7:[0-9]+$");
        string port = ready.Split(':')[^1];
        await PauseWithoutLockAsync(first);

        // Where the kernel lacks `ss -K`, the firewall resets the connection at its next keep-alive.
        await network.WriteLineAsync($"nft add rule inet wall in tcp dport {port} reject with tcp reset; ss -K sport = :{port}");

        (await StartOfAsync(second)).Overlaps.ShouldBeTrue();
        (await PutAsync(second, "new")).ShouldBe("put: 0");
        (await PutAsync(first, "late")).ShouldBe("put: 3");
        first.Send(Signal.Continue);
        (await first.WaitForExitAsync()).ShouldBe(4, first.Errors.ToString());
        (await File.ReadAllTextAsync(_folder["fence/file"])).ShouldBe("new\n");

        async Task<string> PutAsync(ChildProcess run, string text)
        {
            await run.WriteLineAsync(
                $"echo {text} | {TenureCommand.Program} '{TenureCommand.File}' fence put '{_folder["fence/file"]}' >&2; echo put: $?");
            return (await run.Output.WaitForLinesAsync(2))[1];
        }
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_port_that_is_in_use_is_refused_in_one_line()
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();

        CommandOutput run = await TenureCommand.RunAsync(
            ["run", "e", .. Place("e"), "--partitions", "2", "--fast-takeover-endpoint", $"{other.LocalEndpoint}", "--", "true"]);

        run.ErrorText.ShouldBe($"tenure: --fast-takeover-endpoint '{other.LocalEndpoint}': cannot listen: Address already in use");
        run.ExitCode.ShouldBe(2);
    }

    /// <summary>A process that is paused while it reads a file of SQLite would block all writers.</summary>
    private static Task PauseWithoutLockAsync(ChildProcess run) => Eventually.IsTrueAsync("the process is paused without a lock", async _ =>
    {
        run.Send(Signal.Stop);
        await Eventually.IsTrueAsync("it is paused", () => File.ReadAllText($"/proc/{run.Id}/status").Contains("T (stopped)"));
        bool hasLock = File.ReadLines("/proc/locks").Any(line => line.Contains("POSIX") && line.Contains($" {run.Id} "));
        if (hasLock) run.Send(Signal.Continue);
        return !hasLock;
    });

    private static async Task FollowsCrashAsync(int commands, string[] options)
    {
        using TakeoverCandidates candidates = new("e", options);
        await using ChildProcess first = candidates.Start("first");
        CommandStart[] old = await StartsAsync(first, commands);
        await using ChildProcess second = candidates.Start("second");
        await ReadyAsync(second);

        first.Send(Signal.Kill);

        long highest = old.Max(start => start.Token);
        (await StartsAsync(second, commands)).ShouldAllBe(start => !start.Overlaps && start.Token > highest);
        await NoticeAsync(second, "evicted 'first'");
    }

    /// <param name="election">Names the case.</param>
    /// <param name="fault">Gets the leader's <c>tenure run</c> and the id of its guard.</param>
    /// <param name="end">Ends what is left of them. The command ends with its input.</param>
    private async Task EvictsOnlyAfterAsync(string election, Action<ChildProcess, int> fault, Action<ChildProcess, int> end)
    {
        using TakeoverCandidates candidates = new(election, Place(election));
        await using ChildProcess first = candidates.Start("first");
        CommandStart old = await StartOfAsync(first);
        await using ChildProcess second = candidates.Start("second");
        await ReadyAsync(second);

        fault(first, old.Guard);
        try
        {
            // This notice takes two connections without a greeting, which is far longer than an eviction would take.
            await using ChildProcess witness = candidates.Start("witness");
            await NoticeAsync(witness, "cannot reach the leader 'first'");
            second.Output.Lines.ShouldBeEmpty(election);
        }
        finally
        {
            end(first, old.Guard);
            await first.WriteToEndAsync("");
        }

        (await StartOfAsync(second)).Token.ShouldBeGreaterThan(old.Token);
    }

    private string[] Place(string election) => ["--backend", "sqlite", "--connection", $"Data Source={_folder[election + ".db"]}"];
}
