using Tenure.Protocols.Groups;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Groups;

/// <summary>Checks, after the faults, that all work runs, and where.</summary>
internal sealed class PlacementChecker(RecordWorld world, GroupWorld group)
{
    private readonly Dictionary<string, TimeSpan> _missingSince = [];

    private GroupState State => group.State;

    /// <summary>Returns whether all work runs. Reports work that was missing in all calls for longer than the bound.</summary>
    public bool CheckRunning(TimeSpan bound)
    {
        string[] missing = [.. Missing()];
        foreach (string found in _missingSince.Keys.Except(missing).ToArray()) _missingSince.Remove(found);
        foreach (string work in missing)
        {
            if (!_missingSince.TryAdd(work, world.Scheduler.Now) && world.Scheduler.Now - _missingSince[work] > bound)
                world.Report("progress", $"{work} has had no running work for {bound.TotalSeconds:0.0} s");
        }

        return missing.Length == 0;
    }

    /// <summary>No move of one partition may improve the balance, and a draining member keeps only what nobody can take.</summary>
    public void CheckBalance()
    {
        WorkRun[] runs = [.. group.Owners.Runs.Where(run => run.IsRunning)];
        if (group.HasNames
            && runs.FirstOrDefault(run => !group.Names.List.Contains(run.Partition.Name)) is { } unlisted)
            world.Report("progress", $"{unlisted} still runs, although its name is not listed");
        foreach (IGrouping<int, WorkRun> partition in runs.GroupBy(run => run.Partition.Number))
        {
            MemberState owner = State.MemberAt(State.Owners[partition.Key])!;
            foreach (MemberState taker in group.Takers.Where(taker => IsInSync(partition.Key, taker)))
            {
                bool shouldMove = owner.IsDraining
                    ? State.Layout.Kind != GroupKind.Places || Load(taker) == 0
                    : Load(owner) - Load(taker) >= 2 * partition.Count();
                if (shouldMove)
                    world.Report("balance", $"{partition.First()} stays: its member runs {Load(owner)}, {taker.Name} {Load(taker)}");
            }
        }

        int Load(MemberState member) => runs.Count(run => run.Process.Name == member.Name);
    }

    /// <summary>Checks the starts that one change of the members of a balanced group has caused.</summary>
    /// <param name="share">How much work the member had that is gone, or has that is new.</param>
    public void CheckMoves(IReadOnlyList<WorkRun> starts, int share)
    {
        // Where partitions differ in weight or in their replicas, the balance can need further moves.
        bool areAlike = State.Layout.Kind is GroupKind.Partitions or GroupKind.Places;
        if (areAlike && starts.Count > share) world.Report("flapping", $"{starts.Count} partitions have moved, but {share} were enough");
        if (starts.GroupBy(run => run.Partition.Name).FirstOrDefault(same => same.Count() > (areAlike ? 1 : 2)) is { } restless)
            world.Report("flapping", $"{restless.First().Partition} has started {restless.Count()} times after one change");
    }

    private bool IsInSync(int partition, MemberState member) =>
        State.InSync.IsEmpty || State.InSync[partition].IsEmpty || State.InSync[partition].Contains(member.Replica);

    private IEnumerable<string> Missing()
    {
        // Draining members take nothing, even if no other member is left.
        if (State.Members.Length > 0 && State.Members.All(member => member.IsDraining)) return [];
        HashSet<string> running = [.. group.Owners.Runs.Where(run => run.IsRunning).Select(run => run.Partition.Name)];
        GroupLayout layout = State.Version == 0 ? group.Scenario.Layout : State.Layout;
        if (layout.Kind == GroupKind.Places) return running.Count < Math.Min(layout.Count, group.Takers.Count()) ? ["a place"] : [];
        IEnumerable<string> expected = layout.Kind == GroupKind.Names
            ? group.Names.List
            : Enumerable.Range(0, layout.Count)
                .Where(partition => State.InSync.IsEmpty || group.Takers.Any(taker => IsInSync(partition, taker)))
                .Select(partition => $"{partition}");
        return expected.Except(running).Select(name => $"{RecordScenario.Election}/{name}");
    }
}
