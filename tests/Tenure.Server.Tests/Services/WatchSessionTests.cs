using Google.Protobuf;
using Tenure.Server.Grpc;
using Tenure.Server.Services;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Recipes;
using Tenure.Server.Watches;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Services;

public sealed class WatchSessionTests
{
    private const int Watches = 5000;

    [Fact]
    public async Task The_responses_to_a_burst_of_requests_share_their_flushes_and_the_last_one_is_flushed()
    {
        StandInMember member = new(new SharedStore());
        WatchService service = new(member, new ResponseHeaders(member), TimeSpan.FromHours(1), TimeProvider.System, new WatchCounts());
        Responses responses = new();
        using CancellationTokenSource end = new();

        Task watching = service.WatchAsync(new Burst(), responses, end.Token).AsTask();

        // A busy thread pool adds a flush before each wait for a turn.
        (await responses.Flushes.Task.WaitAsync(TestDeadline.Length)).ShouldBeLessThan(Watches / 2);
        await end.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(watching.WaitAsync(TestDeadline.Length));
    }

    private sealed class Burst : RequestStream<WatchRequest>
    {
        private int _read;

        public override ValueTask<Incoming<WatchRequest>> ReadAsync(CancellationToken cancellationToken) => new(_read++ < Watches
            ? new(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8($"{_read}") } }, null)
            : Incoming<WatchRequest>.End);

        public override ValueTask<Incoming<WatchRequest>> ReadOnlyMessageAsync(CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }

    private sealed class Responses : ResponseStream<IMessage>
    {
        private int _written;
        private int _flushes;

        /// <summary>How many flushes it took to send all responses.</summary>
        public TaskCompletionSource<int> Flushes { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ValueTask WriteAsync(IMessage message, CancellationToken cancellationToken) => throw new NotSupportedException();

        public override ValueTask BufferAsync(IMessage message, CancellationToken cancellationToken)
        {
            _written++;
            return ValueTask.CompletedTask;
        }

        public override ValueTask FlushAsync(CancellationToken cancellationToken)
        {
            _flushes++;
            if (_written == Watches) Flushes.TrySetResult(_flushes);
            return ValueTask.CompletedTask;
        }
    }
}
