using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Tenure.Cli.Tests.Run;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Partitions;

[Trait("Category", "All")]
public sealed class PartitionsCommandTests : IDisposable
{
    private readonly GroupProcesses _group = new();

    public void Dispose() => _group.Dispose();

    [Fact]
    public async Task Ten_thousand_partitions_take_a_few_lines_and_are_all_in_the_json()
    {
        using IHost a = await _group.JoinAsync("[red]a", 10_000), b = await _group.JoinAsync("b", 10_000);
        GroupSnapshot group = await _group.OwnAsync(5000, 5000);

        CommandOutput text = await _group.PartitionsAsync();
        JsonNode json = JsonNode.Parse((await _group.PartitionsAsync("--json")).Text)!;
        CommandOutput key = await _group.PartitionsAsync("--key", "customer-42");

        text.Lines.Count.ShouldBeLessThan(20);
        text.Lines.ShouldAllBe(line => line.Length < 120);
        text.Text.ShouldMatch(@"\[red\]a +\d +active +5000 ");
        text.Text.ShouldContain("'b' joined");
        json["members"]!.AsArray().SelectMany(member => member!["partitions"]!.AsArray()).Select(each => (int)each!).Order()
            .ShouldBe(Enumerable.Range(0, 10_000));
        int partition = group.PartitionOf("customer-42");
        key.Lines.ShouldBe([$"'customer-42' is in partition {partition}, which '{group.OwnerOf(partition)}' owns"]);
        await Task.WhenAll(a.StopAsync(), b.StopAsync());
    }

    [Fact]
    public async Task One_of_two_members_with_the_same_name_is_drained_by_its_seat_and_a_watch_shows_that()
    {
        using IHost a = await _group.JoinAsync("web", 4), b = await _group.JoinAsync("web", 4);
        int seat = (await _group.OwnAsync(2, 2)).Members[0].Seat;
        await using ChildProcess watch = TenureCommand.Start(_group.Arguments("--watch"));
        await watch.Output.WaitForLinesAsync(1);

        await _group.ShouldSayAsync(2, "2 members of 'orders' have the name 'web'; add --seat", "--drain", "web");
        await _group.ShouldSayAsync(0, "'web' is drained", "--drain", "web", "--seat", $"{seat}");

        (await _group.Group.GetAsync()).OwnerOf(0)!.Seat.ShouldNotBe(seat);
        await watch.Output.WaitForAsync(line => line.EndsWith(": 'web' 0, 'web' 4", StringComparison.Ordinal), "the result");
        watch.Output.ToString().ShouldContain("'web' was drained (2 partitions)");
        await Task.WhenAll(a.StopAsync(), b.StopAsync());
    }

    [Fact]
    public async Task A_partition_without_a_replica_in_sync_stays_and_then_needs_a_choice()
    {
        using IHost a = await _group.JoinAsync("a", 1, hasReplicas: true);
        await _group.OwnAsync(1);
        using IHost b = await _group.JoinAsync("b=c", 1, hasReplicas: true);

        await _group.ShouldSayAsync(1, "'a' keeps 1 partition that no other member can take now: 0", "--drain", "a");
        await a.StopAsync();
        await _group.OwnAsync(0);
        await _group.ShouldSayAsync(0, " (absent)");
        await _group.ShouldSayAsync(0, "confirmed data that it lacks is lost", "--choose", "0=b=c");

        await _group.OwnAsync(1);
        await b.StopAsync();
    }

    [Fact]
    public async Task A_crashed_last_member_is_shown_as_expired_and_only_then_can_the_group_be_reset()
    {
        await using ChildProcess run = _group.Start("a", "--partitions 1 --settle-time 0", $"{GroupProcesses.Announce}; exec sleep 600");
        await GroupProcesses.StartsAsync(run, 1);
        await _group.ShouldSayAsync(0, "are above 900000000000000", "--raise-above", "900000000000000");
        (await GroupProcesses.StartsAsync(run, 2))[1].Token.ShouldBeGreaterThan(900_000_000_000_000);
        await _group.ShouldSayAsync(2, "'a' still has its lease", "--reset");

        run.Send(Signal.Kill);
        await run.WaitForExitAsync();

        await _group.ShouldSayAsync(0, "expired");
        await _group.ShouldSayAsync(0, "is reset", "--reset");
        (await _group.Group.GetAsync()).PartitionCount.ShouldBe(0);
    }

    [Fact]
    public async Task A_missing_group_and_a_damaged_one_are_one_line_each()
    {
        await _group.ShouldSayAsync(2, "there is no group 'orders' in ");
        await _group.Election.OpenRecord("group").TryWriteAsync("group 1\nrubbish"u8.ToArray(), expected: null, default);

        await _group.ShouldSayAsync(2, "is damaged", "--grow", "8");
        await _group.ShouldSayAsync(0, "is reset", "--reset");
    }
}
