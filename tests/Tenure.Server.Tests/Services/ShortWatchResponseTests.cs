using System.Buffers;
using Google.Protobuf;
using Tenure.Laws;
using Tenure.Node.Watches;
using Tenure.Server.Responses;
using Tenure.Server.Watches;
using Tenure.Store;
using Tenure.Wire.Grpc;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Services;

public sealed class ShortWatchResponseTests
{
    private readonly Random _random = new(1);

    [Fact]
    public void It_has_the_bytes_of_the_generated_message_at_once_and_in_steps()
    {
        for (int i = 0; i < 2000; i++)
        {
            Proto.ResponseHeader header =
                new() { ClusterId = (ulong)Number(), MemberId = (ulong)Number(), Revision = Number(), RaftTerm = (ulong)Number() };
            WatchChanges changes = Changes(_random.Next(1, 5));
            Proto.WatchResponse generated =
                new() { Header = header, WatchId = changes.Watch, Events = { changes.Events.Select(WatchMessages.ToMessage) } };
            ArrayBufferWriter<byte> expected = new(), whole = new(), steps = new();
            GrpcFrame.Write(expected, generated);

            ShortWatchResponse response = ShortWatchResponse.TryCreate(header, changes).ShouldNotBeNull();
            response.WriteFrame(whole);
            ProtobufSteps.Write(steps, response).Sum().ShouldBe(response.CalculateSize());

            whole.WrittenSpan.SequenceEqual(expected.WrittenSpan).ShouldBeTrue($"{generated}");
            steps.WrittenSpan.SequenceEqual(generated.ToByteArray()).ShouldBeTrue($"{generated}");
        }
    }

    [Fact]
    public void It_allocates_nothing_for_an_event()
    {
        WatchChanges changes = Changes(30);
        ArrayBufferWriter<byte> output = new(1 << 20);

        Allocations.Of(() => ShortWatchResponse.TryCreate(new(), changes)!.WriteFrame(output)).ShouldBeLessThan(300);
    }

    [Fact]
    public void A_long_response_is_not_measured_to_its_end()
    {
        WatchEvent happened = new(Version(), null);
        int read = 0;
        IEnumerable<WatchEvent> events = Enumerable.Range(0, 1_000_000).Select(i => happened).Where(_ => ++read > 0);

        ShortWatchResponse.TryCreate(new(), new(1, Revision.First, events, TakesParts: false)).ShouldBeNull();

        read.ShouldBeLessThan(5000);
    }

    private WatchChanges Changes(int count) => new(
        Number(),
        Revision.First,
        Enumerable.Range(0, count).Select(_ => new WatchEvent(Version(), _random.Next(2) == 0 ? null : Version())).ToList(),
        TakesParts: false);

    private KeyValue Version() => _random.Next(4) == 0
        ? KeyValue.Tombstone(Content(), new(Number()))
        : new(Content(), Content(), new(Number()), new(Number()), Number(), new(Number()));

    /// <summary>Zero, negative numbers, and each length of a varint are frequent.</summary>
    private long Number() => _random.Next(5) == 0 ? 0 : _random.NextInt64(long.MinValue, long.MaxValue) >> _random.Next(64);

    private Bytes Content() => new(_random.GetItems<byte>([0, 1, 255], _random.Next(3) * _random.Next(100)));
}
