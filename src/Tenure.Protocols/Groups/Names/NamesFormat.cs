using System.Collections.Immutable;
using System.Text;

namespace Tenure.Protocols.Groups;

/// <summary>
/// How a <see cref="NamesState"/> is stored: the line <c>group-names 1</c>, its fields in their order, and then the summary of
/// each report. A summary is stored as its difference to an earlier one, so equal lists take space once.
/// </summary>
/// <remarks>
/// Any state within the limits fits into a record. Names of samples are left out if they do not. So are the summaries of the
/// shortest lists, which then count as empty: such a member takes no names, and the difference is reported.
/// </remarks>
internal static class NamesFormat
{
    /// <summary>The key of the record in the group's election.</summary>
    public const string Key = "group-names";

    public const int MaxLength = 128 * 1024;

    /// <summary>For all members together. The neighbours of a further name wait for it.</summary>
    public const int MaxHolds = 2000;

    /// <summary>All partitions, and some single names. Further ones are not suspected.</summary>
    public const int MaxSuspects = 4400;

    private const int MaxSampleBytes = 8 * 1024;
    private const int PartitionBits = 12;
    private const int SummaryHeaderLength = 3;
    private const byte NoBase = byte.MaxValue;

    private static ReadOnlySpan<byte> ThisFormat => "group-names 1\n"u8;

    public static bool IsThisFormat(ReadOnlySpan<byte> content) => content.StartsWith(ThisFormat);

    public static byte[] Write(NamesState state)
    {
        RecordWriter writer = new(ThisFormat);
        writer.Number(state.Version, 7);
        writer.Number(state.Refreshes, 4);
        writer.Number(state.Reports.Length, 1);
        int sampleBytes = 0;
        foreach (MemberReport report in state.Reports)
        {
            writer.Number(report.Seat, 1);
            writer.Number(report.Token, 8);
            writer.Number(report.ListedFrom, 7);
            writer.Number(report.Listed, 3);
            writer.Number(report.IsStale ? 1 : 0, 1);
            writer.Number(report.Holds.Length, 2);
            foreach (NameId hold in report.Holds) writer.Number(hold.Value, 4);
            WriteSample(writer, report.Missing, ref sampleBytes);
            WriteSample(writer, report.SetAside, ref sampleBytes);
        }

        WriteSuspects(writer, state.Suspects);
        WriteSummaries(writer, state.Reports);
        return writer.Finish();
    }

    /// <summary>Returns null if the content is damaged, or has another format.</summary>
    public static NamesState? Read(ReadOnlySpan<byte> content)
    {
        RecordReader reader = new(content, ThisFormat);
        long version = reader.Number(7);
        uint refreshes = (uint)reader.Number(4);
        var reports = new MemberReport[reader.Byte()];
        for (int i = 0; i < reports.Length; i++)
        {
            reports[i] = new(
                Seat: reader.Byte(),
                Token: reader.Number(8),
                ListedFrom: reader.Number(7),
                Listed: (int)reader.Number(3),
                IsStale: reader.Byte() != 0,
                ListSummary.Empty,
                ReadHolds(ref reader),
                Missing: ReadSample(ref reader),
                SetAside: ReadSample(ref reader));
            reader.Require(reports[i].Seat < GroupLayout.MaxMembers && (i == 0 || reports[i - 1].Seat < reports[i].Seat));
        }

        reader.Require(reports.Sum(report => report.Holds.Length) <= MaxHolds);
        ImmutableArray<Suspect> suspects = ReadSuspects(ref reader);
        ReadSummaries(ref reader, reports);
        return reader.IsComplete ? new(version, refreshes, [.. reports], suspects) : null;
    }

    private static ImmutableArray<NameId> ReadHolds(ref RecordReader reader)
    {
        var holds = new NameId[reader.Number(2)];
        for (int i = 0; i < holds.Length; i++) holds[i] = new((uint)reader.Number(4));
        return [.. holds];
    }

    private static void WriteSample(RecordWriter writer, NameSample sample, ref int usedBytes)
    {
        int length = sample.First.Sum(name => 2 + Encoding.UTF8.GetByteCount(name));
        bool fits = usedBytes + length <= MaxSampleBytes;
        writer.Number(sample.Count, 3);
        writer.Number(fits ? sample.First.Length : 0, 1);
        if (!fits) return;
        usedBytes += length;
        foreach (string name in sample.First) writer.Text(name, prefixLength: 2);
    }

