using System.Buffers.Binary;
using System.Numerics;
using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

public sealed class GroupFormatTests
{
    private static readonly Guid Replica = new("00112233-4455-6677-8899-aabbccddeeff");

    private static readonly GroupState Example = new(
        new(GroupKind.Replicas, 2),
        FormerCounts: [1],
        Version: 0x0102,
        RestartThreshold: 7,
        [new(Seat: 3, Token: 9, "é", Replica, IsDraining: true)],
        Owners: [3, GroupState.Nobody],
        Successors: [GroupState.Nobody, GroupState.Nobody],
        InSync: [[Replica], []],
        [new(At: 0x10, GroupEventKind.Joined, "a", Partitions: 2)]);

    [Fact]
    public void Format_1_stays_as_it_is()
    {
        byte[] stored = WithChecksum(
        [
            .. "group 1\n"u8,
            .. Convert.FromHexString(string.Concat(
                "05", "0002", "01", "01", "0001", "0000000000000102", "0000000000000007",
                "01", "03", "0000000000000009", "02C3A9", "00112233445566778899AABBCCDDEEFF", "01",
                "03FF", "FFFF", "01", "00112233445566778899AABBCCDDEEFF", "00",
                "01", "0000000000000010", "01", "0161", "00000002")),
        ]);

        GroupFormat.Write(Example).ShouldBe(stored);
        GroupFormat.Write(GroupFormat.Read(stored, out _).ShouldNotBeNull()).ShouldBe(stored);
    }

    [Theory]
    [InlineData("acme", 592)]
    [InlineData("Zürich", 1903)]
    [InlineData("", 978)]
    public void Hash_1_stays_as_it_is(string key, int partition) =>
        new GroupLayout(GroupKind.Names, GroupLayout.NamePartitions).PartitionOf(key).ShouldBe(partition);

    [Theory]
    [InlineData("schedule 1\n{}", "is not the record of a group")]
    [InlineData("group 2\n", "upgrade Tenure")]
    [InlineData("group 1\n", "is damaged")]
    public void Other_content_is_refused_with_its_reason(string content, string reason)
    {
        GroupFormat.Read(System.Text.Encoding.UTF8.GetBytes(content), out string problem).ShouldBeNull();
        problem.ShouldContain(reason);
    }

    [Fact]
    public void Each_flipped_bit_and_each_truncation_is_noticed()
    {
        byte[] stored = GroupFormat.Write(Example);
        for (int bit = 0; bit < stored.Length * 8; bit++)
        {
            byte[] damaged = [.. stored];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            GroupFormat.Read(damaged, out _).ShouldBeNull();
            GroupFormat.Read(stored.AsSpan(0, bit / 8), out _).ShouldBeNull();
        }
    }

    [Fact]
    public void Random_content_with_a_right_checksum_is_refused_or_usable()
    {
        Random random = new(26);
        int accepted = 0;
        for (int i = 0; i < 20_000; i++)
        {
            byte[] content = GroupFormat.Write(Example)[..^4];
            for (int left = random.Next(1, 4); left > 0; left--)
                content[random.Next(8, content.Length)] = unchecked((byte)random.Next(-3, 6));
            if (GroupFormat.Read(WithChecksum(content), out _) is not { } state) continue;
            accepted++;
            MemberCore core = new(new(state.Layout, TimeSpan.Zero, TimeSpan.Zero), state.Members[0] with { IsDraining = false });
            core.Observe(state, MonotonicTime.Zero);
            core.Step(MonotonicTime.Zero, []);
            GroupFormat.Read(GroupFormat.Write(core.Propose(MonotonicTime.Zero, date: 0, []) ?? state), out _).ShouldNotBeNull();
        }

        accepted.ShouldBeInRange(1000, 19_000);
    }

    private static byte[] WithChecksum(byte[] content)
    {
        byte[] checksum = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(checksum, ~content.Aggregate(uint.MaxValue, BitOperations.Crc32C));
        return [.. content, .. checksum];
    }
}
