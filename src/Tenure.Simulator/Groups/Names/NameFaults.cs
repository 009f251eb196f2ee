using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>Plans and injects the faults that only a group of names has, and supervises its processes.</summary>
internal sealed class NameFaults(RecordWorld world, GroupWorld group, RecordFleet<GroupProcess> fleet)
{
    private static readonly string[] Kinds =
        ["stuck name", "stuck name", "defect", "second record unreachable", "second record refused", "name commands"];

    private NameWorld Names => group.Names;

    private RandomStream Random => Names.Random;

    public void Plan()
    {
        world.Narrate(Names.Scenario.ToString());
        for (int left = Random.Below(8); left > 0; left--) Plan(Random.Pick(Kinds));
        if (Random.Chance(200)) Plan("second record lost");
        world.Scheduler.At(world.Scenario.Unrest, Names.Defects.Clear);
        Names.Crashing += process =>
        {
            world.CountFault("work kills its process", process.Name);
            process.Kill();
            world.Scheduler.After(Names.Scenario.RestartDelay, () => fleet.Replace(process));
        };
    }

    private void Plan(string kind) => world.Scheduler.At(
        Random.Between(TimeSpan.Zero, world.Scenario.Unrest), () => Inject(kind, Random.Pick(fleet.Current)));

    /// <summary>Faults at random times would seldom move a partition again while one of its names is held.</summary>
    private void ChasePartition(string name, int moves)
    {
        if (world.IsCalm || moves == 0) return;
        world.Scheduler.After(
            Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(3)), () => ChasePartition(name, moves - 1));
        if (NameScenario.PartitionWith(name).Select(group.RunOf).FirstOrDefault(run => run is not null) is not { } run)
            return;
        world.CountFault("stop", run.Process.Name);
        run.Process.Stop();
        fleet.Replace(run.Process);
    }

    private void Inject(string kind, GroupProcess member)
    {
        TimeSpan end = world.Scheduler.Now + world.UntilCalm(Random.Between(TimeSpan.Zero, world.Scenario.Unrest));
        string name = Random.Pick(kind == "stuck name" ? NameScenario.Sharing : NameScenario.AllNames);
        world.CountFault(kind, kind is "stuck name" or "defect" ? name : member.Name);
        switch (kind)
        {
            case "stuck name":
                Names.Defects[name] = Defect.Stuck;
                ChasePartition(name, moves: 1 + Random.Below(4));
                break;
            case "defect":
                Names.Defects[name] = Random.Pick([Defect.Throws, Defect.KillsProcess]);
                break;
            case "second record unreachable":
                member.NamesCutUntil = end;
                break;
            case "second record refused" when end > member.ForbiddenUntil:
                member.ForbiddenUntil = end;
                break;
            case "second record lost":
                group.Owners.HoldsLost();
                Names.LoseData();
                break;
            case "name commands":
                member.Command(client => client.RefreshNamesAsync());
                member.Command(client => client.ReleaseAsync(name));
                break;
        }
    }
}
