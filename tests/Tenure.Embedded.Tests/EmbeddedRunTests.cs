using System.Globalization;

namespace Tenure.Embedded.Tests;

/// <summary><c>tenure run</c> where its own processes are the cluster.</summary>
[Trait("Category", "All")]
public sealed class EmbeddedRunTests : IAsyncLifetime, IDisposable
{
    private readonly NodeSet _set = new();
    private readonly Dictionary<string, ChildProcess> _runs = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (ChildProcess run in _runs.Values) await run.DisposeAsync();
    }

    public void Dispose() => _set.Dispose();

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_command_runs_while_its_candidate_leads_and_the_next_one_follows_a_signal_and_a_crash()
    {
        foreach (string name in NodeSet.Names) Start(name);
        (string first, long token) = await LeaderAsync(above: 0);

        _runs[first].Send(Signal.Terminate);
        (await _runs[first].WaitForExitAsync()).ShouldBe(143, _runs[first].Errors.ToString());
        (string second, long next) = await LeaderAsync(above: token);
        Start(first); // Two of three are needed, and the next one is about to go.
        _runs[second].Send(Signal.Kill);
        (string third, _) = await LeaderAsync(above: next);

        second.ShouldNotBe(first);
        third.ShouldNotBe(second);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Without_a_majority_the_command_is_asked_to_end_while_the_lease_still_lasts()
    {
        foreach (string name in NodeSet.Names) Start(name, "trap 'echo asked; exit' TERM; echo $TENURE_TOKEN; sleep 600 & wait", lease: 15);
        (string leader, _) = await LeaderAsync(above: 0);

        foreach (string other in NodeSet.Names.Where(name => name != leader)) _runs[other].Send(Signal.Kill);

        (await _runs[leader].WaitForExitAsync()).ShouldBe(4, _runs[leader].Errors.ToString());
        _runs[leader].Output.Lines[^1].ShouldBe("asked");
    }

    [Fact]
    public async Task A_member_that_waits_for_a_majority_is_notified()
    {
        Start("a");

        // On a busy machine, the member may first warn that it stalled or that its disk is slow.
        string waiting = await _runs["a"].Errors.WaitForAsync(
            line => line.Contains("Election", StringComparison.Ordinal), "it says what it waits for");

        waiting.ShouldStartWith("tenure: Election 'nightly': the campaign failed: the embedded member 'a': ");
    }

    private async Task<(string Name, long Token)> LeaderAsync(long above) => await await Task.WhenAny(_runs.Select(
        async run => (run.Key, Token(await run.Value.Output.WaitForAsync(line => Token(line) > above, $"'{run.Key}' leads")))));

    private static long Token(string line) => long.Parse(line, CultureInfo.InvariantCulture);

    /// <param name="lease">In seconds.</param>
    private void Start(string name, string script = "echo $TENURE_TOKEN; exec sleep 600", int lease = 6) =>
        _runs[name] = TenureCommand.Start(
            "run", "nightly", "--peers", string.Join(',', _set.Peers.Select(peer => $"{peer.Key}={peer.Value}")), "--name", name,
            "--data-dir", Path.Combine(_set.Folder, name), "--lease", $"{lease}", "--", "sh", "-c", script);
}
