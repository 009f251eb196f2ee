using Tenure.Protocols.Groups;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>Plans and injects the faults and the changes of a group.</summary>
internal sealed class GroupFaults(RecordWorld world, GroupWorld group, RecordFleet<GroupProcess> fleet, RandomStream random)
{
    private const int MaxMembers = 6;

    private static readonly string[] MemberFaults = ["kill", "pause", "partition", "stop"];

    private static readonly string[] AllFaults =
    [
        .. MemberFaults, "outage", "record unreachable", "kill all", "join", "leave", "rolling restart", "clock jump", "wrong layout",
        "names changed",
    ];

    public void Plan()
    {
        for (int left = random.Below(12); left > 0; left--)
            world.Scheduler.At(DuringUnrest(), () => Inject(random.Pick(AllFaults), random.Pick(fleet.Current)));
        world.Scheduler.At(DuringUnrest(), () => group.LoseData(random));
        if (random.Chance(600)) _ = new GroupOperator(world, group, new ProcessClock(default));

        // Faults at random times would seldom hit a member whose write is under way.
        group.Writing = writer =>
        {
            TimeSpan delay = random.Between(TimeSpan.Zero, world.Scenario.MaxLatency * 2);
            if (random.Chance(group.Scenario.AmbushPermille))
                world.Scheduler.After(delay, () => Inject(random.Pick(MemberFaults), writer));
        };
    }

    private TimeSpan DuringUnrest() => random.Between(TimeSpan.Zero, world.Scenario.Unrest);

    private void Inject(string kind, GroupProcess member)
    {
        if (world.IsCalm || member.IsDead) return;
        if (kind is "kill" or "pause" or "partition" or "outage")
            fleet.Inject(kind, member, world.UntilCalm(random.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(8))));
        else if (TryChange(kind, member))
            world.CountFault(kind, kind is "stop" or "leave" or "clock jump" or "record unreachable" ? member.Name : "the group");
    }

    private bool TryChange(string kind, GroupProcess member)
    {
        // After a loss of data, tokens rest on the date, and the first member decides the layout.
        bool keepsData = world.Scenario.Loss == DataLoss.None;
        switch (kind)
        {
            case "stop":
                member.Stop();
                fleet.Replace(member);
                return true;
            case "record unreachable":
                member.DataCutUntil = world.Scheduler.Now + world.UntilCalm(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(25)));
                return true;
            case "kill all":
                foreach (GroupProcess victim in fleet.Current.ToArray()) fleet.Inject("kill", victim, TimeSpan.Zero);
                return true;
            case "join" when fleet.Current.Count < MaxMembers:
                fleet.Add();
                return true;
            case "leave" when fleet.Current.Count > 1:
                member.Stop();
                fleet.Remove(member);
                return true;
            case "rolling restart":
                TimeSpan step = random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3));
                foreach ((int index, GroupProcess old) in fleet.Current.Index())
                    world.Scheduler.After(step * index, () => Inject("stop", old));
                return true;
            case "clock jump" when keepsData:
                member.Clock.SetWall(random.Between(TimeSpan.Zero, TimeSpan.FromMinutes(2)) - TimeSpan.FromMinutes(1));
                return true;
            case "wrong layout" when keepsData && group.State.Version > 0:
                _ = new GroupProcess(world, group, new(GroupKind.Partitions, 999), $"x{group.Processes.Count}", new ProcessClock(default));
                return true;
            case "names changed" when group.Scenario.Layout.Kind == GroupKind.Names:
                group.Names.List.SymmetricExceptWith([.. NameScenario.AllNames.Where(_ => random.Chance(300))]);
                return true;
            default:
                return false;
        }
    }
}
