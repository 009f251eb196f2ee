using System.Globalization;

namespace Tenure.Testing;

/// <summary><c>tenure run</c> and the other commands for an election, where one service holds it.</summary>
public abstract class RunSuite
{
    private readonly string _election = $"nightly-{Guid.NewGuid():N}";

    /// <summary>
    /// Whether a successor leads as soon as the leader's process is gone. Then it is the machine's lock file that makes
    /// it wait for the orphaned command.
    /// </summary>
    protected virtual bool NeedsMachineLock => false;

    /// <summary>A lease that the service grants, and that no test waits for.</summary>
    protected virtual int LongLeaseSeconds => 1200;

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_command_runs_while_its_candidate_leads_and_the_next_one_follows_a_signal_and_a_crash()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess first = Run(place, "first");
        long token = await TokenAsync(first);
        await using ChildProcess second = Run(place, "second");
        string waiting = $"tenure: waiting: 'first' leads '{_election}' with token {token}";
        await second.Errors.WaitForAsync(line => line == waiting, "the second says whom it waits for");
        await using ChildProcess observer = TenureCommand.Start(["observe", _election, .. place]);
        await observer.Output.WaitForAsync(line => line == $"'first' leads '{_election}' with token {token}", "the first leads");

        first.Send(Signal.Terminate);
        (await first.WaitForExitAsync()).ShouldBe(143, first.Errors.ToString());
        long next = await TokenAsync(second);
        CommandOutput leader = await TenureCommand.RunAsync(["leader", _election, .. place]);
        await using ChildProcess third = Run(place, "third");
        second.Send(Signal.Kill);
        long last = await TokenAsync(third);

        leader.Text.ShouldBe($"'second' leads '{_election}' with token {next}", leader.ErrorText);
        next.ShouldBeGreaterThan(token);
        last.ShouldBeGreaterThan(next);
        await observer.Output.WaitForAsync(line => line == $"'third' leads '{_election}' with token {last}", "the third leads");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task With_a_fast_takeover_the_next_command_starts_without_waiting_for_the_lease_and_after_the_old_one()
    {
        using TakeoverCandidates candidates = new(_election, await PlaceAsync());
        string options = $"--lease {LongLeaseSeconds} --fast-takeover-endpoint 127.0.0.1:0";
        await using ChildProcess first = candidates.Start("first", options);
        CommandStart old = await TakeoverCandidates.StartOfAsync(first);
        await using ChildProcess second = candidates.Start("second", options);
        if (!NeedsMachineLock) await TakeoverCandidates.ReadyAsync(second);

        first.Send(Signal.Kill);

        CommandStart next = await TakeoverCandidates.StartOfAsync(second);
        next.Token.ShouldBeGreaterThan(old.Token);
        next.Overlaps.ShouldBeFalse();
        if (!NeedsMachineLock) await TakeoverCandidates.NoticeAsync(second, $"evicted 'first' with token {old.Token} as crashed");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Who_is_made_to_resign_has_his_command_ended()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess run = Run(place, "first");
        long token = await TokenAsync(run);

        CommandOutput resign = await TenureCommand.RunAsync(["resign", _election, .. place]);

        resign.Text.ShouldBe($"'first' no longer leads '{_election}' (token {token})", resign.ErrorText);
        (await run.WaitForExitAsync()).ShouldBe(4, run.Errors.ToString());
        CommandOutput again = await TenureCommand.RunAsync(["resign", _election, .. place]);
        again.ErrorText.ShouldMatch($"^tenure: nobody leads '{_election}' (in|on) ");
    }

    [SkippableFact]
    public async Task A_command_that_is_not_to_wait_is_skipped_where_another_leads_and_leaves_nothing_behind()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess leader = Run(place, "first");
        long token = await TokenAsync(leader);

        CommandOutput skipped = await TryAsync(place), silent = await TryAsync(place, "--conflict-exit-code", "0");
        leader.Send(Signal.Terminate);
        await leader.WaitForExitAsync();
        CommandOutput ran = await TryAsync(place);

