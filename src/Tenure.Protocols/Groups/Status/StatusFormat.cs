using System.Collections.Immutable;
using System.Numerics;
using System.Text;

namespace Tenure.Protocols.Groups;

/// <summary>One record with the states of a member's names. It is for people; no rule depends on it.</summary>
/// <param name="Token">The token of the member's seat. The pages of the seat's former members stay stored.</param>
/// <param name="PageCount">Over how many pages the member spreads its names: a power of two.</param>
/// <param name="IsTruncated">Whether some names of this page did not fit.</param>
/// <param name="Entries">The names.</param>
internal sealed record StatusPage(long Token, int PageCount, bool IsTruncated, ImmutableArray<NameEntry> Entries);

/// <summary>
/// How a <see cref="StatusPage"/> is stored: the line <c>group-status 1</c>, where 1 is the format, and the fields in
/// their order. An entry's phase has a flag that says whether its last three fields follow.
/// </summary>
internal static class StatusFormat
{
    public const int MaxPages = 64;

    /// <summary>The room for the entries in the 128 KiB of a record.</summary>
    public const int Capacity = 127 * 1024;

    private const int MaxNameLength = 128;

    /// <summary>So many characters always fit into a text with one byte of length.</summary>
    private const int MaxErrorLength = 85;

    private const int DateLength = 6;
    private const int DetailsFlag = 0x80;

    private static ReadOnlySpan<byte> ThisFormat => "group-status 1\n"u8;

    /// <summary>Returns the key of a page's record in the group's election.</summary>
    public static string KeyOf(int seat, int page) =>
        page == 0 ? $"group-status-{seat}" : $"group-status-{seat}-{page}";

    /// <summary>Other names do not move a name to another page, so a change rewrites only one.</summary>
    public static int PageOf(string name, int pageCount) =>
        (int)(SplitMix64.Mix(RecordWriter.Checksum(Encoding.UTF8.GetBytes(name))) % (uint)pageCount);

    public static int SizeOf(NameEntry entry)
    {
        int size = 2 + Encoding.UTF8.GetByteCount(entry.Name) + 1 + DateLength;
        return HasDetails(entry) ? size + 4 + 1 + Encoding.UTF8.GetByteCount(ErrorOf(entry)) + DateLength : size;
    }

    public static byte[] Write(StatusPage page)
    {
        RecordWriter writer = new(ThisFormat);
        writer.Number(page.Token, 8);
        writer.Number(page.PageCount, 1);
        writer.Number(page.IsTruncated ? 1 : 0, 1);
        writer.Number(page.Entries.Length, 2);
        foreach (NameEntry entry in page.Entries)
        {
            writer.Text(entry.Name, prefixLength: 2);
            writer.Number((int)entry.Phase | (HasDetails(entry) ? DetailsFlag : 0), 1);
            writer.Number(Math.Clamp(entry.Since, 0, GroupFormat.MaxDate), DateLength);
            if (!HasDetails(entry)) continue;
            writer.Number(entry.Failures, 4);
            writer.Text(ErrorOf(entry));
            writer.Number(Math.Clamp(entry.Until, 0, GroupFormat.MaxDate), DateLength);
        }

        return writer.Finish();
    }

    /// <summary>Returns null if the content is damaged, or has another format.</summary>
    public static StatusPage? Read(ReadOnlySpan<byte> content)
    {
        RecordReader reader = new(content, ThisFormat);
        long token = reader.Number(8);
        int pageCount = reader.Byte();
        bool isTruncated = reader.Byte() != 0;
        reader.Require(BitOperations.IsPow2(pageCount) && pageCount <= MaxPages);
        List<NameEntry> entries = [];
        for (long left = reader.Number(2); left > 0; left--)
        {
            NameEntry entry = ReadEntry(ref reader);
            if (!reader.Require(IsValid(entry))) return null;
            entries.Add(entry);
        }

        return reader.IsComplete ? new StatusPage(token, pageCount, isTruncated, [.. entries]) : null;
    }

    private static NameEntry ReadEntry(ref RecordReader reader)
    {
        string name = reader.Text(prefixLength: 2);
        int flaggedPhase = reader.Byte();
        var phase = (NamePhase)(flaggedPhase & ~DetailsFlag);
        long since = reader.Number(DateLength);
        if ((flaggedPhase & DetailsFlag) == 0) return new(name, phase, since, Failures: 0, Error: null, Until: 0);
        int failures = (int)reader.Number(4);
        string error = reader.Text();
        return new(name, phase, since, failures, error is "" ? null : error, reader.Number(DateLength));
    }

    private static bool IsValid(NameEntry entry) =>
        Enum.IsDefined(entry.Phase)
        && entry is { Name.Length: > 0 and <= MaxNameLength, Failures: >= 0 }
        && Math.Max(entry.Since, entry.Until) <= GroupFormat.MaxDate;

    private static bool HasDetails(NameEntry entry) => entry is not { Failures: 0, Error: null, Until: 0 };

    /// <summary>The end of a type's name says more than its namespace.</summary>
    private static string ErrorOf(NameEntry entry) =>
        entry.Error is { Length: > MaxErrorLength } error ? error[^MaxErrorLength..] : entry.Error ?? "";
}
