using System.Collections.Immutable;
using System.Text;

namespace Tenure.Protocols.Groups;

/// <summary>
/// How a group's record is stored: the line <c>group 1</c>, where 1 is the format, the fields of <see cref="GroupState"/>
/// in their order, and a CRC-32C of all that. Numbers are big-endian, and a list or a text begins with one byte of length.
/// </summary>
internal static class GroupFormat
{
    /// <summary>The key of the record in the group's election.</summary>
    public const string Key = "group";

    /// <summary>The start of the year 9000, in Unix milliseconds.</summary>
    public const long MaxDate = 221_845_392_000_000;

    private const long MaxVersion = 1L << 53;

    private static ReadOnlySpan<byte> AnyFormat => "group "u8;

    private static ReadOnlySpan<byte> ThisFormat => "group 1\n"u8;

    public static byte[] Write(GroupState state)
    {
        RecordWriter writer = new(ThisFormat, (2 * state.Layout.Count) + 1024);
        writer.Number((int)state.Layout.Kind, 1);
        writer.Number(state.Layout.Count, 2);
        writer.Number(state.Layout.Hash, 1);
        writer.Number(state.FormerCounts.Length, 1);
        foreach (int count in state.FormerCounts) writer.Number(count, 2);
        writer.Number(state.Version, 8);
        writer.Number(state.RestartThreshold, 8);
        writer.Number(state.Members.Length, 1);
        foreach (MemberState member in state.Members)
        {
            writer.Number(member.Seat, 1);
            writer.Number(member.Token, 8);
            writer.Text(member.Name);
            writer.Bytes(member.Replica.ToByteArray(bigEndian: true));
            writer.Number(member.IsDraining ? 1 : 0, 1);
        }

        writer.Bytes(state.Owners.AsSpan());
        writer.Bytes(state.Successors.AsSpan());
        foreach (ImmutableArray<Guid> set in state.InSync)
        {
            writer.Number(set.Length, 1);
            foreach (Guid replica in set) writer.Bytes(replica.ToByteArray(bigEndian: true));
        }

        writer.Number(state.Events.Length, 1);
        foreach (GroupEvent change in state.Events)
        {
            writer.Number(change.At, 8);
            writer.Number((int)change.Kind, 1);
            writer.Text(change.Member);
            writer.Number(change.Partitions, 4);
        }

        return writer.Finish();
    }

    /// <summary>Returns null if the content cannot be used. The problem then continues a sentence about the record.</summary>
    public static GroupState? Read(ReadOnlySpan<byte> content, out string problem)
    {
        problem = !content.StartsWith(AnyFormat) ? "is not the record of a group, and was not changed; use another name for the group"
            : !content.StartsWith(ThisFormat) ? "has a format that this version does not know, and was not changed; upgrade Tenure"
            : "is damaged, and was not changed; restore it, or run `tenure partitions` with --reset";
        RecordReader reader = new(content, ThisFormat);
        GroupState state = ReadFields(ref reader);
        return reader.IsComplete && IsValid(state) ? state : null;
    }

    /// <summary>Reads the record as a store has it, with its <see cref="RecordHeader"/>. Returns null if it cannot be used.</summary>
    public static GroupState? ReadStored(ReadOnlySpan<byte> stored) =>
        RecordHeader.Length(stored) is { } header ? Read(stored[header..], out _) : null;

    public static bool IsThisFormat(ReadOnlySpan<byte> content) => content.StartsWith(ThisFormat);

    public static bool IsMemberName(string name) =>
        Encoding.UTF8.GetByteCount(name) <= GroupLayout.MaxMemberNameBytes && !name.Any(char.IsControl);

    private static GroupState ReadFields(ref RecordReader reader)
    {
        GroupLayout layout = new((GroupKind)reader.Byte(), (int)reader.Number(2), reader.Byte());
        int[] formerCounts = new int[reader.Byte()];
        for (int i = 0; i < formerCounts.Length; i++) formerCounts[i] = (int)reader.Number(2);
        (long version, long restartThreshold) = (reader.Number(8), reader.Number(8));
        var members = new MemberState[reader.Byte()];
        for (int i = 0; i < members.Length; i++)
            members[i] = new(reader.Byte(), reader.Number(8), reader.Text(), reader.Id(), reader.Byte() != 0);
        ImmutableArray<byte> owners = [.. reader.Take(layout.Count)], successors = [.. reader.Take(layout.Count)];
        var inSync = new ImmutableArray<Guid>[layout.Kind == GroupKind.Replicas ? owners.Length : 0];
        for (int i = 0; i < inSync.Length; i++)
        {
            var set = new Guid[reader.Byte()];
            for (int j = 0; j < set.Length; j++) set[j] = reader.Id();
            inSync[i] = [.. set];
        }

        var events = new GroupEvent[reader.Byte()];
        for (int i = 0; i < events.Length; i++)
            events[i] = new(reader.Number(8), (GroupEventKind)reader.Byte(), reader.Text(), (int)reader.Number(4));
        return new(layout, [.. formerCounts], version, restartThreshold, [.. members], owners, successors, [.. inSync], [.. events]);
    }

    private static bool IsValid(GroupState state)
    {
        GroupLayout layout = state.Layout;
        bool[] isListed = new bool[GroupState.Nobody + 1];
        isListed[GroupState.Nobody] = true;
        foreach (MemberState member in state.Members)
        {
            if (member.Seat >= GroupLayout.MaxMembers || isListed[member.Seat] || member.Token <= 0 || !IsMemberName(member.Name))
                return false;
            isListed[member.Seat] = true;
        }

        for (int partition = 0; partition < layout.Count; partition++)
        {
            if (!isListed[state.Owners[partition]] || !isListed[state.Successors[partition]]) return false;
        }

        return Enum.IsDefined(layout.Kind) && layout.Count >= layout.MinCount && layout.Count <= layout.MaxCount
            && state.Version is > 0 and < MaxVersion && state.RestartThreshold >= 0 && state.RestartThreshold < state.Version
            && state.FormerCounts.Length <= GroupLayout.MaxFormerCounts
            && state.InSync.All(set => set.Length <= GroupLayout.MaxInSync)
            && state.Events.Length <= GroupLayout.MaxEvents
            && state.Events.All(change => change is { At: >= 0 and <= MaxDate, Partitions: >= 0 } && IsMemberName(change.Member));
    }
}
