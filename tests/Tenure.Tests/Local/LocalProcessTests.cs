using System.Diagnostics;

namespace Tenure.Tests.Local;

/// <summary>Elections in a directory among processes that are killed, stopped and asked to end.</summary>
public sealed class LocalProcessTests : IDisposable
{
    /// <summary>So long that whoever leads within a test's deadline cannot have waited for its end.</summary>
    private static readonly TimeSpan Unending = TimeSpan.FromMinutes(30);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_is_killed_is_followed_at_once()
    {
        await using ChildProcess first = await LeadingAsync("a", Unending);
        await using ChildProcess second = await StandingAsync("b", Unending);

        first.Send(Signal.Kill);

        Token(await LeadsAsync(second)).ShouldBeGreaterThan(Token(await LeadsAsync(first)));
    }

    [SkippableFact]
    public async Task A_leader_in_a_container_with_a_boot_id_of_its_own_is_left_alone_while_it_lives_and_followed_at_once()
    {
        await File.WriteAllTextAsync(_folder["boot"], $"{Guid.NewGuid()}\n");
        await using ChildProcess contained = LocalWorker.StartInContainer(_folder["elections"], "a", Unending, _folder["boot"]);
        await LeadsAsync(contained);
        await using ChildProcess second = await StandingAsync("b", Unending);
        await Eventually.IsTrueAsync("it waits for the leader", () => LocalWorker.IsInLine(_folder["elections"]));
        second.Output.Lines.ShouldBe(["stands"]);

        contained.Send(Signal.Kill);

        Token(await LeadsAsync(second)).ShouldBeGreaterThan(Token(await LeadsAsync(contained)));
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_process_that_a_killed_leader_has_started_does_not_keep_the_election()
    {
        await using ChildProcess first = await LeadingAsync("a", Unending);
        await first.WriteLineAsync(LocalWorker.Spawn);
        string spawned = await first.Output.WaitForAsync(line => line.StartsWith("spawned "), "a process of the leader's");
        using Process child = Process.GetProcessById(int.Parse(spawned.Split(' ')[1]));
        try
        {
            await using ChildProcess second = await StandingAsync("b", Unending);
            first.Send(Signal.Kill);
            await LeadsAsync(second);
            child.HasExited.ShouldBeFalse();
        }
        finally
        {
            child.Kill();
        }
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_is_asked_to_end_resigns_and_is_followed_at_once()
    {
        await using ChildProcess first = await LeadingAsync("a", Unending);
        await using ChildProcess second = await StandingAsync("b", Unending);

        first.Send(Signal.Terminate);

        (await first.WaitForExitAsync()).ShouldBe(0);
        Token(await LeadsAsync(second)).ShouldBeGreaterThan(Token(await LeadsAsync(first)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_warms_up_and_leaves_nothing_of_it_behind(bool endsMeanwhile)
    {
        string temporary = Directory.CreateDirectory(_folder["temporary"]).FullName;
        TaskCompletionSource hasBegun = new(TaskCreationOptions.RunContinuationsAsynchronously), isOver =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        using FileSystemWatcher folders = new(temporary, "tenure-warm-up-*");
        folders.Created += (_, _) => hasBegun.TrySetResult();
        DirectoryInfo killed = Directory.CreateDirectory(Path.Combine(temporary, "tenure-warm-up-of-a-killed-process"));
        killed.LastWriteTimeUtc = DateTime.UtcNow - TimeSpan.FromHours(1);
        folders.Deleted += (_, deleted) =>
        {
            if (deleted.Name != killed.Name) isOver.TrySetResult();
        };
        folders.EnableRaisingEvents = true;

        await using ChildProcess worker = LocalWorker.Start(
            _folder["elections"], "a", Unending, new Dictionary<string, string> { ["TMPDIR"] = temporary });

        // On a busy machine the warm-up can begin first, and a signal during the campaign makes the worker crash.
        await worker.Output.WaitForAsync(line => line.StartsWith("leads"), "the worker leads");
        await hasBegun.Task.WaitAsync(Eventually.Deadline);
        if (endsMeanwhile)
        {
            worker.Send(Signal.Terminate);
            await worker.WaitForExitAsync();
        }

        await isOver.Task.WaitAsync(Eventually.Deadline);
        Directory.EnumerateFileSystemEntries(temporary).ShouldBeEmpty();
        Directory.EnumerateFiles(_folder["elections"], "*.claim", SearchOption.AllDirectories).Count().ShouldBe(1);
        worker.Output.Lines.Where(line => line.StartsWith("leads")).ShouldBe(["leads 1"]);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_that_was_stopped_for_longer_than_its_lease_is_followed_knows_it_at_once_and_writes_nothing_more()
    {
        // The lease must outlast the start of both processes on a busy machine, or it ends before the pause.
        TimeSpan lease = TimeSpan.FromSeconds(8);
        FencedDirectory fenced = await FencedDirectory.ProvisionAsync(_folder["fenced"], LocalWorker.Election);
        await using ChildProcess first = await LeadingAsync("a", lease);
        await first.WriteLineAsync(LocalWorker.Write + fenced.Path);
        await first.Output.WaitForAsync(line => line == "written", "a write");
        await using ChildProcess second = await StandingAsync("b", lease);

        first.Send(Signal.Stop);
        await LeadsAsync(second);
        await second.WriteLineAsync(LocalWorker.Write + fenced.Path);
        await second.Output.WaitForAsync(line => line == "written", "the next leader's write");
        await first.WriteLineAsync(LocalWorker.Remaining);
        await first.WriteLineAsync(LocalWorker.Write + fenced.Path);
        first.Send(Signal.Continue);

        (await first.Output.WaitForAsync(line => line.StartsWith("remaining "), "what remains")).ShouldBe("remaining 0");
        await first.Output.WaitForAsync(line => line == "lost Paused", "the loss");
        await first.Output.WaitForAsync(line => line == "refused StaleToken", "a write that is refused");
        (await fenced.GetStatusAsync()).Highest!.Holder.ShouldBe("b");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Of_candidates_that_are_killed_in_turn_each_leads_with_a_higher_token()
    {
        int standbys = TestRun.Choose(2, 4);
        List<long> tokens = [];
        List<ChildProcess> line = [await LeadingAsync("z", Unending)];
        for (int i = 0; i < standbys; i++) line.Add(await StandingAsync($"{i}", Unending));
        while (line.Count > 0)
        {
            Task<string>[] leading = [.. line.Select(LeadsAsync)];
            ChildProcess leader = line[Array.IndexOf(leading, await Task.WhenAny(leading))];
            tokens.Add(Token(await LeadsAsync(leader)));
            line.Count(candidate => candidate.Output.Lines.Any(text => text.StartsWith("leads "))).ShouldBe(1);
            line.Remove(leader);
            await leader.DisposeAsync();
        }

        tokens.ShouldBe(tokens.Order().Distinct());
        tokens.Count.ShouldBe(standbys + 1);
    }

    [SkippableFact]
    public async Task A_directory_that_this_user_may_not_write_to_is_refused()
    {
        await Unprivileged.RequireAccessAsync(typeof(LocalWorker).Assembly.Location);
        CommandOutput output = await Command.RunAsync(
            "setpriv",
            [
                "--reuid",
                "65534",
                "--clear-groups",
                "dotnet",
                "exec",
                typeof(LocalWorker).Assembly.Location,
                LocalWorker.Verb,
                _folder["elections"],
                "a",
                "0:0:10",
            ]);

        output.ErrorText.ShouldContain($"the elections' directory '{_folder["elections"]}' must be writable for this user");
    }

    private static Task<string> LeadsAsync(ChildProcess worker) =>
        worker.Output.WaitForAsync(line => line.StartsWith("leads "), "a leadership");

    private static long Token(string leads) => long.Parse(leads.Split(' ')[1]);

    private async Task<ChildProcess> LeadingAsync(string candidate, TimeSpan lease)
    {
        ChildProcess worker = LocalWorker.Start(_folder["elections"], candidate, lease);
        await LeadsAsync(worker);
        return worker;
    }

    private async Task<ChildProcess> StandingAsync(string candidate, TimeSpan lease)
    {
        ChildProcess worker = LocalWorker.Start(_folder["elections"], candidate, lease);
        await worker.Output.WaitForAsync(line => line == "stands", "a candidate");
        return worker;
    }
}
