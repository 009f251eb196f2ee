using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class VersionChecks
{
    /// <summary>The first line of etcd's releases that still gets corrections.</summary>
    private static readonly Version Maintained = new(3, 5);

    /// <summary>The first version of that line from which etcd's developers advise to go on to 3.6.</summary>
    private static readonly Version Stopover = new(3, 5, 32);

    /// <summary>No member runs a version of etcd with a bug that harms elections or data.</summary>
    public static IEnumerable<Finding> KnownBugs(ClusterSnapshot seen)
    {
        ILookup<Version, MemberSnapshot> versions = Versions(seen.Responding.Where(member => member.IsEtcd));
        bool isWell = true;
        foreach (IGrouping<Version, MemberSnapshot> members in versions.OrderBy(members => members.Key))
        {
            string names = Figures.Names(members.Select(member => member.Name));
            (KnownBug Bug, Version? Corrected)[] bugs =
                [.. KnownBug.All.Select(bug => (bug, bug.CorrectedAfter(members.Key))).Where(bug => bug.Item2 is not null)];
            if (bugs.Length > 0)
            {
                isWell = false;
                yield return new Finding(Severity.Danger, $"etcd {members.Key} of {names} has {Figures.Count(bugs.Length, "known bug")}:")
                {
                    Subject = names,
                    Details = [.. bugs.Select(bug => $"{bug.Bug.Harm}: {bug.Bug.Reference}")],
                    Advice = $"upgrade to {bugs.Max(bug => bug.Corrected)} or later",
                };
            }

            if (members.Key >= Maintained) continue;
            isWell = false;
            yield return new Finding(Severity.Note, $"etcd {members.Key} of {names} gets no more fixes")
            {
                Subject = names,
                Advice = $"upgrade one minor version after the other: first to {Stopover} or later, and only from there to 3.6",
                Reference = "https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/",
            };
        }

        if (isWell)
            yield return Finding.Ok(
                versions.Count == 0 ? "the servers are not etcd" : Figures.Names(versions.Select(members => $"etcd {members.Key}")));
    }

    /// <summary>All members run the same version.</summary>
    public static IEnumerable<Finding> Mixed(ClusterSnapshot seen)
    {
        ILookup<Version, MemberSnapshot> versions = Versions(seen.Responding);
        if (versions.Count <= 1)
        {
            yield return Finding.Ok($"{versions.FirstOrDefault()?.Key}");
            yield break;
        }

        bool isOneLine = versions.Select(members => (members.Key.Major, members.Key.Minor)).Distinct().Count() == 1;
        IEnumerable<string> each = versions.Select(members => $"{members.Key} ({Figures.Names(members.Select(member => member.Name))})");
        yield return new Finding(isOneLine ? Severity.Note : Severity.Danger, $"the members run different versions: {Figures.Names(each)}")
        {
            Rule = "versions are mixed only during an upgrade",
            Advice = "finish the upgrade",
        };
    }

    private static ILookup<Version, MemberSnapshot> Versions(IEnumerable<MemberSnapshot> members) =>
        members.Where(member => Read(member.Status!.Version) is not null).ToLookup(member => Read(member.Status!.Version)!);

    /// <summary>Reads a version such as 3.6.0-rc.1, whose end does not count.</summary>
    private static Version? Read(string text) =>
        Version.TryParse(text.Split('-', '+')[0], out Version? version) && version.Build >= 0 ? version : null;
}