        skipped.ErrorText.ShouldBe($"tenure: the command is skipped: 'first' leads '{_election}' with token {token}");
        (skipped.ExitCode, skipped.Text).ShouldBe((5, ""));
        (silent.ExitCode, silent.Text, silent.ErrorText).ShouldBe((0, "", ""));
        (ran.ExitCode, ran.Text).ShouldBe((0, "ran"), ran.ErrorText);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_crashed_has_no_command_skipped_for_longer_than_its_lease()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess leader = Run(place, "first");
        await TokenAsync(leader);

        leader.Send(Signal.Kill);

        using PeriodicTimer pace = new(TimeSpan.FromSeconds(1)); // Each try is a process.
        await Eventually.IsTrueAsync("a command runs", async cancellationToken =>
            await pace.WaitForNextTickAsync(cancellationToken) && (await TryAsync(place)).ExitCode == 0);
    }

    [SkippableFact]
    public async Task Of_several_commands_that_are_not_to_wait_and_start_at_once_one_runs()
    {
        string[] place = await PlaceAsync();
        ChildProcess[] all = [.. Enumerable.Range(0, 3).Select(
            _ => TenureCommand.Start(["run", _election, .. place, "--no-wait", "--", "sh", "-c", "echo ran; read line"]))];
        try
        {
            await Eventually.IsTrueAsync("all but one are skipped", () => all.Count(each => each.HasExited) >= all.Length - 1);
            all.Where(each => each.HasExited).ShouldAllBe(each => each.ExitCode == 5 && each.Output.Lines.Count == 0);
            ChildProcess winner = all.Single(each => !each.HasExited);
            await winner.Output.WaitForLinesAsync(1);
            await winner.WriteToEndAsync("end\n");

            (await winner.WaitForExitAsync()).ShouldBe(0, winner.Errors.ToString());
        }
        finally
        {
            foreach (ChildProcess each in all) await each.DisposeAsync();
        }
    }

    [SkippableFact]
    public async Task A_job_is_listed_and_runs_when_another_process_requests_it()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess run = TenureCommand.Start(
            ["run", _election, .. place, "--candidate", "first", "--schedule", "0 0 29 2 *", "--", "sh", "-c", "echo $TENURE_ATTEMPT"]);
        await run.Errors.WaitForAsync(line => line.Contains("next tick", StringComparison.Ordinal), "it has claimed the job");

        CommandOutput request = await TenureCommand.RunAsync(["schedule", _election, .. place, "--run-now"]);

        request.Text.ShouldBe($"'{_election}' will run now on 'first'", request.ErrorText);
        (await run.Output.WaitForLinesAsync(1)).ShouldBe(["1"]);
        CommandOutput list = await TenureCommand.RunAsync(["schedule", .. place]);
        list.Lines.Count(line => line.StartsWith($"{_election} ", StringComparison.Ordinal)).ShouldBe(1, list.ErrorText);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task An_election_a_job_and_a_group_are_shared_with_the_previous_release()
    {
        string[] place = await PlaceAsync();
        await RollingUpgrade.OfElectionAsync(place);
        await RollingUpgrade.OfJobAsync(place);
        await RollingUpgrade.OfGroupAsync(place);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_name_of_the_previous_release_changes_its_kind()
    {
        string[] place = await PlaceAsync();
        await Task.WhenAll(KindChanges.FromLeaderToGroupAndBackAsync(place), KindChanges.FromGroupToJobAndBackAsync(place));
    }

    /// <summary>The options that say where, of a service that serves; skips the test where there is none.</summary>
    protected abstract Task<string[]> PlaceAsync();

    private protected static async Task<long> TokenAsync(ChildProcess run)
    {
        Task<IReadOnlyList<string>> lines = run.Output.WaitForLinesAsync(1);
        await Task.WhenAny(lines, run.WaitForExitAsync());
        run.HasExited.ShouldBeFalse(run.Errors.ToString());
        return long.Parse((await lines)[0], CultureInfo.InvariantCulture);
    }

    private Task<CommandOutput> TryAsync(string[] place, params string[] options) =>
        TenureCommand.RunAsync(["run", _election, .. place, "--no-wait", .. options, "--", "echo", "ran"]);

    private ChildProcess Run(string[] place, string candidate) => TenureCommand.Start(
        ["run", _election, .. place, "--candidate", candidate, "--lease", "6", "--", "sh", "-c", "echo $TENURE_TOKEN; exec sleep 600"]);
}
