using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

public sealed class PaceTests
{
    [Theory]
    [InlineData(2000, 20, 10)]
    [InlineData(12_000, 40, 30)]
    public void Names_start_in_batches(int count, int batch, int seconds)
    {
        SteppedGroup group = Of(1, []);
        group.SetNames(Many(count));
        group.Starts.ShouldBe(batch);
        group.Advance(seconds);
        group.Starts.ShouldBe(count);
    }

    [Fact]
    public void Slow_raises_slow_the_starts_down_but_do_not_stop_them()
    {
        SteppedGroup group = Of(1, []);
        group.HasSlowFences = true;
        group.SetNames(Many(300));
        group.Advance(9);
        group.Starts.ShouldBe(100);
        group.Advance(2);
        group.Starts.ShouldBe(200);
        group.Missing().Count.ShouldBe(300);
    }

    [Fact]
    public void A_new_name_starts_before_the_restarts_of_failing_ones()
    {
        SteppedGroup group = Of(1, Many(200));
        foreach (string name in group.Names) group.End(group.Members[0], SteppedGroup.KeyOf(name), WorkResult.Failed);
        group.Advance(0.3);
        group.SetNames([.. group.Names, "new"]);
        group.Advance(0.1);
        group.RunnerOf("new").ShouldNotBeNull();
        group.Loads[0].ShouldBeLessThan(100);
    }

    [Fact]
    public void A_new_name_does_not_wait_for_failing_ones_that_other_members_pass_on()
    {
        SteppedGroup group = Paced(rate: 10, Many(90, "broken"), members: 3);
        foreach (string name in Many(30, "new"))
        {
            group.SetNames([.. group.Names, name]);
            KeepFailing(group, "broken", steps: 5);
            group.RunnerOf(name).ShouldNotBeNull(name);
        }

        group.State.Events.ShouldContain(logged => logged.Kind == GroupEventKind.GivenBack);
    }

    [Fact]
    public void The_names_of_a_member_that_leaves_do_not_wait_for_all_failing_ones()
    {
        SteppedGroup group = Paced(rate: 10, [.. Many(200, "broken"), .. Many(6, "sound")], members: 2);
        SteppedMember leaving = group.Members[1];
        string[] moving = [.. Many(6, "sound").Where(name => group.RunnerOf(name) == leaving)];
        group.SetNames([.. group.Names.Where(name => group.RunnerOf(name) != leaving), .. moving]);
        KeepFailing(group, "broken", steps: 10);

        leaving.Core.Leave(group.Now);
        KeepFailing(group, "broken", steps: 40);

        moving.ShouldNotBeEmpty();
        moving.ShouldAllBe(name => group.RunnerOf(name) == group.Members[0]);
    }

    [Theory]
    [InlineData(80, 20, 10, false)]
    [InlineData(80, 20, 10, true)]
    [InlineData(1600, 400, null, false)]
    public void Names_that_keep_ending_do_not_starve_those_that_failed_once(int broken, int sound, int? rate, bool returns)
    {
        WorkResult result = returns ? WorkResult.Returned : WorkResult.Failed;
        SteppedGroup group = Paced(rate, [.. Many(broken, "broken"), .. Many(sound, "sound")]);
        EndAll(group, "broken", result);
        group.Advance(0.1);
        EndAll(group, "sound", WorkResult.Failed);
        for (int step = 0; step < 105; step++)
        {
            group.Advance(0.1);
            EndAll(group, "broken", result);
        }

        group.Loads.ShouldBe([sound]);
    }

    [Fact]
    public void Paused_works_resume_in_the_order_of_their_waits()
    {
        SteppedGroup group = Paced(rate: 10, Many(20));

        // A restart needs a newer version of the record than the last start.
        group.Change(_ => { });
        MemberCore core = group.Members[0].Core;
        WorkKey[] keys = [.. group.Names.Select(SteppedGroup.KeyOf)];
        List<WorkEffect> effects = [];
        for (int step = 0; step < 300; step++)
        {
            MonotonicTime now = group.Now + TimeSpan.FromMilliseconds(10 * step);
            if (step < keys.Length) core.Paused(keys[step], WorkResult.Failed, now, "IOException");
            core.Step(now, effects);
            if (effects is [.., var last]) core.Progressed(last.Key, WorkProgress.Started);
        }

        effects.ShouldBe(keys.Select(key => new ResumePartition(key)));
    }

