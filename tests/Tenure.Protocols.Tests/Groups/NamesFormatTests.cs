using Tenure.Protocols.Groups;
using static Tenure.Protocols.Tests.Groups.TenantGroup;

namespace Tenure.Protocols.Tests.Groups;

public sealed class NamesFormatTests
{
    private static readonly NamesState Small = new(
        Version: 9,
        Refreshes: 2,
        [
            Report(0, ["acme"]) with { Holds = [NameId.Of("acme")], Missing = new(3, ["münchen"]) },
            Report(3, ["acme", .. Neighbours(5)]) with { IsStale = true, SetAside = new(1, ["acme"]) },
        ],
        [
            new(NameId.Of("acme"), Crashes: 4, CrashedOn: 11, Step: 2, Blames: 2, Until: 1_800_000_000_000),
            new(NameId.OfPartition(5), Crashes: 1, CrashedOn: 11, RunsOn: 13),
            new(NameId.OfPartition(6), Crashes: 1, CrashedOn: 11, RunsOn: 13),
        ]);

    [Fact]
    public void The_format_and_the_hashes_never_change()
    {
        const string Stored =
            "Z3JvdXAtbmFtZXMgMQoAAAAAAAAJAAAAAgIAAAAAAAAAAAEAAAAAAAAFAAABAAABJQiRTQAAAwEACG3DvG5jaGVuAAAAAAMAAAAA"
            + "AAAAAQAAAAAAAAUAAAYBAAAAAAAAAAABAQAEYWNtZQADJQiRTQQAAAALAAAAAAACAgGjGFxQAABQAAABAAAACwAAAA0AAAAAAAAA"
            + "AAAAYAAAAP8AAoAHhaGlG5tcFToiUEg5/wABIlBIObQkBug=";
        Convert.ToBase64String(NamesFormat.Write(Small)).ShouldBe(Stored);
        NamesState read = NamesFormat.Read(Convert.FromBase64String(Stored)).ShouldNotBeNull();
        (read.Version, read.Refreshes).ShouldBe((9, 2u));
        read.Suspects.ShouldBe(Small.Suspects, ignoreOrder: false);
        read.Reports.Zip(Small.Reports).Count(pair => pair.First.IsSameAs(pair.Second)).ShouldBe(2);
    }

    [Fact]
    public void The_largest_state_fits_into_a_record()
    {
        NameSample sample = new(100_000, [.. Many(NameSample.MaxFirst, new string('€', 127))]);
        MemberReport[] lists = [.. Enumerable.Range(0, 5).Select(number => Report(0, Many(2000, $"list{number}-")))];
        NameId[] holds = [.. Many(NamesFormat.MaxHolds / GroupLayout.MaxMembers).Select(NameId.Of)];
        NamesState state = NamesState.Empty with
        {
            Reports = [.. Enumerable.Range(0, GroupLayout.MaxMembers)
                .Select(seat => lists[seat % 5] with { Seat = (byte)seat, Holds = [.. holds], Missing = sample, SetAside = sample })],
            Suspects = [.. Enumerable.Range(0, NamesFormat.MaxSuspects).Select(number => new Suspect(new((uint)number), 1, (uint)number))],
        };

        byte[] bytes = NamesFormat.Write(state);
        bytes.Length.ShouldBeLessThanOrEqualTo(NamesFormat.MaxLength);
        NamesState read = NamesFormat.Read(bytes).ShouldNotBeNull();
        read.Reports[1].Summary.ShouldBe(ListSummary.Empty);
        NamesFormat.Write(read with { Reports = read.Reports.SetItem(1, state.Reports[1]) }).ShouldBe(bytes);
    }

    [Fact]
    public void Long_lists_that_differ_a_little_take_the_space_of_one()
    {
        string[] names = Many(100_000);
        MemberReport[] reports = [.. Enumerable.Range(0, 4).Select(seat => Report(seat, names[(10 * seat)..]))];
        byte[] bytes = NamesFormat.Write(NamesState.Empty with { Reports = [.. reports] });
        bytes.Length.ShouldBeLessThan(42_000);
        NamesFormat.Read(bytes)!.Reports.Select(report => report.Summary).ShouldBe(reports.Select(report => report.Summary));
    }

    [Fact]
    public void Changed_bytes_are_refused_and_with_a_valid_checksum_break_no_member()
    {
        Random random = new(1);
        byte[] valid = NamesFormat.Write(Small);
        SteppedGroup group = Of(1, ["acme"]);
        int accepted = 0;
        for (int round = 0; round < 600; round++)
        {
            byte[] bytes = valid[..(round % 10 == 0 ? random.Next(5, valid.Length) : valid.Length)];
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            NamesFormat.Read(bytes).ShouldBeNull();
            if (NamesFormat.Read(new RecordWriter(bytes.AsSpan(..^RecordWriter.ChecksumLength)).Finish()) is not { } state) continue;
            accepted++;
            group.Store(state);
            group.Advance(1);
        }

        accepted.ShouldBeGreaterThan(100);
        group.Starts.ShouldBe(1);
    }

    private static MemberReport Report(int seat, string[] names) =>
        new((byte)seat, Token: 1, ListedFrom: 5, names.Length, false, new OwnList(names).Summary, [], NameSample.None, NameSample.None);
}
