using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>The content of the second record of a group of names. A member may lack the permission for it.</summary>
/// <param name="Version">Higher after each write.</param>
/// <param name="Refreshes">When it changes, each member reads its list.</param>
/// <param name="Reports">At most one for each seat, in the order of the seats. Some may be of former or future members.</param>
/// <param name="Suspects">The names that may have ended a process.</param>
internal sealed record NamesState(long Version, uint Refreshes, ImmutableArray<MemberReport> Reports, ImmutableArray<Suspect> Suspects)
{
    public static readonly NamesState Empty = new(0, 0, [], []);

    /// <summary>Returns this state with the version for a write.</summary>
    public NamesState Next(long date) => this with { Version = Math.Max(Version + 1, Math.Min(date, GroupFormat.MaxDate)) };

    public MemberReport? ReportOf(MemberState? member) => Reports.FirstOrDefault(report => report.IsOf(member));

    /// <summary>The reports of the listed members, the oldest first.</summary>
    public IEnumerable<MemberReport> ReportsOf(GroupState group) => group.Members.Select(ReportOf).OfType<MemberReport>();

    /// <summary>An owner without a report runs the name anyway.</summary>
    public bool IsSetAside(string name)
    {
        NameId id = NameId.Of(name);
        return Suspects.Any(suspect => suspect.Id == id && suspect.IsSetAside);
    }

    /// <summary>Whether another member seems to list a name that the member on this seat lacks.</summary>
    public bool MayBeListed(string name, GroupState group, int exceptSeat)
    {
        int partition = GroupLayout.Names.PartitionOf(name);
        NameDigest own = ReportOf(group.MemberAt(exceptSeat))?.Summary[partition] ?? default;
        return ReportsOf(group).Select(report => report.Summary[partition]).Any(other => !own.Covers(other) && other.MayContain(name));
    }
}

/// <summary>What a member says about itself. It stores its first report before it joins.</summary>
/// <param name="Seat">The member's seat.</param>
/// <param name="Token">The token of that seat.</param>
/// <param name="ListedFrom">If the group's record has this version or a higher one, and lacks the member, the member is gone.</param>
/// <param name="Listed">The length of its list.</param>
/// <param name="IsStale">Whether it cannot keep its list current.</param>
/// <param name="Summary">Its list.</param>
/// <param name="Holds">The names whose cancelled work still runs on it. No other member starts them while it is listed.</param>
/// <param name="Missing">The names that have run nowhere for too long, and for which it reports.</param>
/// <param name="SetAside">Its names that are set aside.</param>
internal sealed record MemberReport(
    byte Seat,
    long Token,
    long ListedFrom,
    int Listed,
    bool IsStale,
    ListSummary Summary,
    ImmutableArray<NameId> Holds,
    NameSample Missing,
    NameSample SetAside)
{
    public bool IsOf(MemberState? member) => member?.Seat == Seat && member.Token == Token;

    public bool IsObsoleteIn(GroupState group) => group.Version >= ListedFrom && !IsOf(group.MemberAt(Seat));

    public bool IsSameAs(MemberReport? other) =>
        other is not null && Holds.SequenceEqual(other.Holds) && this == other with { Holds = Holds };
}

/// <summary>A number of names, and the first few of them.</summary>
internal sealed record NameSample(int Count, ImmutableArray<string> First)
{
    public const int MaxFirst = 5;

    public static readonly NameSample None = new(0, []);

    public static NameSample Of(IReadOnlyCollection<string> names) =>
        new(names.Count, [.. names.Order(StringComparer.Ordinal).Take(MaxFirst)]);

    public static NameSample Sum(NameSample[] samples) => new(
        int.CreateSaturating(samples.Sum(sample => (long)sample.Count)),
        Of([.. samples.SelectMany(sample => sample.First).Distinct()]).First);

    public bool Equals(NameSample? other) => other?.Count == Count && First.SequenceEqual(other.First);

    public override int GetHashCode() => Count;
}

/// <summary>A name, or all further names of a partition, that ran on a member when its process ended.</summary>
/// <param name="Id">The name or the partition.</param>
/// <param name="Crashes">How often that has happened since it last ran for a while.</param>
/// <param name="CrashedOn">The <see cref="MemberState.Id"/> of the last such member.</param>
/// <param name="RunsOn">That of the member that has started it since; 0 if none has.</param>
/// <param name="Step">Orders the starts on that member, or on the crashed one; 0 if it was started without a wait.</param>
/// <param name="Blames">In how many crashes in a row it was the only suspect of the last step.</param>
/// <param name="Until">The date until which it is set aside, in Unix milliseconds; 0 if it is not.</param>
internal readonly record struct Suspect(
    NameId Id, byte Crashes, uint CrashedOn, uint RunsOn = 0, ushort Step = 0, byte Blames = 0, long Until = 0)
{
    public bool IsSetAside => Until != 0;
}
