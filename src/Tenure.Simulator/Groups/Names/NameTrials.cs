using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>Gives a group of names one lasting problem after the faults, so that the bounds can be tight.</summary>
internal sealed class NameTrials(RecordWorld world, GroupWorld group, RecordFleet<GroupProcess> fleet)
{
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxTrialTime = TimeSpan.FromMinutes(10);

    /// <summary>The names of a crashed member are suspects for a minute, by a clock that may be slow.</summary>
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(62);

    private readonly NameChecker _checker = new(world, group);

    private NameWorld Names => group.Names;

    private RandomStream Random => Names.Random;

    private TimeSpan Now => world.Scheduler.Now;

    /// <summary>Three reads of a list, which take longer than a lease; a lease and two more reads; a move.</summary>
    private TimeSpan MaxUnreported => (5 * NameScenario.NamesInterval) + GroupScenario.MaxLease + group.MaxHandover;

    /// <summary>After several kills, names start in steps or are set aside. Waits until they run.</summary>
    /// <param name="bound">How long a name may neither run nor be reported.</param>
    public void Recover(TimeSpan bound)
    {
        if (Names.Scenario.SetAsideTime == TimeSpan.Zero) return;
        // The bound for a failover applies only to names that are no suspects.
        TimeSpan quiet = Names.Scenario.Trial == Trial.MembersChange ? Probation : TimeSpan.Zero;
        _checker.Changed();
        for (TimeSpan end = Now + MaxTrialTime; !group.IsBroken && !HasRecovered();)
        {
            foreach (string name in _checker.Idle().Where(IsSetAside)) Command(client => client.ReleaseAsync(name));
            if (group.State.Members.All(member => member.IsDraining) && IsQuietFor(MaxUnreported)) Join();
            _checker.CheckReported(bound);
            if (Now > end) world.Report("progress", "the names have not come to rest long after the faults");
            group.RunFor(TimeSpan.FromSeconds(1));
        }

        bool HasRecovered() => Now > world.Scenario.Unrest + GroupScenario.MaxLease && AllRun() && IsQuietFor(quiet);
    }

    public void Run()
    {
        for (int takers = group.Takers.Count(); takers < 3; takers++) Join();
        Action trial = Names.Scenario.Trial switch
        {
            Trial.ListsDiffer => MakeListsDiffer,
            Trial.NameIsStuck => GetStuck,
            Trial.NameThrows => KeepThrowing,
            _ => KillProcesses,
        };
        if (!group.IsBroken) trial();
    }

    private void MakeListsDiffer()
    {
        world.CountFault("lists differ for good", "all members");
        foreach (GroupProcess member in fleet.Current) ShortenList(member);
        Rest();
        group.ListsAreSettled = true;
        for (int left = 2; left > 0 && !group.IsBroken; left--)
        {
            string kind = fleet.Current.Count < 2 ? "join" : Random.Pick(["join", "drain", "leave", "kill"]);
            if (kind == "join") ShortenList(Join());
            else Dismiss(Random.Pick(fleet.Current), kind);
            Rest();
        }
    }

    private void ShortenList(GroupProcess member)
    {
        int permille = Random.Pick([0, 200, 500, 1000]);
        member.Omitted.UnionWith(NameScenario.AllNames.Where(_ => Random.Chance(permille)));
        world.Narrate($"{member.Name} lists: {string.Join(' ', Names.List.Where(member.Lists))}");
    }

    private void GetStuck()
    {
        string name = Random.Pick(NameScenario.Sharing);
        string neighbour = NameScenario.PartitionWith(name).First(other => other != name);
        Names.List.UnionWith([name, neighbour]);
        Rest();
        world.CountFault("stuck for good", name);
        Names.Defects[name] = Defect.Stuck;
        // The second move begins while the first owner still holds the name.
        for (int left = 2; left > 0 && group.RunOf(neighbour) is { } run; left--)
        {
            bool waitsForDeadline = _checker.IsMixed || fleet.Current.Any(member => !member.MayUse(Names.Record));
            Dismiss(run.Process, Random.Pick(["drain", "leave"]));
            Await(() => !run.IsRunning, MaxUnreported, "progress", $"{run} has not stopped");
            TimeSpan bound = waitsForDeadline ? MaxUnreported : group.MaxHandover + group.Notice;
            Await(() => group.RunOf(neighbour) is not null, bound, "isolation", $"{neighbour} still waits for {name}");
            Join();
        }

        Names.Defects.Clear();
        Rest();
    }

    private void KeepThrowing()
    {
        string name = RemoveName();
        AddName(name, Defect.Throws);
        int before = group.Owners.Started.Count;
        TimeSpan end = Now + MaxUnreported + SampleInterval;
        while (!group.IsBroken && Now <= end) Sample();

        // A rebalancing after the new name can move any name, and cut a pause short.
        const int MaxMoves = 3;
        foreach (IGrouping<string, WorkRun> runs in group.Owners.Started[before..].GroupBy(run => run.Partition.Name))
        {
            if (runs.Key != name && runs.Count() > MaxMoves)
                world.Report("isolation", $"{runs.Key} has started {runs.Count()} times while {name} fails");
            if (group.ServesRequests && runs.Count(run => run.HasEndedRequests) > MaxMoves)
                world.Report("isolation", $"the requests of {name} are not served after its failures");
        }

        Names.Defects.Clear();
        Rest();
    }

