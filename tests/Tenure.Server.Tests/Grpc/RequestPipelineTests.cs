using System.Threading.Channels;
using Google.Protobuf;
using Tenure.Server.Grpc;
using Tenure.Server.Services;
using Tenure.Server.Tests.Client;
using Tenure.Server.Tests.Recipes;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Grpc;

/// <summary>Streams whose requests wait for a quorum. A call runs on the test's thread until it has to wait.</summary>
public sealed class RequestPipelineTests : IDisposable
{
    private readonly TaskCompletionSource _quorum = new();
    private readonly CancellationTokenSource _deadline = TestDeadline.Start();
    private readonly Dictionary<string, GrpcMethod> _methods;

    public RequestPipelineTests()
    {
        StandInMember member = new(new SharedStore()) { IsRootRecent = false, Quorum = _quorum.Task };
        WatchService watches = new(member, new ResponseHeaders(member), TimeSpan.FromHours(1), TimeProvider.System, new());
        _methods = MethodTable.Of(member, TimeSpan.FromSeconds(1))
            .Append(new BidirectionalMethod<WatchRequest, IMessage>(EtcdMethods.Watch, jsonPath: null, watches.WatchAsync))
            .ToDictionary(method => method.Path);
    }

    public void Dispose()
    {
        _deadline.Cancel();
        _deadline.Dispose();
    }

    [Fact]
    public async Task Renewals_share_a_round_up_to_the_limits_of_their_stream_and_of_all_streams()
    {
        StandInCall[] calls = [.. Enumerable.Range(0, 5).Select(_ => Open(EtcdMethods.LeaseKeepAlive, Renewals(3000)))];

        calls.Select(call => call.Read).ShouldBe([2048, 2048, 2048, 2048, 1]);
        calls[0].Kept.ShouldBeGreaterThan(1 << 20);
        _quorum.SetResult();
        foreach (StandInCall call in calls)
        {
            for (int id = 0; id < 3000; id++) (await call.ReceiveAsync<LeaseKeepAliveResponse>()).ID.ShouldBe(id);
            call.Kept.ShouldBe(0);
        }
    }

    [Theory]
    [InlineData(1, 6)]
    [InlineData(1 << 20, 3)]
    public async Task New_watches_share_a_round_as_far_as_they_fit_and_no_cancellation_overtakes_them(int keyLength, int read)
    {
        StandInCall call = Open(EtcdMethods.Watch, Enumerable.Range(0, 3).SelectMany(id => new WatchRequest[]
        {
            new() { CreateRequest = new() { Key = ByteString.CopyFrom(new byte[keyLength]) } },
            new() { CancelRequest = new() { WatchId = id } },
        }));

        call.Read.ShouldBe(read);
        _quorum.SetResult();
        for (int i = 0; i < 6; i++) (await call.ReceiveAsync<WatchResponse>()).Canceled.ShouldBe(i % 2 == 1);
    }

    [Fact]
    public async Task A_failure_comes_after_the_earlier_results_and_the_end_leaves_nothing_running()
    {
        StandInCall call = new(Renewals(3));
        PipelineLimit limit = new();
        Task? last = null;
        RequestPipeline<LeaseKeepAliveRequest, string> pipeline =
            new(call.Requests<LeaseKeepAliveRequest>(), RunAsync, limit, _deadline.Token);

        Task<Incoming<string>> first = pipeline.NextAsync();
        _quorum.SetResult();

        (await first).Message.ShouldBe("renewed");
        await Should.ThrowAsync<InvalidDataException>(pipeline.NextAsync());
        await pipeline.DisposeAsync();
        (last?.IsCanceled, call.IsReading, _deadline.IsCancellationRequested).ShouldBe((true, false, false));

        async ValueTask<string> RunAsync(LeaseKeepAliveRequest request, CancellationToken cancellationToken)
        {
            if (request.ID == 1) throw new InvalidDataException();
            await (last = request.ID == 0 ? _quorum.Task : Task.Delay(Timeout.Infinite, cancellationToken));
            return "renewed";
        }
    }

    private static IEnumerable<IMessage> Renewals(int count) =>
        Enumerable.Range(0, count).Select(id => new LeaseKeepAliveRequest { ID = id });

    private StandInCall Open(string method, IEnumerable<IMessage> requests)
    {
        StandInCall call = new(requests) { Cancellation = _deadline.Token };
        // The test framework's context is slow with thousands of continuations.
        SynchronizationContext.SetSynchronizationContext(null);
        _ = _methods[method].RunAsync(call).AsTask();
        return call;
    }

    /// <summary>A client that has sent these requests, and keeps its stream open.</summary>
    private sealed class StandInCall(IEnumerable<IMessage> requests) : ServerCall
    {
        private readonly IMessage[] _requests = [.. requests];
        private readonly Channel<IMessage> _responses = Channel.CreateUnbounded<IMessage>();

        public int Read { get; private set; }

        public long Kept { get; private set; }

        public bool IsReading { get; private set; }

        public async Task<T> ReceiveAsync<T>() => (T)await _responses.Reader.ReadAsync(Cancellation);

        public override RequestStream<T> Requests<T>() => new Reader<T>(this);

        public override ResponseStream<T> Responses<T>() => new Writer<T>(this);

        public override ValueTask RespondAsync(IMessage message) => _responses.Writer.WriteAsync(message);

        private sealed class Reader<T>(StandInCall call) : RequestStream<T>
            where T : class
        {
            public override async ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellationToken)
            {
                if (call.Read < call._requests.Length) return new((T)call._requests[call.Read++], null);
                call.IsReading = true;
                await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                call.IsReading = false;
                throw new OperationCanceledException(cancellationToken);
            }

            public override ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellationToken) =>
                throw new NotSupportedException();

            public override void KeepPipeline(long bytes) => call.Kept = bytes;
        }

        private sealed class Writer<T>(StandInCall call) : ResponseStream<T>
            where T : class, IMessage
        {
            public override ValueTask WriteAsync(T message, CancellationToken cancellationToken) => call.RespondAsync(message);
        }
    }
}
