using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

public sealed class CrashTests
{
    [Theory]
    [InlineData(3, 1, 0, 3)]
    [InlineData(3, 20, 0, 4)]
    [InlineData(3, 20, 10, 8)]
    [InlineData(5, 2000, 1, 6)]
    [InlineData(1, 2000, 0, 8)]
    public void A_name_that_ends_its_process_is_set_aside_and_all_others_run(int members, int count, int delay, int maxCrashes)
    {
        string[] pair = Neighbours(Math.Min(2, count));
        SteppedGroup group = Of(members, [.. pair, .. Many(count - pair.Length)]);
        CrashUntilSetAside(group, pair[0], delay).ShouldBeInRange(3, maxCrashes);

        group.Advance(11);
        group.Loads.Sum().ShouldBe(count - 1);
        group.SetAside().ShouldBe(new NameSample(1, [pair[0]]));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_name_is_set_aside_although_the_surviving_members_do_not_list_it(int count)
    {
        string[] names = Neighbours(count);
        SteppedGroup group = Of(2, names[1..]);
        for (int crashes = 0; !group.NamesRecord.IsSetAside(names[0]); crashes++)
        {
            crashes.ShouldBeLessThan(4);
            SteppedMember updated = group.Join(names: names);
            group.Advance(25);
            group.RunnerOf(names[0]).ShouldBe(updated);
            group.Crash(updated);
            group.Advance(10);
        }
    }

    [Theory]
    [InlineData(40, "tenant0")]
    [InlineData(100, "tenant1")]
    public void A_name_is_set_aside_although_it_waits_long_for_its_turn_to_start(int count, string name)
    {
        SteppedGroup group = new(GroupLayout.Names) { Names = Many(count), StartsPerSecond = 1 };
        group.Join();
        CrashUntilSetAside(group, name).ShouldBeLessThanOrEqualTo(6);
    }

    [Fact]
    public void A_known_name_that_crashes_again_neither_clears_nor_blames_other_suspects()
    {
        Suspect known = new(NameId.Of("known"), Crashes: 4, CrashedOn: 1, RunsOn: 3, Step: 2, Blames: 2);
        Suspect started = new(NameId.Of("started"), Crashes: 5, CrashedOn: 2, RunsOn: 3, Step: 1, Blames: 1);
        Suspect waiting = new(NameId.Of("waiting"), Crashes: 5, CrashedOn: 2);
        List<Suspect> suspects = [known, started, waiting];

        CrashRules.Count(suspects, member: 3, partitions: [7], TimeSpan.FromMinutes(5), date: 0);

        suspects[0].IsSetAside.ShouldBeTrue();
        suspects[1..].ShouldBe([started with { RunsOn = 0 }, waiting]);
    }

    [Fact]
    public void A_name_that_waits_for_its_step_is_reported_at_once_because_its_owner_may_not_live_long()
    {
        SteppedGroup group = Of(1, Many(4));
        for (int crashes = 0; crashes < 2; crashes++)
        {
            group.Join();
            group.Crash(group.Members[0]);
            group.Advance(0.5);
        }

        group.Loads.ShouldBe([1]);
        group.Missing().Count.ShouldBe(3);
    }

    [Fact]
    public void Suspects_that_run_on_a_member_without_a_report_move_without_steps()
    {
        SteppedGroup group = new(GroupLayout.Names) { Names = Many(4) };
        SteppedMember earlier = group.Join(isForbidden: true);
        group.Advance(10);
        Suspect[] suspects = [.. group.Names.Select(name => new Suspect(NameId.Of(name), Crashes: 3, CrashedOn: 1))];
        group.Store(group.NamesRecord.Next(date: 0) with { Suspects = [.. suspects] });

        group.Join();
        group.Leave(earlier);

        group.Loads.ShouldBe([4]);
    }

    [Fact]
    public void A_neighbour_with_more_crashes_from_the_past_does_not_hide_the_name()
    {
        string[] names = Neighbours(3);
        SteppedGroup group = Of(1, names);
        Suspect innocent = new(NameId.Of(names[0]), Crashes: 3, CrashedOn: 1, RunsOn: group.Members[0].Core.Self.Id);
        group.Store(group.NamesRecord.Next(date: 0) with { Suspects = [innocent] });
        CrashUntilSetAside(group, names[2]).ShouldBeLessThanOrEqualTo(7);
    }

    [Fact]
    public void An_earlier_suspect_is_not_blamed_for_a_new_one_that_starts_at_once()
    {
        string[] names = Neighbours(2);
        SteppedGroup group = Of(1, names);
        Suspect innocent = new(NameId.Of(names[0]), Crashes: 1, CrashedOn: 1, RunsOn: group.Members[0].Core.Self.Id);
        group.Store(group.NamesRecord.Next(date: 0) with { Suspects = [innocent] });
        CrashUntilSetAside(group, names[1]);
        group.RunnerOf(names[0]).ShouldNotBeNull();
    }

    [Fact]
    public void A_name_returns_after_a_time_that_doubles_or_when_it_is_released_and_is_then_forgotten()
    {
        SteppedGroup group = Of(3, Many(9));
        CrashUntilSetAside(group, "tenant0");
        group.Advance(299);
        group.RunnerOf("tenant0").ShouldBeNull();
        group.Advance(2);
        group.RunnerOf("tenant0").ShouldNotBeNull();

        CrashUntilSetAside(group, "tenant0").ShouldBe(1);
        group.Advance(500);
        group.RunnerOf("tenant0").ShouldBeNull();
        CrashRules.Release(group.NamesRecord, "tenant1").ShouldBeNull();
        group.Store(CrashRules.Release(group.NamesRecord, "tenant0")!.Next(date: 0));
        group.Run();
        group.RunnerOf("tenant0").ShouldNotBeNull();

        group.Advance(400);
        group.NamesRecord.Suspects.ShouldBeEmpty();
        group.ShouldBeIdle();
    }

    [Theory]
    [InlineData("outage")]
    [InlineData("deployment")]
    [InlineData("rare crash")]
    public void Other_ends_of_a_membership_delay_no_name(string end)
    {
        SteppedGroup group = Of(2, Many(4));
        for (int round = 0; round < 8; round++)
        {
            SteppedMember owner = group.RunnerOf("tenant0")!;
            if (end == "deployment") group.Leave(owner);
            else group.Crash(owner);
            group.Loads.Sum().ShouldBe(4);
            group.Join(former: end == "outage" ? owner : null);
            group.Advance(end == "rare crash" ? 100 : 1);
        }
    }

    /// <summary>A supervisor replaces each crashed process. Returns the number of crashes.</summary>
    private static int CrashUntilSetAside(SteppedGroup group, string name, int delay = 0)
    {
        int crashes = 0;
        for (int round = 0; !group.NamesRecord.IsSetAside(name); round++)
        {
            round.ShouldBeLessThan(2000);
            crashes.ShouldBeLessThan(20);
            group.Advance(0.25);
            if (group.RunnerOf(name) is not { } runner) continue;
            group.Advance(delay);
            if (group.RunnerOf(name) != runner) continue;
            group.Join();
            group.Crash(runner);
            crashes++;
        }

        return crashes;
    }
}
