using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

/// <summary>Names, and groups of them.</summary>
internal static class TenantGroup
{
    public static string[] Many(int count, string prefix = "tenant") => [.. Enumerable.Range(0, count).Select(number => prefix + number)];

    /// <summary>Names that share a partition.</summary>
    public static string[] Neighbours(int count) =>
        [.. Enumerable.Range(0, int.MaxValue).Select(number => $"n{number}")
            .Where(name => GroupLayout.Names.PartitionOf(name) == 7).Take(count)];

    public static SteppedGroup Of(int members, string[] names) =>
        SteppedGroup.Of(members, GroupLayout.NamePartitions, GroupKind.Names, names);

    public static void Advance(this SteppedGroup group, double seconds) => group.Advance(TimeSpan.FromSeconds(seconds));

    public static NameSample Missing(this SteppedGroup group) =>
        NameSample.Sum([.. group.NamesRecord.ReportsOf(group.State).Select(report => report.Missing)]);

    public static NameSample SetAside(this SteppedGroup group) =>
        NameSample.Sum([.. group.NamesRecord.ReportsOf(group.State).Select(report => report.SetAside)]);

    public static void List(this SteppedGroup group, SteppedMember member, params string[] names)
    {
        member.Core.SetNames(names, group.Now);
        group.Run();
    }

    public static void ShouldBeIdle(this SteppedGroup group)
    {
        (int, int, int) before = (group.Writes, group.NamesWrites, group.Starts);
        group.Advance(TimeSpan.FromMinutes(20));
        (group.Writes, group.NamesWrites, group.Starts).ShouldBe(before);
    }
}
