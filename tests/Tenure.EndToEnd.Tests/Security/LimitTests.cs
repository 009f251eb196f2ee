using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Tenure.EndToEnd.Tests.Differential;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary>What careless clients cost a member whose memory is capped, so that it would end if they cost too much.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class LimitTests : IAsyncLifetime
{
    private const int Megabyte = 1 << 20;
    private const int Files = 1500;
    private const int LittleMemory = 200 * Megabyte;

    /// <summary>What docs/reference/server.md asks for, if the member is to survive any number of calls.</summary>
    private const int EnoughMemory = 384 * Megabyte;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("a");

    private readonly TempFolder _folder = new();
    private readonly PortLease _client = PortLease.Take();
    private readonly PortLease _peer = PortLease.Take();
    private readonly List<TcpClient> _careless = [];
    private ChildProcess _member = null!;

    private string Url => $"http://127.0.0.1:{_client.Number}";

    private string PeerUrl => $"http://127.0.0.1:{_peer.Number}";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (TcpClient client in _careless) client.Dispose();
        await _member.DisposeAsync();
        _folder.Dispose();
        _client.Dispose();
        _peer.Dispose();
    }

    [Fact]
    public async Task A_watch_that_nobody_reads_holds_no_changes()
    {
        await StartAsync(LittleMemory);
        using GrpcConnection careless = new(new Uri(Url));
        using GrpcDuplexCall unread = careless.Open(EtcdMethods.Watch);
        unread.Send(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }.ToByteArray());
        using GrpcConnection other = new(new Uri(Url));

        PutRequest put = new() { Key = Key, Value = ByteString.CopyFrom(new byte[Megabyte]) };
        for (int i = 1; i <= 300; i++)
        {
            long revision = PutResponse.Parser.ParseFrom(await CallAsync(other, EtcdMethods.Put, put)).Header.Revision;
            if (i % 20 == 0) await CallAsync(other, EtcdMethods.Compact, new CompactionRequest { Revision = revision });
        }
    }

    [Fact]
    public async Task Ten_thousand_streams_leave_room_for_others()
    {
        await StartAsync(2 * EnoughMemory);
        using GrpcConnection greedy = new(new Uri(Url));
        byte[] create = new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }.ToByteArray();
        List<GrpcDuplexCall> streams = [];
        try
        {
            for (int i = 0; i < 10_000; i++)
            {
                streams.Add(greedy.Open(EtcdMethods.Watch));
                streams[^1].Send(create);
            }

            foreach (GrpcDuplexCall stream in streams) (await stream.ReceiveAsync()).ShouldNotBeNull();
            using GrpcConnection other = new(new Uri(Url));
            await CallAsync(other, EtcdMethods.Put, new PutRequest { Key = Key });
            foreach (GrpcDuplexCall stream in streams) (await stream.ReceiveAsync()).ShouldNotBeNull();
        }
        finally
        {
            foreach (GrpcDuplexCall stream in streams) stream.Dispose();
        }
    }

    [Theory]
    [InlineData(8, 5000, EtcdMethods.Watch)]
    [InlineData(800, 50, EtcdMethods.Watch)]
    [InlineData(8, 5000, EtcdMethods.Range)]
    public async Task A_client_that_leaks_streams_on_many_connections_loses_some_of_them(int connections, int streams, string method)
    {
        await StartAsync(EnoughMemory);
        using GrpcConnection careful = new(new Uri(Url));
        using GrpcDuplexCall watch = careful.Open(EtcdMethods.Watch);
        watch.Send(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }.ToByteArray());
        await watch.ReceiveAsync();
        ByteString quiet = ByteString.CopyFromUtf8("quiet");
        await CallAsync(careful, EtcdMethods.Put, new PutRequest { Key = quiet, Value = ByteString.CopyFrom(new byte[3000]) });
        IMessage request = method == EtcdMethods.Range
            ? new RangeRequest { Key = quiet, Serializable = true }
            : new WatchRequest { CreateRequest = new WatchCreateRequest { Key = quiet } };
        byte[] calls = [.. Enumerable.Range(0, streams)
            .SelectMany(call => RawHttp2.Call(new Uri(Url), call, method, request.ToByteArray()))];

        for (int i = 0; i < connections; i++) await SendAndNeverReadAsync([RawHttp2.Preface, calls]);

        await WarningAsync("this machine had most of them");
        // Before its first call, a new connection looks like the leaked ones that the member has not read yet.
        await Eventually.IsTrueAsync("the member has read or closed each connection", () => _careless.TrueForAll(IsServedOrClosed));
        await OthersAreServedAsync();
        (await watch.ReceiveAsync()).ShouldNotBeNull();

        // The handshake alone is shorter.
        static bool IsServedOrClosed(TcpClient client) =>
            !client.Connected || client.Client.Poll(0, SelectMode.SelectError) || client.Available > 200;
    }

    [Fact]
    public async Task A_client_that_leaks_watches_on_several_streams_loses_its_connection()
    {
        await StartAsync(EnoughMemory);
        using GrpcConnection greedy = new(new Uri(Url));
        using GrpcDuplexCall one = greedy.Open(EtcdMethods.Watch), other = greedy.Open(EtcdMethods.Watch);
        byte[] create = new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFrom(new byte[80_000]) },
        }.ToByteArray();

        for (int i = 0; i < 3000; i++) (i % 2 == 0 ? one : other).Send(create);

        await WarningAsync("this machine had most of them");
        await OthersAreServedAsync();
    }

    [Theory]
    [InlineData(16_000, 0, 9000)]
    [InlineData(0, Megabyte, 400)]
    public async Task A_client_that_leaks_streams_with_large_headers_or_requests_loses_its_connection(int header, int name, int count)
    {
        await StartAsync(EnoughMemory);
        using GrpcConnection greedy = new(new Uri(Url), ("baggage", new string('a', header)));
        byte[] request = new HealthCheckRequest { Service = new string('a', name) }.ToByteArray();
        List<GrpcDuplexCall> streams = [];

        // The first failure shows that the connection is closed. The next call would open another one.
        Exception? closed = await Record.ExceptionAsync(async () =>
        {
            while (streams.Count < count)
            {
                streams.Add(greedy.Open("/grpc.health.v1.Health/Watch"));
                streams[^1].Send(request);
                streams[^1].CompleteSending();
                (await streams[^1].ReceiveAsync()).ShouldNotBeNull();
            }
        });

        closed.ShouldNotBeNull();
        await WarningAsync("this machine had most of them");
        await OthersAreServedAsync();
        foreach (GrpcDuplexCall stream in streams) stream.Dispose();
    }

    [Fact]
    public async Task Finished_calls_keep_no_headers()
    {
        await StartAsync(LittleMemory);
        GrpcConnection[] clients = [.. Enumerable.Range(0, 80)
            .Select(_ => new GrpcConnection(new Uri(Url), ("user-agent", new string('a', 30_000))))];
        byte[] keepAlive = new LeaseKeepAliveRequest { ID = 1 }.ToByteArray();
        foreach (GrpcConnection client in clients)
        {
            GrpcDuplexCall[] calls = [.. Enumerable.Range(0, 50).Select(_ => client.Open(EtcdMethods.LeaseKeepAlive))];
            foreach (GrpcDuplexCall call in calls) call.Send(keepAlive);
            foreach (GrpcDuplexCall call in calls) (await call.ReceiveAsync()).ShouldNotBeNull();
            foreach (GrpcDuplexCall call in calls) call.CompleteSending();
            foreach (GrpcDuplexCall call in calls) (await call.ReceiveAsync()).ShouldBeNull();
        }

        await OthersAreServedAsync();
        foreach (GrpcConnection client in clients) client.Dispose();
    }

    [Fact]
    public async Task A_busy_client_of_the_gateway_keeps_its_connection_beside_a_leak()
    {
        int connections = 0;
        using HttpClient holder = new(new SocketsHttpHandler
        {
            UseProxy = false,
            PlaintextStreamFilter = (context, _) => { connections++; return ValueTask.FromResult(context.PlaintextStream); },
        });
        async Task CallInJsonAsync() => (await holder.PostAsync($"{Url}/v3/lease/leases", content: null)).EnsureSuccessStatusCode();
        await StartAsync(EnoughMemory, files: 5000);
        for (int i = 0; i < 5; i++) await CallInJsonAsync();
        byte[] call = RawHttp2.Call(new Uri(Url), 0, EtcdMethods.Status, []);

        for (int i = 0; i < 3000; i++) await SendAndNeverReadAsync([RawHttp2.Preface, call]);

        await WarningAsync("this machine had most of them");
        await CallInJsonAsync();
        connections.ShouldBe(1);
    }

    [Fact]
    public async Task Large_writes_without_a_quorum_are_refused_also_if_their_clients_give_up()
    {
        using PortLease absent = PortLease.Take();
        await StartAsync(EnoughMemory, Files, "--initial-cluster", $"default={PeerUrl},absent=http://127.0.0.1:{absent.Number}");
        using GrpcConnection impatient = new(new Uri(Url), ("grpc-timeout", "500m"));
        byte[] put = new PutRequest { Key = Key, Value = ByteString.CopyFrom(new byte[Megabyte]) }.ToByteArray();

        // A call may also be reset, if its time is up before the member has read it.
        async Task<bool> IsRefusedAsync(CancellationToken cancellationToken) =>
            (await impatient.CallAsync(EtcdMethods.Put, put, cancellationToken)).Error == EtcdErrors.TooManyRequests.Message;
        await Eventually.IsTrueAsync("a put is refused", async cancellationToken =>
            (await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => IsRefusedAsync(cancellationToken)))).Contains(true));

        $"{_member.Errors}".ShouldNotContain(nameof(OutOfMemoryException));
    }

    [Fact]
    public async Task A_thousand_clients_that_send_a_byte_at_a_time_harm_nobody()
    {
        await StartAsync(EnoughMemory);
        byte[] grpc = [.. RawHttp2.Preface, .. RawHttp2.Call(new Uri(Url), 0, EtcdMethods.Put, new PutRequest { Key = Key }.ToByteArray())];
        byte[] json = Encoding.ASCII.GetBytes(
            $"POST /v3/kv/put HTTP/1.1\r\nHost: member\r\nContent-Length: 999\r\n\r\n{{\"value\":\"{new string('A', 99)}");
        // They begin at different places, so some are in the preface, some in the headers, and some in the message.
        const int steps = 20;
        (byte[] Bytes, int From)[] drips =
            [.. Enumerable.Range(0, 1000).Select(i => (i % 2 == 0 ? grpc : json, 1 + (i % (grpc.Length - steps - 1))))];
        foreach ((byte[] bytes, int from) in drips) await SendAndNeverReadAsync([bytes[..from]]);
        using GrpcConnection other = new(new Uri(Url));

        for (int step = 0; step < steps; step++)
        {
            for (int i = 0; i < drips.Length; i++) await _careless[i].Client.SendAsync(drips[i].Bytes.AsMemory(drips[i].From + step, 1));
            await CallAsync(other, EtcdMethods.Put, new PutRequest { Key = Key });
        }

        await OthersAreServedAsync();
    }

    [Theory]
    [InlineData(EtcdMethods.Range)]
    [InlineData(EtcdMethods.Watch)]
    public async Task A_client_that_reads_none_of_a_thousand_large_responses_loses_its_connection(string method)
    {
        await StartAsync(LittleMemory);
        await OthersAreServedAsync();
        IMessage request = method == EtcdMethods.Range
            ? new RangeRequest { Key = Key }
            : new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key, StartRevision = 1 } };

        await SendAndNeverReadAsync(
            [
                RawHttp2.Preface,
                .. Enumerable.Range(0, 1000).Select(call => RawHttp2.Call(new Uri(Url), call, method, request.ToByteArray())),
            ]);

        await WarningAsync("this client was the slowest");
        await OthersAreServedAsync();
    }

    [Fact]
    public async Task Responses_that_together_exceed_the_memory_all_arrive_and_one_that_does_alone_is_refused()
    {
        await StartAsync(LittleMemory);
        using GrpcConnection client = new(new Uri(Url));
        for (int i = 0; i < 25; i++)
            await CallAsync(
                client,
                EtcdMethods.Put,
                new PutRequest { Key = ByteString.CopyFromUtf8($"a{i}"), Value = ByteString.CopyFrom(new byte[Megabyte]) });
        RangeRequest all = new() { Key = Key, RangeEnd = ByteString.CopyFromUtf8("b") };
        TxnRequest again = new() { Success = { Enumerable.Repeat(new RequestOp { RequestRange = all }, 10) } };

        int[] lengths = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(async _ => (await CallAsync(client, EtcdMethods.Range, all)).Length));

        lengths.ShouldAllBe(length => length > 25 * Megabyte);
        (await client.CallAsync(EtcdMethods.Txn, again.ToByteArray())).Error.ShouldContain("the response would be longer");
        await OthersAreServedAsync();
    }

    [Fact]
    public async Task Clients_that_never_finish_large_requests_do_not_keep_others_out()
    {
        await StartAsync(LittleMemory);
        byte[] begun = Encoding.ASCII.GetBytes(
            $"POST /v3/kv/put HTTP/1.1\r\nHost: member\r\nContent-Length: {2 * Megabyte}\r\n\r\n{{\"value\":\"{new string('A', Megabyte)}");

        for (int i = 0; i < 300; i++) await SendAndNeverReadAsync([begun]);

        // Until they count as stalled, further large requests are refused.
        await Eventually.IsTrueAsync("there is room again", async _ => await Record.ExceptionAsync(OthersAreServedAsync) is null);
    }

    [Fact]
    public async Task More_connections_than_the_system_allows_leave_the_member_its_files()
    {
        await StartAsync(EnoughMemory);
        using GrpcConnection early = new(new Uri(Url));
        await CallAsync(early, EtcdMethods.Put, new PutRequest { Key = Key });

        for (int i = 0; i < Files; i++) await SendAndNeverReadAsync([RawHttp2.Preface]);

        await WarningAsync("because 1100 are open");
        await CallAsync(early, EtcdMethods.Defragment, new DefragmentRequest());
        foreach (TcpClient client in _careless) client.Dispose();
        await Eventually.IsTrueAsync("there is room again", async _ => await Record.ExceptionAsync(OthersAreServedAsync) is null);
    }

    private async Task StartAsync(int memory, int files = Files, params string[] flags)
    {
        string[] serve =
        [
            "serve",
            "--data-dir",
            _folder["data"],
            "--listen-client-urls",
            Url,
            "--listen-peer-urls",
            PeerUrl,
            "--snapshot-count",
            "20",
            .. flags,
        ];
        _member = ChildProcess.Start(
            "prlimit",
            [$"--nofile={files}", TenureCommand.Program, TenureCommand.File, .. serve],
            new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{memory:X}" });
        await _member.Output.WaitForLinesAsync(1);
    }

    private Task<string> WarningAsync(string words) =>
        _member.Errors.WaitForAsync(line => line.Contains(words, StringComparison.Ordinal), words);

    private async Task OthersAreServedAsync()
    {
        using GrpcConnection other = new(new Uri(Url));
        await CallAsync(other, EtcdMethods.Put, new PutRequest { Key = Key, Value = ByteString.CopyFrom(new byte[Megabyte]) });
        (await CallAsync(other, EtcdMethods.Range, new RangeRequest { Key = Key })).Length.ShouldBeGreaterThan(Megabyte);
        $"{_member.Errors}".ShouldNotContain(nameof(OutOfMemoryException));
    }

    private async Task SendAndNeverReadAsync(byte[][] parts)
    {
        _careless.Add(new TcpClient());
        try
        {
            await _careless[^1].ConnectAsync(IPAddress.Loopback, _client.Number);
            foreach (byte[] part in parts) await _careless[^1].Client.SendAsync(part);
        }
        catch (SocketException)
        {
            // The member has closed this connection already.
        }
    }

    private static async Task<byte[]> CallAsync(GrpcConnection connection, string method, IMessage request)
    {
        GrpcResponse answer = await connection.CallAsync(method, request.ToByteArray());
        answer.IsOk.ShouldBeTrue(answer.Error);
        return answer.Message;
    }
}
