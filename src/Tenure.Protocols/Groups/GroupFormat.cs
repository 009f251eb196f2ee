using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.InteropServices;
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
        List<byte> bytes = new((2 * state.Layout.Count) + 1024);
        bytes.AddRange(ThisFormat);
        Number((int)state.Layout.Kind, 1);
        Number(state.Layout.Count, 2);
        Number(state.Layout.Hash, 1);
        Number(state.FormerCounts.Length, 1);
        foreach (int count in state.FormerCounts) Number(count, 2);
        Number(state.Version, 8);
        Number(state.RestartThreshold, 8);
        Number(state.Members.Length, 1);
        foreach (MemberState member in state.Members)
        {
            Number(member.Seat, 1);
            Number(member.Token, 8);
            Text(member.Name);
            bytes.AddRange(member.Replica.ToByteArray(bigEndian: true));
            Number(member.IsDraining ? 1 : 0, 1);
        }

        bytes.AddRange(state.Owners.AsSpan());
        bytes.AddRange(state.Successors.AsSpan());
        foreach (ImmutableArray<Guid> set in state.InSync)
        {
            Number(set.Length, 1);
            foreach (Guid replica in set) bytes.AddRange(replica.ToByteArray(bigEndian: true));
        }

        Number(state.Events.Length, 1);
        foreach (GroupEvent change in state.Events)
        {
            Number(change.At, 8);
            Number((int)change.Kind, 1);
            Text(change.Member);
            Number(change.Partitions, 4);
        }

        Number(Checksum(CollectionsMarshal.AsSpan(bytes)), 4);
        return [.. bytes];

        void Number(long value, int length)
        {
            for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) bytes.Add((byte)(value >> shift));
        }

        void Text(string text)
        {
            byte[] encoded = Encoding.UTF8.GetBytes(text);
            bytes.Add(checked((byte)encoded.Length));
            bytes.AddRange(encoded);
        }
    }

    /// <summary>Returns null if the content cannot be used. The problem then continues a sentence about the record.</summary>
    public static GroupState? Read(ReadOnlySpan<byte> content, out string problem)
    {
        problem = !content.StartsWith(AnyFormat) ? "is not the record of a group, and was not changed; use another name for the group"
            : !content.StartsWith(ThisFormat) ? "has a format that this version does not know, and was not changed; upgrade Tenure"
            : "is damaged, and was not changed; restore it, or run `tenure partitions` with --reset";
        if (!content.StartsWith(ThisFormat) || content.Length < ThisFormat.Length + 4) return null;
        if (Checksum(content[..^4]) != BinaryPrimitives.ReadUInt32BigEndian(content[^4..])) return null;
        Reader reader = new(content[ThisFormat.Length..^4]);
        GroupState state = ReadFields(ref reader);
        return reader.IsComplete && IsValid(state) ? state : null;
    }

    /// <summary>Reads the record as a store has it, with its <see cref="RecordHeader"/>. Returns null if it cannot be used.</summary>
    public static GroupState? ReadStored(ReadOnlySpan<byte> stored) =>
        RecordHeader.Length(stored) is { } header ? Read(stored[header..], out _) : null;

    public static bool IsThisFormat(ReadOnlySpan<byte> content) => content.StartsWith(ThisFormat);

    public static bool IsMemberName(string name) =>
        Encoding.UTF8.GetByteCount(name) <= GroupLayout.MaxMemberNameBytes && !name.Any(char.IsControl);

    private static GroupState ReadFields(ref Reader reader)
    {
        GroupLayout layout = new((GroupKind)reader.Byte(), (int)reader.Number(2), reader.Byte());
        int[] formerCounts = new int[reader.Byte()];
        for (int i = 0; i < formerCounts.Length; i++) formerCounts[i] = (int)reader.Number(2);
        (long version, long restartThreshold) = (reader.Number(8), reader.Number(8));
        var members = new MemberState[reader.Byte()];
        for (int i = 0; i < members.Length; i++)
            members[i] = new(reader.Byte(), reader.Number(8), reader.Text(), reader.Replica(), reader.Byte() != 0);
        ImmutableArray<byte> owners = [.. reader.Take(layout.Count)], successors = [.. reader.Take(layout.Count)];
        var inSync = new ImmutableArray<Guid>[layout.Kind == GroupKind.Replicas ? owners.Length : 0];
        for (int i = 0; i < inSync.Length; i++)
        {
            var set = new Guid[reader.Byte()];
            for (int j = 0; j < set.Length; j++) set[j] = reader.Replica();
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

    private static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        uint crc = uint.MaxValue;
        for (; bytes.Length >= 8; bytes = bytes[8..]) crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (byte each in bytes) crc = BitOperations.Crc32C(crc, each);
        return ~crc;
    }

    /// <summary>Returns empty values after the end, so that the caller checks only once.</summary>
    private ref struct Reader(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;
        private bool _isTruncated;

        public readonly bool IsComplete => _rest.IsEmpty && !_isTruncated;

        public ReadOnlySpan<byte> Take(int length)
        {
            _isTruncated |= length > _rest.Length;
            if (_isTruncated) return [];
            ReadOnlySpan<byte> taken = _rest[..length];
            _rest = _rest[length..];
            return taken;
        }

        public long Number(int length)
        {
            long value = 0;
            foreach (byte each in Take(length)) value = (value << 8) | each;
            return value;
        }

        public byte Byte() => (byte)Number(1);

        public string Text() => Encoding.UTF8.GetString(Take(Byte()));

        public Guid Replica() => Take(16) is { Length: 16 } id ? new Guid(id, bigEndian: true) : Guid.Empty;
    }
}
