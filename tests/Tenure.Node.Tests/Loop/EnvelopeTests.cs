using System.Buffers;
using Tenure.Laws;
using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Tests.Loop;

public sealed class EnvelopeTests
{
    private static readonly NodeId Leader = new(1);

    [Fact]
    public void A_large_value_is_allocated_once()
    {
        PutCommand put = PutOf(1 << 20);

        Allocations.Of(() => Envelope.OfLeader(Leader, put)).ShouldBeLessThan(put.Value.Length + 1000);
    }

    [Fact]
    public void The_content_is_the_same_on_both_sides_of_the_scratch_buffers_end()
    {
        foreach (int length in Enumerable.Range((16 << 10) - 100, 150).Concat([0, 100_000]))
        {
            PutCommand put = PutOf(length);
            ArrayBufferWriter<byte> expected = new();
            CommandCodec.Write(expected, put);

            Envelope.TryOpen(Envelope.OfLeader(Leader, put), out Envelope opened).ShouldBeTrue();

            opened.Origin.ShouldBe(Leader);
            opened.Content.Span.SequenceEqual(expected.WrittenSpan).ShouldBeTrue($"{length} bytes");
        }
    }

    private static PutCommand PutOf(int length)
    {
        byte[] value = new byte[length];
        new Random(length).NextBytes(value);
        return new(Bytes.Utf8("key"), new(value)) { Lease = new(long.MaxValue) };
    }
}
