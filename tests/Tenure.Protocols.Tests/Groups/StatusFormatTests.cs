using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

public sealed class StatusFormatTests
{
    private static readonly StatusPage Example = new(
        Token: 9,
        PageCount: 2,
        IsTruncated: true,
        [new("é", NamePhase.Running, 0x10, 0, null, 0), new("b", NamePhase.SetAside, 0x20, Failures: 3, "E", 0x30)]);

    [Fact]
    public void Format_1_and_its_keys_stay_as_they_are()
    {
        byte[] stored = Seal(Convert.FromHexString(string.Concat(
            "0000000000000009", "02", "01", "0002",
            "0002C3A9", "01", "000000000010",
            "000162", "86", "000000000020", "00000003", "0145", "000000000030")));

        StatusFormat.Write(Example).ShouldBe(stored);
        StatusFormat.Write(StatusFormat.Read(stored).ShouldNotBeNull()).ShouldBe(stored);
        StatusFormat.KeyOf(7, 0).ShouldBe("group-status-7");
        StatusFormat.KeyOf(7, 63).ShouldBe("group-status-7-63");
        string.Join(' ', Enum.GetValues<NamePhase>().Select(phase => $"{phase:D}{phase}"))
            .ShouldBe("1Running 2Starting 3Failing 4Stopping 5Held 6SetAside 7UnknownToOwner 8Unowned");
    }

    [Fact]
    public void The_largest_entry_is_readable_and_has_its_predicted_size()
    {
        NameEntry entry = new(new('€', 128), NamePhase.SetAside, -1, int.MaxValue, new('€', 5000), long.MaxValue);

        byte[] stored = StatusFormat.Write(Example with { Entries = [entry] });

        StatusFormat.Read(stored).ShouldNotBeNull().Entries.Single().Name.ShouldBe(entry.Name);
        stored.Length.ShouldBe(StatusFormat.Write(Example with { Entries = [] }).Length + StatusFormat.SizeOf(entry));
    }

    [Fact]
    public void Random_content_with_a_right_checksum_is_refused_or_usable()
    {
        Random random = new(40);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++)
        {
            byte[] fields = StatusFormat.Write(Example)["group-status 1\n".Length..^RecordWriter.ChecksumLength];
            StatusFormat.Read(Seal(fields[..random.Next(fields.Length)])).ShouldBeNull();
            for (int left = random.Next(1, 4); left > 0; left--)
                fields[random.Next(fields.Length)] = unchecked((byte)random.Next(-3, 10));
            if (StatusFormat.Read(Seal(fields)) is not { } page) continue;

            accepted++;
            MemberPages pages = new(new MemberState(0, page.Token, "a", Guid.Empty));
            pages.Add(Seal(fields));
            NameTable.Merge(NameTableTests.OwnedByFirst(pages.Member), [pages], _ => true).Rows
                .Min(row => row.Failures).ShouldBeGreaterThanOrEqualTo(0);
            page.PageCount.ShouldBeInRange(1, StatusFormat.MaxPages);
        }

        accepted.ShouldBeInRange(1000, 19_000);
    }

    private static byte[] Seal(byte[] fields)
    {
        RecordWriter writer = new("group-status 1\n"u8);
        writer.Bytes(fields);
        return writer.Finish();
    }
}
