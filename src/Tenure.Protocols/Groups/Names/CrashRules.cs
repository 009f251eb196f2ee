namespace Tenure.Protocols.Groups;

/// <summary>What the end of a process means for the names that ran in it.</summary>
internal static class CrashRules
{
    /// <summary>One crash after a name's start can be chance.</summary>
    public const int BlamesToSetAside = 2;

    /// <summary>A bystander is seldom in so many crashes.</summary>
    private const int CrashesToCatchUp = 3;

    /// <summary>The step of such a suspect lasts 16 s, so a crash after a later step is hardly its fault.</summary>
    private const int CrashesWithLongStep = 6;

    private static readonly TimeSpan MaxDoubledTime = TimeSpan.FromDays(1);

    /// <summary>Returns the members that have lost their lease between two states. One that was about to leave does not count.</summary>
    public static IEnumerable<MemberState> Expired(GroupState before, GroupState state) => before.Members.Where(member =>
        state.MemberAt(member.Seat)?.Token != member.Token
        && !member.IsDraining
        && state.Events.Where(change => change.Member == member.Name).Select(change => change.Kind)
            .LastOrDefault(kind => kind is GroupEventKind.Left or GroupEventKind.Expired) == GroupEventKind.Expired);

    /// <summary>Counts a crash for the suspects that the member had started, and suspects its other names.</summary>
    /// <param name="suspects">Is changed.</param>
    /// <param name="member">The <see cref="MemberState.Id"/> of the crashed member.</param>
    /// <param name="partitions">Its partitions that had names.</param>
    /// <param name="setAsideTime">How long a name is set aside the first time.</param>
    /// <param name="date">The date, in Unix milliseconds.</param>
    public static void Count(List<Suspect> suspects, uint member, IEnumerable<int> partitions, TimeSpan setAsideTime, long date)
    {
        Suspect[] started = [.. suspects.Where(suspect => suspect.RunsOn == member)];
        int lastStep = started.Select(suspect => (int)suspect.Step).DefaultIfEmpty().Max();
        bool isLastAlone = started.Count(suspect => suspect.Step == lastStep) == 1;
        int maxCrashes = started.Select(suspect => (int)suspect.Crashes).DefaultIfEmpty().Max();
        bool isExplained = false;
        // A name that was set aside before explains only this crash. The search for another one must not begin again.
        bool isRelapse = isLastAlone && started.Any(suspect => suspect.Step == lastStep && suspect.Blames >= BlamesToSetAside);
        for (int i = 0; i < suspects.Count; i++)
        {
            Suspect suspect = suspects[i];
            if (suspect.RunsOn != member) continue;
            bool isBlamed = isLastAlone && suspect.Step == lastStep && !suspect.Id.IsWholePartition;
            if (isRelapse && !isBlamed)
            {
                suspects[i] = suspect with { RunsOn = 0 };
                continue;
            }

            byte blames = byte.CreateSaturating(isBlamed ? suspect.Blames + 1 : 0);
            long until = blames >= BlamesToSetAside ? EndOfSetAside(blames, setAsideTime, date) : 0;
            // A name with more crashes from the past would otherwise always have the steps to itself.
            bool catchesUp =
                suspect.Step == lastStep && suspect.Crashes >= CrashesToCatchUp && maxCrashes >= CrashesWithLongStep;
            byte crashes = byte.CreateSaturating((catchesUp ? maxCrashes : suspect.Crashes) + 1);
            suspects[i] = new(suspect.Id, crashes, member, RunsOn: 0, suspect.Step, blames, until);
            isExplained |= suspects[i].IsSetAside;
        }

        if (isExplained)
        {
            if (!isRelapse) suspects.RemoveAll(suspect => suspect is { Blames: 0, RunsOn: 0 });
            return;
        }

        NameId[] added = [.. partitions.Select(NameId.OfPartition).Except(suspects.Select(suspect => suspect.Id))];
        suspects.AddRange(added.Take(NamesFormat.MaxSuspects - suspects.Count).Select(id => new Suspect(id, Crashes: 1, member)));
    }

    /// <summary>Returns null if the name is not set aside. It stays a suspect, so one more crash sets it aside again.</summary>
    public static NamesState? Release(NamesState state, string name)
    {
        NameId id = NameId.Of(name);
        Suspect found = state.Suspects.FirstOrDefault(suspect => suspect.Id == id);
        return found.IsSetAside ? state with { Suspects = state.Suspects.Replace(found, found with { Until = 0 }) } : null;
    }

    private static long EndOfSetAside(int blames, TimeSpan first, long date)
    {
        double doubled = Math.Min(first.TotalMilliseconds * Math.Pow(2, blames - BlamesToSetAside), MaxDoubledTime.TotalMilliseconds);
        return Math.Clamp(date + (long)Math.Max(doubled, first.TotalMilliseconds), 1, GroupFormat.MaxDate);
    }
}
