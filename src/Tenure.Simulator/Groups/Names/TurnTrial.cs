using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>
/// Ends a run with new members that may start only a few names in a second, and a list in which more than that keep failing.
/// Sound names fail once beside them, while the list changes.
/// </summary>
internal sealed class TurnTrial
{
    private const int FailingNames = 14;
    private const int SoundNames = 6;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);

    private readonly RecordWorld _world;
    private readonly GroupWorld _group;
    private readonly RecordFleet<GroupProcess> _fleet;
    private readonly RandomStream _random;
    private readonly int _startsPerSecond;
    private readonly int _members;
    private readonly TurnChecker _checker;
    private int _created;

    public TurnTrial(RecordWorld world, GroupWorld group, RecordFleet<GroupProcess> fleet)
    {
        _world = world;
        _group = group;
        _fleet = fleet;
        _random = RandomStream.Of(world.Seed, "turns");
        _startsPerSecond = _random.Pick([2, 4]);
        _members = _random.Pick([1, 1, 2]);
        _checker = new(world, group, _startsPerSecond, _members);
    }

    private NameWorld Names => _group.Names;

    public void RunSometimes()
    {
        if (_group.IsBroken || !_random.Chance(500)) return;
        ReplaceMembers();
        _world.CountFault("many names fail", $"{_members} members start {_startsPerSecond} names in a second");
        for (int left = FailingNames; left > 0; left--) Add(_random.Pick([Defect.Throws, Defect.Throws, Defect.Returns]));
        for (int left = SoundNames; left > 0; left--) Add(Defect.ThrowsOnce);
        _random.Pick<Action>([Flood, Purge, Refill])();
    }

    private void ReplaceMembers()
    {
        foreach (GroupProcess former in _fleet.Current.ToArray())
        {
            _fleet.Remove(former);
            former.Stop();
        }

        Await(() => _group.Processes.All(process => process.IsDead), "a member has not left");
        Names.List.Clear();
        Names.Defects.Clear();
        Names.Scenario = Names.Scenario with
        {
            ForbiddenPermille = 0,
            SetAsideTime = TimeSpan.Zero,
            StartsPerSecond = _startsPerSecond,
            DefectDelay = TimeSpan.Zero,
        };
        while (_fleet.Current.Count < _members) _fleet.Add();
        Await(HaveJoined, "the new members have not taken the partitions");

        bool HaveJoined() => _fleet.Current.All(process => process.IsMember)
            && _group.State.Members.Length == _members
            && _group.State.Owners.All(owner => _group.State.MemberAt(owner) is not null);
    }

    /// <summary>New names come faster than a member can start them, and each leaves after six seconds.</summary>
    private void Flood()
    {
        RunFor(seconds: 10);
        _world.CountFault("flood of new names", "the list");
        Queue<string> recent = [];
        RunFor(seconds: 50, _ =>
        {
            for (int left = _startsPerSecond + 1; left > 0; left--) recent.Enqueue(Add(Defect.None));
            while (recent.Count > 6 * (_startsPerSecond + 1)) Names.List.Remove(recent.Dequeue());
        });
    }

    /// <summary>Most or all names leave. No two later reads are equal: names are added, others leave, and one may flap.</summary>
    private void Purge()
    {
        RunFor(seconds: 15);
        _world.CountFault("purge", "the list");
        string[] purged = [.. Names.List.OrderBy(_ => _random.Next()).Skip(_random.Pick([0, 4, 8]))];
        Names.List.ExceptWith(purged);
        bool flaps = _random.Chance(500), keepsRemoving = _random.Chance(500);
        RunFor(seconds: 30, second =>
        {
            Add(_random.Pick([Defect.None, Defect.ThrowsOnce]));
            if (second % 2 == 0) return;
            if (keepsRemoving) Names.List.Remove(_random.Pick([.. Names.List]));
            if (flaps && !Names.List.Remove(purged[0])) Names.List.Add(purged[0]);
        });
    }

    /// <summary>The list is lost, and its names return one by one, beside new ones. None of them may stop.</summary>
    private void Refill()
    {
        RunFor(seconds: 25);
        _world.CountFault("list fills up again", "the list");
        WorkRun[] running = [.. _group.Owners.Runs.Where(run => run.IsRunning && !Names.Defects.ContainsKey(run.Partition.Name))];
        Queue<string> lost = new(Names.List.OrderBy(_ => _random.Next()));
        Names.List.Clear();
        RunFor(seconds: (2 * lost.Count) + 4, second =>
        {
            if (second % 2 == 0) return;
            if (lost.TryDequeue(out string? name)) Names.List.Add(name);
            _checker.Returned();
            Add(Defect.None);
        });

        // With more members, a rebalance can stop any name.
        if (_members == 1 && running.FirstOrDefault(run => !run.IsRunning) is { } stopped)
            _world.Report("name-kept", $"{stopped} has stopped while the list was filling up again");
    }

    private string Add(Defect defect)
    {
        string name = $"t{_created++}";
        Names.List.Add(name);
        if (defect != Defect.None) Names.Defects[name] = defect;
        return name;
    }

    private void RunFor(int seconds, Action<int>? changeList = null)
    {
        for (int second = 0; second < seconds && !_group.IsBroken; second++)
        {
            changeList?.Invoke(second);
            for (TimeSpan passed = TimeSpan.Zero; passed < TimeSpan.FromSeconds(1); passed += SampleInterval)
            {
                _group.RunFor(SampleInterval);
                _checker.Check();
            }
        }
    }

    private void Await(Func<bool> isDone, string problem)
    {
        for (TimeSpan end = _world.Scheduler.Now + TimeSpan.FromMinutes(1); !_group.IsBroken && !isDone(); _group.RunFor(SampleInterval))
        {
            if (_world.Scheduler.Now > end) _world.Report("progress", $"{problem} after a minute");
        }
    }
}