    [Fact]
    public void New_names_and_restarts_share_the_turns()
    {
        SteppedGroup group = Paced(rate: 10, Many(10, "old"));
        EndAll(group, "old", WorkResult.Failed);
        group.Advance(0.3);
        group.SetNames([.. group.Names, .. Many(100, "new")]);
        group.Advance(2);
        group.Members[0].Running.Keys.Count(key => key.Name!.StartsWith('o')).ShouldBe(10);
        group.Loads[0].ShouldBeGreaterThanOrEqualTo(19);
    }

    [Fact]
    public void A_restart_does_not_wait_for_the_slow_raises_of_new_names()
    {
        SteppedGroup group = Paced(rate: null, ["old"]);
        group.HasSlowFences = true;
        group.SetNames(["old", .. Many(300)]);
        group.Advance(1);
        EndAll(group, "old", WorkResult.Failed);
        group.Advance(0.6);
        group.RunnerOf("old").ShouldNotBeNull();
    }

    [Fact]
    public void A_restart_that_waits_long_for_its_turn_is_reported()
    {
        SteppedGroup group = Paced(rate: 1, Many(20));
        EndAll(group, "tenant", WorkResult.Failed);
        group.Advance(10);
        group.Missing().Count.ShouldBe(0);
        group.Advance(2);
        group.Missing().Count.ShouldBe(8);
    }

    [Fact]
    public void A_write_does_not_shrink_the_batches_of_a_long_queue()
    {
        StartPacer pacer = new(startsPerSecond: null);
        List<Work> works = [.. Many(9000).Select(name => new Work(new(0, name)) { WaitingSince = MonotonicTime.Zero })];
        pacer.Admit(works, works, MonotonicTime.Zero).Count.ShouldBe(30);
        pacer.Admit([], works, MonotonicTime.Zero);
        pacer.Admit(works[..100], works, pacer.NextBatchAt).Count.ShouldBe(30);
    }

    [Fact]
    public void A_name_that_no_other_member_lists_restarts_while_others_keep_moving()
    {
        SteppedGroup group = Of(2, Many(40));
        SteppedMember owner = group.Members[0];
        group.List(owner, [.. group.Names, "own"]);
        group.Advance(60);
        group.End(owner, SteppedGroup.KeyOf("own"), WorkResult.Resigned);
        for (int step = 0; step < 10; step++)
        {
            group.End(owner, owner.Running.Keys.First(key => key.Name != "own"), WorkResult.Resigned);
            group.Advance(0.2);
        }

        group.RunnerOf("own").ShouldBe(owner);
    }

    [Theory]
    [InlineData(400, 25)]
    [InlineData(3000, 105)]
    public void A_member_that_leaves_gives_its_names_in_batches_and_none_waits(int count, int maxBatch)
    {
        SteppedGroup group = Of(1, Many(count));
        SteppedMember next = group.Join();
        group.Members[0].Core.Leave(group.Now);
        group.Run();
        for (int step = 1; step <= 31; step++)
        {
            group.Loads.Sum().ShouldBe(count);
            next.Running.Count.ShouldBeLessThanOrEqualTo(step * maxBatch);
            group.Advance(0.1);
        }

        group.Members.ShouldBe([next]);
    }

    private static SteppedGroup Paced(int? rate, string[] names, int members = 1)
    {
        SteppedGroup group = new(GroupLayout.Names) { Names = names, StartsPerSecond = rate };
        while (group.Members.Count < members) group.Join();
        group.Advance(30);
        return group;
    }

    private static void KeepFailing(SteppedGroup group, string prefix, int steps)
    {
        for (int step = 0; step < steps; step++)
        {
            EndAll(group, prefix, WorkResult.Failed);
            group.Advance(0.1);
        }
    }

    private static void EndAll(SteppedGroup group, string prefix, WorkResult result)
    {
        foreach (SteppedMember member in group.Members)
        {
            foreach (WorkKey key in member.Running.Keys.Where(key => key.Name!.StartsWith(prefix, StringComparison.Ordinal)).ToArray())
            {
                member.Running.Remove(key);
                member.Core.Ended(key, result, group.Now, result == WorkResult.Failed ? "IOException" : null);
            }
        }

        group.Run();
    }
}