    private static NameSample ReadSample(ref RecordReader reader)
    {
        int count = (int)reader.Number(3);
        string[] first = new string[reader.Byte()];
        for (int i = 0; i < first.Length; i++) first[i] = reader.Text(prefixLength: 2);
        reader.Require(first.Length <= NameSample.MaxFirst && !first.Any(name => name.Any(char.IsControl)));
        return new(count, [.. first]);
    }

    /// <summary>A suspect that differs from the one before only in its id has a zero instead of its other fields.</summary>
    private static void WriteSuspects(RecordWriter writer, ImmutableArray<Suspect> suspects)
    {
        writer.Number(suspects.Length, 2);
        Suspect last = default;
        foreach (Suspect suspect in suspects)
        {
            bool isRepeated = suspect == last with { Id = suspect.Id };
            writer.Number(suspect.Id.Value, 4);
            writer.Number(isRepeated ? 0 : suspect.Crashes, 1);
            if (isRepeated) continue;
            writer.Number(suspect.CrashedOn, 4);
            writer.Number(suspect.RunsOn, 4);
            writer.Number(suspect.Step, 2);
            writer.Number(suspect.Blames, 1);
            writer.Number(suspect.Until, 6);
            last = suspect;
        }
    }

    private static ImmutableArray<Suspect> ReadSuspects(ref RecordReader reader)
    {
        var suspects = new Suspect[reader.Number(2)];
        HashSet<NameId> ids = [];
        Suspect last = default;
        for (int i = 0; i < suspects.Length; i++)
        {
            NameId id = new((uint)reader.Number(4));
            byte crashes = reader.Byte();
            suspects[i] = last = crashes == 0
                ? last with { Id = id }
                : new(
                    id,
                    crashes,
                    CrashedOn: (uint)reader.Number(4),
                    RunsOn: (uint)reader.Number(4),
                    Step: (ushort)reader.Number(2),
                    Blames: reader.Byte(),
                    Until: reader.Number(6));
            if (!reader.Require(i < MaxSuspects && ids.Add(id) && last is { Crashes: > 0, Until: <= GroupFormat.MaxDate })) return [];
        }

        return [.. suspects];
    }

    /// <summary>
    /// Each summary has the index of the report that is its base, and the digests that differ from that. A digest has two bytes
    /// for its length and its partition, and no leading zeros.
    /// </summary>
    private static void WriteSummaries(RecordWriter writer, ImmutableArray<MemberReport> reports)
    {
        List<(int Index, ListSummary Summary)> bases = [(NoBase, ListSummary.Empty)];
        int room = MaxLength - writer.Length - RecordWriter.ChecksumLength - (reports.Length * SummaryHeaderLength);
        foreach (int index in LongestFirst(reports))
        {
            ListSummary summary = reports[index].Summary;
            int equal = bases.FindIndex(known => known.Summary.Equals(summary));
            (int Index, ListSummary Summary) nearest = equal >= 0
                ? bases[equal]
                : bases.Take(4).MinBy(known => summary.PartitionsUnlike(known.Summary).Count());
            int[] changed = [.. summary.PartitionsUnlike(nearest.Summary)];
            int length = changed.Sum(partition => 2 + LengthOf(summary[partition]));
            bool fits = length <= room;
            writer.Number(fits ? nearest.Index : NoBase, 1);
            writer.Number(fits ? changed.Length : 0, 2);
            if (!fits || equal >= 0) continue;
            room -= length;
            bases.Add((index, summary));
            foreach (int partition in changed)
            {
                writer.Number((LengthOf(summary[partition]) << PartitionBits) | partition, 2);
                writer.Number((long)summary[partition].Bits, LengthOf(summary[partition]));
            }
        }

        static int LengthOf(NameDigest digest) => (digest.UsedBits + 7) / 8;
    }

    private static void ReadSummaries(ref RecordReader reader, MemberReport[] reports)
    {
        foreach (int index in LongestFirst(reports))
        {
            byte basis = reader.Byte();
            if (!reader.Require(basis == NoBase || basis < reports.Length)) return;
            ListSummary summary = basis == NoBase ? ListSummary.Empty : reports[basis].Summary;
            ulong[]? digests = null;
            for (long changed = reader.Number(2); changed > 0; changed--)
            {
                int header = (int)reader.Number(2);
                digests ??= summary.ToArray();
                digests[header % GroupLayout.NamePartitions] = (ulong)reader.Number(header >> PartitionBits);
            }

            reports[index] = reports[index] with { Summary = digests is null ? summary : new(digests) };
        }
    }

    private static int[] LongestFirst(IReadOnlyList<MemberReport> reports) =>
        [.. Enumerable.Range(0, reports.Count).OrderByDescending(index => reports[index].Listed)];
}
