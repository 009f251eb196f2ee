using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Server.Connections;

namespace Tenure.Server.Tests.Grpc;

/// <summary>The server counts the calls in the frames of a connection, wherever the network divides the bytes.</summary>
public sealed class ArrivingCallsTests
{
    private const byte Data = 0, Headers = 1;

    [Fact]
    public async Task Only_the_first_headers_of_a_stream_count_and_only_until_a_later_call_runs()
    {
        byte[] likeHeaders = Frame(Headers, 99, []);
        byte[] sent =
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(Headers, 1, [7]), .. Frame(Data, 1, likeHeaders), .. Frame(Headers, 1, []),
            .. Frame(Headers, 3, new byte[300]), .. Frame(Headers, 5, []),
        ];
        for (int length = 1; length <= sent.Length; length++)
        {
            Pipe pipe = new();
            ClientConnections all = new(1, long.MaxValue, long.MaxValue, TimeProvider.System, NullLogger.Instance);
            ArrivingCalls arriving = new(new Loop(pipe.Reader, pipe.Writer), new ClientConnection(all, new DefaultConnectionContext()));
            foreach (byte[] part in sent.Chunk(length))
            {
                await pipe.Writer.WriteAsync(part);
                arriving.AdvanceTo((await arriving.ReadAsync()).Buffer.End);
            }

            arriving.Count.ShouldBe(3, $"in parts of {length}");
            arriving.Runs(3);
            arriving.Runs(1);
            arriving.Count.ShouldBe(1);
        }
    }

    private static byte[] Frame(byte type, byte stream, byte[] content) =>
        [0, (byte)(content.Length >> 8), (byte)content.Length, type, 0, 0, 0, 0, stream, .. content];

    private sealed record Loop(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
