namespace Tenure.Embedded.Tests.Processes;

/// <summary>An embedded cluster of three processes that are killed, stopped and asked to end.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class ProcessTests : IAsyncLifetime
{
    private readonly List<WorkerCluster> _clusters = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (WorkerCluster cluster in _clusters) await cluster.DisposeAsync();
    }

    [Fact]
    public async Task Leaders_that_are_killed_in_turn_are_followed_each_time_and_come_back_as_members()
    {
        WorkerCluster cluster = Start(TimeSpan.FromSeconds(2));
        (string name, long token) = await cluster.LeaderAsync();
        for (int kill = 0; kill < TestRun.Choose(2, 5); kill++)
        {
            string killed = name;
            await cluster.Workers[killed].DisposeAsync();
            (name, token) = await cluster.LeaderAsync(above: token, butNot: killed);

            // The next leader is killed too: without this one's vote, given by a log that has caught up, nobody would follow.
            cluster.Start(killed);
            await cluster.Workers[killed].Output.WaitForAsync(line => line == "stands", "a candidate");
        }
    }

    [Fact]
    [Trait("Category", "Long")] // The sample and `tenure run` hand over too.
    public async Task A_leader_that_is_asked_to_end_hands_over()
    {
        WorkerCluster cluster = Start(TimeSpan.FromSeconds(5));
        (string first, long token) = await cluster.LeaderAsync();

        cluster.Workers[first].Send(Signal.Terminate);

        (await cluster.Workers[first].WaitForExitAsync()).ShouldBe(0);
        (await cluster.LeaderAsync(above: token, butNot: first)).Token.ShouldBeGreaterThan(token);
    }

    [Fact]
    public async Task A_leader_that_was_stopped_is_followed_knows_it_at_once_and_writes_nothing_more()
    {
        WorkerCluster cluster = Start(TimeSpan.FromSeconds(2));
        (string name, long token) = await cluster.LeaderAsync();
        FencedDirectory fenced = await FencedDirectory.ProvisionAsync(Path.Combine(cluster.Folder, "fenced"), Worker.Election);
        ChildProcess first = cluster.Workers[name];
        await first.WriteLineAsync(Worker.Write + fenced.Path);
        await first.Output.WaitForAsync(line => line == "written", "a write");

        first.Send(Signal.Stop);
        (string next, _) = await cluster.LeaderAsync(above: token, butNot: name);
        await cluster.Workers[next].WriteLineAsync(Worker.Write + fenced.Path);
        await cluster.Workers[next].Output.WaitForAsync(line => line == "written", "the next leader's write");
        await first.WriteLineAsync(Worker.Remaining);
        await first.WriteLineAsync(Worker.Write + fenced.Path);
        first.Send(Signal.Continue);

        (await first.Output.WaitForAsync(line => line.StartsWith("remaining "), "what remains")).ShouldBe("remaining 0");
        await first.Output.WaitForAsync(line => line.StartsWith("lost "), "the loss");
        await first.Output.WaitForAsync(line => line == "refused StaleToken", "a write that is refused");
        (await fenced.GetStatusAsync()).Highest!.Holder.ShouldBe(next);
    }

    private WorkerCluster Start(TimeSpan electionTimeout)
    {
        WorkerCluster cluster = new(electionTimeout);
        _clusters.Add(cluster);
        return cluster;
    }
}
