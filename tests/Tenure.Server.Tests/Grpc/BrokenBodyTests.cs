using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Server.Http;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Grpc;

/// <summary>The reader stands in for Kestrel's, which fails before the call is cancelled about once in a thousand resets.</summary>
public sealed class BrokenBodyTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_body_that_the_client_has_reset_is_no_failure_of_the_server(bool beforeTheRead)
    {
        GrpcRequestStream<WatchRequest> requests = new(
            new ResetBody(beforeTheRead), new FeatureCollection(), new CallShare(StandInClient.Connect()), new GrpcTraffic(1000));

        (await Record.ExceptionAsync(() => requests.ReadAsync(default).AsTask())).ShouldBeOfType<ClientGoneException>();
    }

    [Fact]
    public async Task A_call_that_ends_before_its_large_request_is_parsed_leaves_no_read_open()
    {
        LargeBody body = new();
        DefaultHttpContext http = new();
        http.Features.Set<IRequestBodyPipeFeature>(body);
        JsonRequestStream<PutRequest> requests = new(http, new CallShare(StandInClient.Connect()), maxBytes: 1 << 20);

        await Should.ThrowAsync<OperationCanceledException>(requests.ReadAsync(new CancellationToken(canceled: true)).AsTask());

        body.FinishedReads.ShouldBe(1);
    }

    /// <summary>It ignores the token, like a read that completes just before its call ends.</summary>
    private sealed class LargeBody : PipeReader, IRequestBodyPipeFeature
    {
        public int FinishedReads { get; private set; }

        public PipeReader Reader => this;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            new(new ReadResult(new ReadOnlySequence<byte>(new byte[256 << 10]), isCanceled: false, isCompleted: true));

        public override void AdvanceTo(SequencePosition consumed) => FinishedReads++;

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => FinishedReads++;

        public override bool TryRead(out ReadResult result) => throw new NotSupportedException();

        public override void CancelPendingRead() => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }

    private sealed class ResetBody(bool beforeTheRead) : PipeReader
    {
        private static IOException Reset => new("The client reset the request stream.");

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            beforeTheRead ? throw Reset : new(new ReadResult(new ReadOnlySequence<byte>([0]), isCanceled: false, isCompleted: false));

        public override void AdvanceTo(SequencePosition consumed) => throw Reset;

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => throw Reset;

        public override bool TryRead(out ReadResult result) => throw new NotSupportedException();

        public override void CancelPendingRead() => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }
}
