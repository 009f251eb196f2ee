using Tenure.Protocols.Groups;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>What the processes of a group share, beside the store. It sees each write of the group's record.</summary>
internal sealed class GroupWorld
{
    private readonly RecordWorld _world;
    private readonly List<VersionedContent> _history = [];
    private readonly Dictionary<string, RecordProcess> _senders = [];
    private bool _datesAgree;

    public GroupWorld(RecordWorld world, GroupScenario scenario)
    {
        (_world, Scenario, Owners) = (world, scenario, new OwnerChecker(world));
        Names = new NameWorld(world);
        ServesRequests = scenario.Layout.Kind is GroupKind.Names or GroupKind.Partitions
            && RandomStream.Of(world.Seed, "requests").Chance(700);
        world.Store.Data.Changed = OnChanged;
        world.Narrate(scenario.ToString());
    }

    public GroupScenario Scenario { get; }

    public OwnerChecker Owners { get; }

    /// <summary>All processes that were started as members.</summary>
    public List<GroupProcess> Processes { get; } = [];

    public NameWorld Names { get; }

    public bool HasNames => Scenario.Layout.Kind == GroupKind.Names;

    /// <summary>A host's members serve requests, and those of the command line do not.</summary>
    public bool ServesRequests { get; }

    /// <summary>Whether no member's list changes any more, and the others have had the time to learn it.</summary>
    public bool ListsAreSettled { get; set; }

    public bool IsBroken => _world.Observations.Violation is not null;

    /// <summary>How late a member can notice a write. If its watch hangs, it reads once in each lease.</summary>
    public TimeSpan Notice =>
        _world.Scenario is { Notifies: true, FaultPermille: 0 } ? TimeSpan.Zero : GroupScenario.MaxLease;

    /// <summary>The longest time without running work in a planned move.</summary>
    public TimeSpan MaxHandover => TimeSpan.FromSeconds(1) + (2 * Notice) + (20 * _world.Scenario.MaxLatency);

    public GroupState State { get; private set; } = GroupState.Empty;

    public TimeSpan LastWrite { get; private set; }

    /// <summary>Called when a member sends a write.</summary>
    public Action<GroupProcess>? Writing { get; set; }

    /// <summary>The listed members that are alive and do not drain.</summary>
    public IEnumerable<MemberState> Takers => State.Members.Where(member => !member.IsDraining && !ProcessOf(member).IsDead);

    public GroupProcess ProcessOf(MemberState member) => Processes.First(process => process.Name == member.Name);

    public WorkRun? RunOf(string name) =>
        Owners.Runs.FirstOrDefault(run => run.Partition.Name == name && run.IsRunning);

    /// <summary>Sets the dates of all present and future processes. A name is set aside until a date.</summary>
    public void SynchronizeDates()
    {
        // In runs with a loss of data, they agree from the start.
        if (_world.Scenario.Loss != DataLoss.None) return;
        _datesAgree = true;
        Processes.ForEach(SetDate);
    }

    public void Add(GroupProcess process)
    {
        Processes.Add(process);
        if (_datesAgree) SetDate(process);
    }

    public void RunFor(TimeSpan duration)
    {
        TimeSpan end = _world.Scheduler.Now + duration;
        while (!IsBroken && _world.Scheduler.RunNext(end))
        {
        }
    }

    public void OnRequest(RecordProcess sender, SimulatedObject record, ReadOnlyMemory<byte> content)
    {
        if (content.IsEmpty || (record != _world.Store.Data && record != Names.Record)) return;
        _senders[SimulatedObject.VersionOf(content)] = sender;
        if (sender is GroupProcess member) Writing?.Invoke(member);
    }

    /// <summary>Deletes the record, or restores an earlier content. The seats keep their leases.</summary>
    public void LoseData(RandomStream random)
    {
        if (_world.Scenario.Loss == DataLoss.None || _history.Count < 2) return;
        bool isDeletion = _world.Scenario.Loss == DataLoss.Deletion;
        _world.CountFault(isDeletion ? "deletion" : "restore", "the record");
        Owners.DataLost();
        _world.Store.Data.Replace(isDeletion ? null : _history[random.Below(_history.Count - 1)]);
    }

    private static string Text(IEnumerable<byte> seats) =>
        string.Join(' ', seats.Select(seat => seat == GroupState.Nobody ? "-" : $"{seat}"));

    private void SetDate(GroupProcess process)
    {
        TimeSpan now = _world.Scheduler.Now;
        // A date that jumps ahead looks like a suspension, which ends all leases.
        process.Clock.SetWall(now - TimeSpan.FromHours(1) - process.Clock.ReadWall(now));
    }

    private void OnChanged()
    {
        (GroupState before, LastWrite) = (State, _world.Scheduler.Now);
        if (_world.Store.Data.Content is not { } stored)
        {
            State = GroupState.Empty;
            return;
        }

        _history.Add(stored);
        State = GroupFormat.ReadStored(stored.Content.Span) ?? throw new InvalidOperationException("A damaged record was written.");
        RecordProcess sender = _senders[stored.Version];
        int[] shown = State.Layout.Kind == GroupKind.Names
            ? [.. NameScenario.AllNames.Select(State.Layout.PartitionOf).Distinct()]
            : [.. Enumerable.Range(0, State.Layout.Count)];
        IEnumerable<string> members = State.Members.Select(member => $"{member.Seat}:{member.Name}{(member.IsDraining ? " drains" : "")}");
        _world.Narrate(
            $"record: {State.Version} by {sender.Name}; {string.Join(", ", members)}; "
            + $"owners {Text(shown.Select(each => State.Owners[each]))}; next {Text(shown.Select(each => State.Successors[each]))}");
        if (State.Events is [.., var last]) _world.Reach($"event {last.Kind}");
        if (State.Members.FirstOrDefault(member => ProcessOf(member).IsMisconfigured) is { } misfit)
            _world.Report("layout", $"{misfit.Name} has joined with another layout");
        CheckInSyncSets(before, sender);
        if (before.Layout.Kind != GroupKind.Names) return;
        foreach (string name in NameScenario.AllNames) CheckMove(name, before);
    }

    private void CheckMove(string name, GroupState before)
    {
        int partition = State.Layout.PartitionOf(name);
        if (before.MemberAt(before.Owners[partition]) is not { } former) return;
        GroupProcess giver = ProcessOf(former);
        if (State.MemberAt(former.Seat)?.Token != former.Token)
        {
            Owners.OwnerRemoved(name, giver);
            return;
        }

        if (!ListsAreSettled || giver.IsStopping || State.MemberAt(State.Owners[partition]) is not { } next) return;
        GroupProcess taker = ProcessOf(next);
        if (giver.Lists(name) && !taker.Lists(name) && giver.MayUse(Names.Record) && taker.MayUse(Names.Record))
            _world.Report("name-kept", $"{giver.Name} stays, but gives {name} to {taker.Name}, whose list lacks it");
    }

    private void CheckInSyncSets(GroupState before, RecordProcess sender)
    {
        for (int partition = 0; partition < State.InSync.Length; partition++)
        {
            if (State.MemberAt(State.Owners[partition]) is not { } owner) continue;
            if (!State.InSync[partition].Contains(owner.Replica))
                _world.Report("in-sync", $"{owner.Name} owns partition {partition}, but is not in its in-sync set");
            // By this choice the operator accepts that data is lost.
            if (sender is GroupOperator && before.Owners.ElementAtOrDefault(partition) == GroupState.Nobody)
                Owners.Copied(partition, [owner.Replica]);
        }
    }
}
