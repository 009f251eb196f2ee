using System.Text;
using Google.Protobuf;
using Tenure.Server.Tests.Client;
using Tenure.Server.Maintenance;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Tests.Services;

/// <summary>Responses that are sent in parts or refused, on a server with very little memory for them.</summary>
public sealed class LargeResponseTests : ServiceTest
{
    private const int Megabyte = 1 << 20;
    private const int Keys = 3000;

    private static readonly RangeRequest All = new() { Key = Text("k/"), RangeEnd = Text("k0") };

    private readonly StoppableTime _time = new();

    private protected override TimeProvider ServerTime => _time;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_response_in_parts_has_the_same_content_as_small_ones(bool isJson)
    {
        long lease = await FillAsync();
        List<KeyValue> expected = [];
        for (int i = 0; i < Keys; i += 100) expected.AddRange((await RangeAsync(new() { Key = KeyOf(i), RangeEnd = KeyOf(i + 100) })).Kvs);
        RangeRequest sorted = new(All) { SortOrder = RangeRequest.Types.SortOrder.Descend, Limit = 2000 };
        RequestOp delete = new() { RequestDeleteRange = new() { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true } };
        TxnRequest transaction = new()
        {
            Success = { Read(All), new RequestOp { RequestTxn = new() { Success = { Read(sorted), delete } } }, Read(All) },
        };

        LeaseTimeToLiveResponse attached = await CallAsync<LeaseTimeToLiveResponse>(
            isJson, EtcdMethods.LeaseTimeToLive, "lease/timetolive", new LeaseTimeToLiveRequest { ID = lease, Keys = true });
        TxnResponse response = await CallAsync<TxnResponse>(isJson, EtcdMethods.Txn, "kv/txn", transaction);

        attached.Keys.ShouldBe(expected.Select(kv => kv.Key));
        response.Responses[0].ResponseRange.Kvs.ShouldBe(expected);
        RangeResponse last = response.Responses[1].ResponseTxn.Responses[0].ResponseRange;
        last.Kvs.ShouldBe(Enumerable.Reverse(expected).Take(2000));
        (last.More, last.Count).ShouldBe((true, Keys));
        response.Responses[1].ResponseTxn.Responses[1].ResponseDeleteRange.PrevKvs.ShouldBe(expected);
        response.Responses[2].ResponseRange.ShouldBe(new RangeResponse { Header = new() { Revision = response.Header.Revision } });
    }

    /// <summary>The end of the first part moves from the last short key, through its prefix, to the fields after it.</summary>
    [Fact]
    public async Task The_first_part_of_a_response_may_end_anywhere()
    {
        await PutAsync(new() { Key = KeyOf(1), Value = Text("short") });
        for (int length = (64 << 10) - 100; length < 64 << 10; length++)
        {
            await PutAsync(new() { Key = KeyOf(0), Value = ByteString.CopyFrom(new byte[length]) });

            RangeResponse response = await RangeAsync(All);

            response.Kvs.Select(kv => kv.Value.Length).ShouldBe([length, 5]);
            response.Count.ShouldBe(2);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watch_gets_every_event_of_a_large_revision(bool takesFragments)
    {
        await FillAsync();
        await PutAsync(new() { Key = KeyOf(1), Value = ByteString.CopyFrom(new byte[Megabyte]) });
        await PutAsync(new() { Key = KeyOf(2), Value = ByteString.CopyFrom(new byte[Megabyte]) });
        RangeResponse before = await RangeAsync(All);
        using GrpcTestCall watch = await WatchAsync(
            Client, new() { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true, Fragment = takesFragments });

        await Client.CallAsync(
            EtcdMethods.DeleteRange,
            new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd },
            DeleteRangeResponse.Parser);

        List<WatchResponse> responses = [];
        do responses.Add(await watch.ReadAsync(WatchResponse.Parser));
        while (responses[^1].Fragment);
        (responses.Count > 1).ShouldBe(takesFragments);
        responses.SelectMany(response => response.Events).Select(deleted => deleted.PrevKv).ShouldBe(before.Kvs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_transaction_that_reads_too_much_is_refused_before_it_writes_and_fits_if_it_follows_the_advice(bool writes)
    {
        await FillAsync();
        TxnRequest Reading(RangeRequest range, int times) => new()
        {
            Success =
            {
                writes ? new RequestOp { RequestPut = new() { Key = Text("written") } } : Read(range),
                Enumerable.Repeat(Read(range), times),
            },
        };

        GrpcStatus refusal = await StatusOfAsync(EtcdMethods.Txn, Reading(All, 100));

        refusal.Code.ShouldBe(GrpcStatusCode.ResourceExhausted);
        refusal.Message.ShouldEndWith("so the request was not executed; read in several requests, or set a limit");
        (await GetAsync("written")).Count.ShouldBe(0);
        await TxnAsync(Reading(All, 5));
        await TxnAsync(Reading(new RangeRequest(All) { Limit = 5 }, 100));
    }

    [Fact]
    public async Task A_write_that_was_applied_gets_its_response_even_above_the_limit()
    {
        RequestOp put = new() { RequestPut = new() { Key = Text("new"), Value = ByteString.CopyFrom(new byte[Megabyte]) } };

        TxnResponse response = await TxnAsync(new() { Success = { put, Enumerable.Repeat(Read(new() { Key = Text("new") }), 8) } });

        response.Responses[8].ResponseRange.Kvs[0].Value.Length.ShouldBe(Megabyte);
    }

    [Fact]
    public async Task More_large_reads_than_fit_at_once_wait_for_their_turn()
    {
        await FillAsync();
        // A busy machine can pause this client, and the server would then close its connection as stalled.
        _time.Stop();

        RangeResponse[] responses = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => RangeAsync(All)));

        responses.ShouldAllBe(response => response.Kvs.Count == Keys);
    }

    [Fact]
    public async Task A_reader_that_keeps_compacted_history_in_memory_loses_its_connection()
    {
        PutRequest put = new() { Key = KeyOf(0), Value = ByteString.CopyFrom(new byte[Megabyte]) };
        using GrpcTestClient slow = new(new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, Server.Url.Port));
        using GrpcTestCall quiet = await WatchAsync(slow, new() { Key = Text("quiet") });
        using GrpcTestCall unread = await WatchAsync(slow, new() { Key = put.Key });
        Task closed = quiet.TryReadAsync(WatchResponse.Parser);

        while (!closed.IsCompleted)
        {
            long revision = (await PutAsync(put)).Header.Revision;
            await Client.CallAsync(EtcdMethods.Compact, new CompactionRequest { Revision = revision }, CompactionResponse.Parser);
        }

        await closed.ShouldThrowAsync<IOException>();
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_large_request_without_room_is_refused_and_passes_when_it_is_retried()
    {
        PutRequest put = new() { Key = Text("a"), Value = ByteString.CopyFrom(new byte[Megabyte]) };
        byte[] frame = GrpcTestClient.Frame(put);
        using GrpcTestClient other = new(new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, Server.Url.Port));
        GrpcTestCall[] unfinished = [other.Open(EtcdMethods.Put), other.Open(EtcdMethods.Put), other.Open(EtcdMethods.Put)];

        // On a busy machine they may count as stalled first, and lose their connection.
        Exception? closed = await Record.ExceptionAsync(async () =>
        {
            await Task.WhenAll(unfinished.Select(call => call.WriteAsync(frame[..^1])));
            (await await Task.WhenAny(unfinished.Select(call => call.StatusAsync()))).Message
                .ShouldEndWith("retry it, and send fewer at a time");
        });

        closed.ShouldNotBeOfType<ShouldAssertException>();
        using CancellationTokenSource deadline = TestDeadline.Start();
        GrpcStatus retried;
        do retried = await Client.StatusOfAsync(EtcdMethods.Put, put, deadline.Token);
        while (!retried.IsOk);
        foreach (GrpcTestCall call in unfinished) call.Dispose();
    }

