using static Tenure.AspNetCore.Tests.ReplicatedLog;

namespace Tenure.AspNetCore.Tests;

/// <summary>Pauses and kills members of the sample while clients write.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class ReplicatedLogFaultTests
{
    [Fact]
    public async Task No_confirmed_entry_is_lost_when_members_are_paused_and_killed()
    {
        await using ReplicatedLog log = new("a", "b", "c");
        log.StartWriters();
        GroupSnapshot start = await log.WaitForAsync("all are in sync", group => FollowersIn(group).Length == 2);
        await log.WaitForWritesAsync();

        ChildProcess follower = log[NameOf(FollowersIn(start)[0])];
        follower.Send(Signal.Stop);
        await log.WaitForWritesAsync();
        follower.Send(Signal.Continue);

        string owner = "";
        foreach (Signal signal in (Signal[])[Signal.Stop, Signal.Kill])
        {
            // On a busy machine, the owner could otherwise remove its followers just before the signal.
            (GroupSnapshot group, Action thaw) = await log.FreezeAsync(followers: 2);
            log[owner = NameOf(OwnerIn(group)!)].Send(signal);
            thaw();
            await log.WaitForAsync("a follower takes over", next => OwnerIn(next) is { } member && NameOf(member) != owner);
            if (signal == Signal.Kill) log.Start(owner);
            else log[owner].Send(Signal.Continue);
            await log.WaitForWritesAsync();
        }

        await log.StopWritersAsync();
        string[] entries = await log.ReadAsync(owner);
        entries.ShouldBeUnique();
        log.Confirmed.Except(entries).ShouldBeEmpty();
    }

    /// <summary>If the owner confirmed first, the follower would take over without these entries.</summary>
    [Fact]
    public async Task An_owner_that_cannot_remove_its_follower_confirms_nothing_without_it()
    {
        await using ReplicatedLog log = new("a", "b");
        log.StartWriters();
        await log.WaitForWritesAsync();
        (GroupSnapshot group, Action thaw) = await log.FreezeAsync(followers: 1);
        (string owner, string follower) = (NameOf(OwnerIn(group)!), NameOf(FollowersIn(group)[0]));

        await log.EndAsync(follower, Signal.Terminate);
        log.Start(follower);
        await log[follower].Output.WaitForAsync(line => line.Contains("Now listening on", StringComparison.Ordinal), "it listens");
        await log.EndAsync(owner, Signal.Kill);
        thaw();

        await log.WaitForWritesAsync();
        await log.StopWritersAsync();
        log.Confirmed.Except(await log.ReadAsync(follower)).ShouldBeEmpty();
    }
}
