using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Cli.Tests.Run;
using Tenure.Testing;
using Tenure.Testing.Elections;

namespace Tenure.Cli.Tests.Partitions;

/// <summary><c>tenure partitions</c> for a group of names.</summary>
[Trait("Category", "All")]
public sealed class NamesTests : IDisposable
{
    private readonly GroupProcesses _group = new();
    private volatile string[] _names = ["zeta", "a\u202Eb", .. Enumerable.Range(10, 23).Select(number => $"t{number}")];

    public void Dispose() => _group.Dispose();

    [Fact]
    public async Task A_name_that_is_set_aside_comes_first_and_is_released_and_a_refresh_finds_a_new_one()
    {
        await StoredSuspect.SetAsideAsync(_group.Election, "zeta");
        using IHost member = await JoinAsync();
        await RunAsync(24);

        string text = (await _group.PartitionsAsync()).Text;
        text.ShouldContain("24 of 25 running, 1 with a problem");
        text.ShouldMatch(@"web +\d +active +4096 +0-4095 +25\n");
        text.ShouldMatch(@"LAST ERROR\nzeta +web +set aside until \d{4}-.*\na\uFFFDb +web +running");
        text.ShouldContain("and 5 more, which --all shows");
        await _group.ShouldSayAsync(0, "\nt32 ", "--all");
        await _group.ShouldSayAsync(0, "which 'web' owns\nit is running, since ", "--key", "t10");
        JsonNode json = JsonNode.Parse((await _group.PartitionsAsync("--json")).Text)!;
        json["names"]!.AsArray().Select(name => $"{name!["state"]}")
            .ShouldBe(["setAside", .. Enumerable.Repeat("running", 24)]);

        await using ChildProcess unknown = TenureCommand.Start(_group.Arguments("--key", "nobody"));
        (await unknown.WaitForExitAsync()).ShouldBe(0);
        unknown.Errors.Lines.ShouldHaveSingleItem().ShouldContain("warning: no member reports the name 'nobody'");
        await _group.ShouldSayAsync(2, "no member reports the name 'Zeta'; did you mean 'zeta'?", "--release", "Zeta");
        await _group.ShouldSayAsync(0, "'zeta' is released", "--release", "zeta");
        _names = [.. _names, "new"];
        await _group.ShouldSayAsync(0, "read their lists", "--refresh");
        await RunAsync(26);
        await member.StopAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_drain_fails_while_no_other_member_lists_a_name_but_not_for_a_list_that_is_only_old()
    {
        _names = ["acme"];
        using IHost blue = await JoinAsync("blue", fixedNames: ["acme", "globex"]);
        await RunAsync(2);
        using IHost green = await JoinAsync("green");
        await _group.ShouldSayAsync(1, "'blue' keeps names that no other member lists", "--drain", "blue");

        _names = ["acme", "globex"];
        await _group.ShouldSayAsync(0, "'blue' is drained", "--drain", "blue");
        await Task.WhenAll(blue.StopAsync(), green.StopAsync());
    }

    [Fact]
    public async Task A_drain_says_for_which_name_it_waits()
    {
        _names = ["acme"];
        TaskCompletionSource release = new();
        using IHost blue = await JoinAsync("blue", stuckUntil: release.Task);
        await RunAsync(1);
        using IHost green = await JoinAsync("green");

        await using ChildProcess drain = TenureCommand.Start(_group.Arguments("--drain", "blue"));
        await Eventually.IsTrueAsync("it waits", () => drain.Errors.Lines.Count > 0);
        release.SetResult();

        (await drain.WaitForExitAsync()).ShouldBe(0);
        drain.Errors.Lines.ShouldBe(["tenure: waiting: the work of 'acme' was cancelled, and has not ended on 'blue'"]);
        await Task.WhenAll(blue.StopAsync(), green.StopAsync());
    }

    private Task RunAsync(int count) => Eventually.IsTrueAsync(
        $"{count} names run",
        async over => (await _group.Group.GetNamesAsync(over)).Names
            .Count(name => name.State == NameState.Running) == count);

    private Task<IHost> JoinAsync(string candidate = "web", string[]? fixedNames = null, Task? stuckUntil = null) =>
        _group.JoinAsync(candidate, builder => builder.RunForEachName(
            (_, _) => Task.FromResult<IEnumerable<string>>(fixedNames ?? _names),
            (_, _, _, lost) => stuckUntil ?? Task.Delay(Timeout.Infinite, lost),
            group =>
            {
                group.SettleTime = TimeSpan.Zero;
                group.NamesInterval = TimeSpan.FromHours(1);
            }));
}