    private void KillProcesses()
    {
        // A work that outlasts a step is found only when the steps have become longer.
        int allowed = Names.Scenario.DefectDelay < TimeSpan.FromSeconds(1) ? 5 : 8;
        bool hasEarlierSuspects = Random.Chance(600);
        if (hasEarlierSuspects) allowed = 12;
        else Await(() => IsQuietFor(Probation), MaxTrialTime, "flapping", "the records still change");
        int crashes = 0;
        Names.Crashing += process =>
        {
            _checker.Changed();
            if (++crashes > allowed) world.Report("set-aside", $"one name has ended {crashes} processes");
        };
        string name = RemoveName();
        group.SynchronizeDates();
        if (Random.Chance(300))
        {
            // As during a deployment, the members that take its partition after a crash do not know the name.
            GroupProcess first = group.Takers.Select(group.ProcessOf).FirstOrDefault(fleet.Current[0]);
            foreach (GroupProcess other in fleet.Current.Where(member => member != first)) other.Omitted.Add(name);
            world.Narrate($"only {first.Name} and new processes list {name}");
        }

        AddName(name, Defect.KillsProcess);
        AwaitSetAside();

        allowed = crashes + 1;
        Command(client => client.ReleaseAsync(name));
        Await(() => crashes == allowed, MaxUnreported, "set-aside", $"{name} was released, but has not started");
        AwaitSetAside();

        Names.Defects.Clear();
        Command(client => client.ReleaseAsync(name));
        Rest();

        void AwaitSetAside()
        {
            Await(() => IsSetAside(name), MaxTrialTime, "set-aside", $"{name} is not set aside");
            world.Reach("name set aside");
            // A name that already had the blame for one crash can get it for the first one of this trial.
            foreach (string other in _checker.Runnable().Where(other => hasEarlierSuspects && IsSetAside(other)))
                Command(client => client.ReleaseAsync(other));
            Rest();
        }
    }

    private string RemoveName()
    {
        string name = Random.Pick(NameScenario.AllNames);
        Names.List.Remove(name);
        Rest();
        return name;
    }

    /// <summary>Adds a name with a defect to the list, and checks that one refresh reaches all members.</summary>
    private void AddName(string name, Defect defect)
    {
        world.CountFault(defect == Defect.Throws ? "name always throws" : "name always kills", name);
        Names.Defects[name] = defect;
        Names.List.Add(name);
        _checker.Changed();
        TimeSpan added = Now;
        Command(client => client.RefreshNamesAsync());
        Await(
            () => defect == Defect.KillsProcess || _checker.IsMixed || _checker.Members.All(HasRead),
            group.Notice + (20 * world.Scenario.MaxLatency),
            "refresh",
            "a member has not read its list");

        bool HasRead(GroupProcess member) => member.LastListRead >= added;
    }

    private GroupProcess Join()
    {
        fleet.Add();
        world.Narrate($"change: join, {fleet.Current[^1].Name}");
        return fleet.Current[^1];
    }

    private void Dismiss(GroupProcess member, string kind)
    {
        world.Narrate($"change: {kind}, {member.Name}");
        _checker.Changed();
        if (kind == "drain") member.Command(client => client.DrainAsync(client.Self!));
        else fleet.Remove(member);
        if (kind == "leave") member.Stop();
        if (kind == "kill") member.Kill();
    }

    private void Command(Func<PartitionGroup, Task> command) =>
        _checker.Members.FirstOrDefault(member => !member.SaysItIsRefused)?.Command(command);

    private bool IsSetAside(string name) => _checker.Members.Any(member => member.Reports(NameChecker.SetAside, name));

    private bool IsQuietFor(TimeSpan time) => Now - group.LastWrite > time && Now - Names.LastWrite > time;

    private bool AllRun() => Names.List.All(name => group.RunOf(name) is not null);

    private void Rest()
    {
        _checker.Changed();
        TimeSpan began = Now;
        Await(IsAtRest, MaxTrialTime, "flapping", "the records still change");
        if (!group.IsBroken) _checker.CheckAtRest();

        bool IsAtRest()
        {
            TimeSpan quiet = AllRun() ? (3 * NameScenario.NamesInterval) + group.Notice : MaxUnreported;
            if (_checker.Runnable().Any()) quiet = Probation;
            return Now - began > quiet && IsQuietFor(quiet);
        }
    }

    private void Await(Func<bool> isDone, TimeSpan bound, string checker, string problem)
    {
        for (TimeSpan end = Now + bound; !group.IsBroken && !isDone(); Sample())
        {
            if (Now > end) world.Report(checker, $"{problem} after {bound.TotalSeconds:0.0} s");
        }
    }

    private void Sample()
    {
        group.RunFor(SampleInterval);
        _checker.CheckReported(MaxUnreported);
    }
}
