using System.Buffers;
using System.IO.Pipelines;
using Tenure.Server.Connections;

namespace Tenure.Server.Tests.Grpc;

/// <summary>The server counts the calls in the frames of a connection, wherever the network divides the bytes.</summary>
public sealed class OpenCallsTests
{
    private const byte Data = 0, Headers = 1, Reset = 3, Last = 1;

    [Fact]
    public async Task A_call_counts_from_its_first_headers_until_a_reset_or_the_end_of_its_response()
    {
        byte[] likeHeaders = Frame(Headers, 99, []);
        byte[] sent =
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(Headers, 1, [7]), .. Frame(Data, 1, likeHeaders),
            .. Frame(Headers, 1, [], Last),
            .. Frame(Headers, 3, new byte[300]), .. Frame(Headers, 5, []), .. Frame(Headers, 7, []), .. Frame(Reset, 7, new byte[4]),
        ];
        byte[] answered =
        [
            .. Frame(Headers, 1, [7]),
            .. Frame(Headers, 3, [7], Last),
            .. Frame(Reset, 5, new byte[4]),
            .. Frame(Reset, 7, new byte[4]),
        ];
        for (int length = 1; length <= sent.Length; length++)
        {
            Pipe pipe = new();
            OpenCalls calls = new(new Ends(pipe.Reader, new Pipe().Writer), StandInClient.Connect());
            foreach (byte[] part in sent.Chunk(length))
            {
                await pipe.Writer.WriteAsync(part);
                ReadResult read = await calls.Input.ReadAsync();
                calls.Input.AdvanceTo(read.Buffer.GetPosition(read.Buffer.Length / 2));
            }

            calls.Count.ShouldBe(3, $"in parts of {length}");
            foreach (byte[] part in answered.Chunk(length)) await calls.Output.WriteAsync(part);
            calls.Count.ShouldBe(1, $"in parts of {length}");
        }
    }

    [Fact]
    public async Task A_burst_of_calls_is_passed_on_in_turns_and_completely_before_the_end_of_the_connection()
    {
        byte[] sent =
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8,
            .. Enumerable.Range(0, 120).SelectMany(call => Frame(Headers, (byte)((2 * call) + 1), new byte[500])),
        ];
        Pipe pipe = new();
        OpenCalls calls = new(new Ends(pipe.Reader, new Pipe().Writer), StandInClient.Connect());
        await pipe.Writer.WriteAsync(sent);
        await pipe.Writer.CompleteAsync();

        List<byte> received = [];
        for (bool hasEnded = false; !hasEnded;)
        {
            // Like Kestrel, this takes only a part of each read.
            ReadResult read = await calls.Input.ReadAsync();
            ReadOnlySequence<byte> taken = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, 2048));
            received.AddRange(taken.ToArray());
            hasEnded = read.IsCompleted && taken.Length == read.Buffer.Length;
            calls.Input.AdvanceTo(taken.End);
            (calls.Count - (received.Count / 509)).ShouldBeLessThan(32);
        }

        received.ShouldBe(sent);
        calls.Count.ShouldBe(120);
    }

    private static byte[] Frame(byte type, byte stream, byte[] content, byte flags = 0) =>
        [0, (byte)(content.Length >> 8), (byte)content.Length, type, flags, 0, 0, 0, stream, .. content];

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
