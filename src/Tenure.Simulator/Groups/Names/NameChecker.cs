using Tenure.Protocols.Groups;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Groups;

/// <summary>Checks that each name runs or is reported, from the calls of the work and the members' health.</summary>
internal sealed class NameChecker(RecordWorld world, GroupWorld group)
{
    public const string SetAside = "names_set_aside";
    private const string Missing = "names_missing";

    private readonly Dictionary<string, TimeSpan> _lastAccounted = [];
    private TimeSpan _lastChange;

    public IEnumerable<GroupProcess> Members => group.Processes.Where(process => process.IsMember);

    /// <summary>Whether a member says that it cannot use the second record, so that names can stop unnoticed.</summary>
    public bool IsMixed => Members.Any(member => member.SaysItIsRefused);

    private TimeSpan Now => world.Scheduler.Now;

    /// <summary>The members or their lists have changed, so the time until a report begins again.</summary>
    public void Changed() => _lastChange = Now;

    /// <summary>The names that a member lists, and whose work does not run.</summary>
    public string[] Idle() =>
        [.. group.Names.List.Where(name => group.RunOf(name) is null && Members.Any(member => member.Lists(name)))];

    /// <summary>The idle names without a defect whose whole partition some member could run.</summary>
    public IEnumerable<string> Runnable() =>
        Idle().Where(name => !group.Names.Defects.ContainsKey(name) && CanRun(name));

    /// <summary>Call it regularly. No name may be idle and unreported in all calls for longer than the bound.</summary>
    public void CheckReported(TimeSpan bound)
    {
        string[] idle = Idle();
        foreach (string name in NameScenario.AllNames)
        {
            if (!idle.Contains(name) || IsMixed || IsReported(name)) _lastAccounted[name] = Now;
            else if (Now - _lastAccounted.GetValueOrDefault(name) > bound && Now - _lastChange > bound)
                world.Report("name-reported", $"{name} has neither run nor been reported for {bound.TotalSeconds} s");
        }
    }

    /// <summary>Each member counts exactly the idle names, and none is idle that a member could run.</summary>
    public void CheckAtRest()
    {
        string[] idle = Idle();
        foreach (string name in Runnable())
            world.Report("progress", $"{name} does not run, although a member could run its whole partition");
        if (IsMixed) return;
        if (idle.Length > 0) world.Reach("idle name reported");
        foreach (GroupProcess member in Members)
        {
            int counted = member.Count("missing") + member.Count("setAside");
            if (counted != idle.Length)
                world.Report("name-reported", $"{member.Name} counts {counted} idle names, but {idle.Length} are");
        }
    }

    private bool CanRun(string name)
    {
        string[] listed = [.. NameScenario.PartitionWith(name).Where(each => Members.Any(one => one.Lists(each)))];
        return group.Takers.Any(taker => listed.All(group.ProcessOf(taker).Lists))
            && (!IsMixed || Members.All(member => member.Lists(name)));
    }

    /// <summary>Only its owner reports a failing name. All members report the others, and name the first few.</summary>
    private bool IsReported(string name)
    {
        if (group.Names.Defects.GetValueOrDefault(name) == Defect.Throws)
            return Members.Any(member => member.Reports(ElectionProblem.WorkFailing, name));
        return Members.All(member => member.Reports(Missing, name)
            || member.Reports(SetAside, name)
            || member.Count("missing") > NameSample.MaxFirst);
    }
}
