using System.IO.Pipelines;
using Google.Protobuf;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Server.Http;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Grpc;

/// <summary>A careful client keeps its connection when memory is short.</summary>
public sealed class ClientMemoryTests
{
    private readonly ClientConnections _all = StandInClient.Limit(100 * CallMemory.OfConnection, 100_000);

    [Fact]
    public void Leaked_connections_are_closed_before_a_larger_one_of_the_same_machine()
    {
        ClientConnection healthy = Connect();
        healthy.Keep(5 * CallMemory.OfCall);

        ClientConnection[] leaked = [.. Enumerable.Range(0, 200).Select(_ => Connect())];

        healthy.IsDropped.ShouldBeFalse();
        leaked.Count(client => !client.IsDropped).ShouldBeInRange(90, 99);
    }

    [Fact]
    public void Silent_connections_are_closed_before_an_older_one_that_renews_a_lease()
    {
        ClientConnection holder = Connect();
        holder.CountMessage();

        for (int i = 0; i < 200; i++) Connect();

        holder.IsDropped.ShouldBeFalse();
    }

    [Fact]
    public void What_a_call_has_kept_no_longer_counts_after_its_end()
    {
        ClientConnection client = Connect();

        for (int i = 0; i < 100; i++)
        {
            CallShare share = new(client);
            share.KeepHeaders(400_000);
            for (int message = 0; message < 100; message++) share.KeepMessage(100_000, parts: 1000);
            share.KeepWatches(100_000);
            share.End();
            // A stream's last read may finish after the call.
            share.KeepMessage(1_000_000, parts: 0);
        }

        client.IsDropped.ShouldBeFalse();
    }

    [Fact]
    public async Task Responses_of_cancelled_calls_no_longer_count()
    {
        ClientConnection client = Connect();
        DefaultHttpContext call = new();
        call.Features.Set(client);
        call.Features.Set<IHttpResponseBodyFeature>(new CancelledBody());

        for (int i = 0; i < 10; i++) await Record.ExceptionAsync(() => call.RespondAsync(200, "text/plain", new string('a', 20_000)));

        client.IsDropped.ShouldBeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Streams_that_collect_messages_take_no_room_from_requests_and_return_their_buffers(bool isSent)
    {
        ClientConnections all = StandInClient.Limit(long.MaxValue, maxWaitingBytes: 1 << 20);
        ClientConnection client = new(all, new DefaultConnectionContext());
        FeatureCollection features = new(new DefaultHttpContext().Features);
        features.Set(client);
        GrpcCall[] calls = [.. Enumerable.Range(0, 100).Select(_ => new GrpcCall(features, new GrpcTraffic()))];
        LockResponse message = new() { Key = ByteString.CopyFrom(new byte[3000]) };

        foreach (GrpcCall call in calls.Concat(calls)) await call.BufferAsync(message, CancellationToken.None);

        all.TryCount(new WaitingMessage(client), 300_000, isForced: false).ShouldBeTrue();
        all.SpareBuffers.TryBorrow().ShouldBeFalse();
        foreach (GrpcCall call in calls)
        {
            if (isSent) await call.FlushAsync(CancellationToken.None);
            else call.Release();
        }

        Enumerable.Range(0, 100).Count(_ => all.SpareBuffers.TryBorrow()).ShouldBe(2);
    }

    private ClientConnection Connect()
    {
        DefaultConnectionContext socket = new();
        _all.TryAdd(socket).ShouldBeTrue();
        return socket.Features.Get<ClientConnection>()!;
    }

    /// <summary>Stands in for Kestrel, which throws at once for a cancelled call, and does not return a cancelled task.</summary>
    private sealed class CancelledBody() : StreamResponseBodyFeature(Stream.Null), IHttpResponseBodyFeature
    {
        PipeWriter IHttpResponseBodyFeature.Writer { get; } = new CancelledWriter();
    }

    private sealed class CancelledWriter : PipeWriter
    {
        private readonly PipeWriter _inner = new Pipe().Writer;

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
            throw new OperationCanceledException();

        public override Memory<byte> GetMemory(int sizeHint = 0) => _inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => _inner.GetSpan(sizeHint);

        public override void Advance(int bytes) => _inner.Advance(bytes);

        public override void CancelPendingFlush() => _inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => _inner.Complete(exception);
    }
}