    private protected override EtcdServerOptions Change(EtcdServerOptions options) => options with
    {
        Limits = new ServerLimits { ResponseLength = 4 * Megabyte },
        MaxWaitingBytes = 3 * Megabyte,
        StoreBytes = 8 * Megabyte,
    };

    private static ByteString KeyOf(int number) => Text($"k/{number:D5}");

    private static RequestOp Read(RangeRequest range) => new() { RequestRange = range };

    private static async Task<GrpcTestCall> WatchAsync(GrpcTestClient client, WatchCreateRequest request)
    {
        GrpcTestCall watch = client.Open(EtcdMethods.Watch);
        await watch.WriteAsync(new WatchRequest { CreateRequest = request });
        (await watch.ReadAsync(WatchResponse.Parser)).Created.ShouldBeTrue();
        return watch;
    }

    /// <summary>Puts keys with empty, short and long values, and returns their lease.</summary>
    private async Task<long> FillAsync()
    {
        long lease = await GrantAsync(id: -7);
        Random random = new(1);
        RequestOp Put(int i) => new()
        {
            RequestPut = new()
            {
                Key = KeyOf(i),
                Lease = lease,
                Value = ByteString.CopyFrom(random.GetItems<byte>([0, 62, 251, 255], i == 77 ? 200_001 : i % 130)),
            },
        };
        foreach (int[] part in Enumerable.Range(0, Keys).Chunk(125)) await TxnAsync(new() { Success = { part.Select(Put) } });
        return lease;
    }

    private async Task<T> CallAsync<T>(bool isJson, string method, string jsonPath, IMessage request)
        where T : class, IMessage<T>, new()
    {
        if (!isJson) return await Client.CallAsync(method, request, new MessageParser<T>(() => new T()));
        using HttpClient http = new();
        using StringContent body = new(JsonFormatter.Default.Format(request), Encoding.UTF8);
        using HttpResponseMessage response = await http.PostAsync(new Uri(Server.Url, $"/v3/{jsonPath}"), body);
        string text = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        T parsed = JsonParser.Default.Parse<T>(text);
        string canonical = new JsonFormatter(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true))
            .Format(parsed).Replace(" ", "", StringComparison.Ordinal);
        (text == canonical).ShouldBeTrue("the text is the one that protobuf's own formatter writes");
        return parsed;
    }

    /// <summary>A clock whose timestamp a test can stop. Its timers continue.</summary>
    private sealed class StoppableTime : TimeProvider
    {
        private long _stoppedAt = long.MaxValue;

        public void Stop() => Volatile.Write(ref _stoppedAt, base.GetTimestamp());

        public override long GetTimestamp() => Math.Min(base.GetTimestamp(), Volatile.Read(ref _stoppedAt));
    }
}
