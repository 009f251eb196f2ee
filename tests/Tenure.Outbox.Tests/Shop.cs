using System.Text.Json;
using NATS.Client.Core;
using NATS.Client.JetStream;
using Npgsql;

namespace Tenure.Outbox.Tests;

/// <summary>The database and the stream of samples/OutboxService, as a test fills and checks them.</summary>
internal sealed class Shop(string connectionString, NatsServer broker) : IAsyncDisposable
{
    public const string Stream = "orders";

    private int _orders;

    public string ConnectionString => connectionString;

    public NatsJSContext JetStream { get; } = new(new NatsConnection(new NatsOpts
    {
        Url = broker.Url,
        ConnectTimeout = Eventually.Deadline,
        RequestTimeout = Eventually.Deadline,
        CommandTimeout = Eventually.Deadline,
    }));

    /// <summary>Runs a command of the sample in this process, which saves seconds of CPU time.</summary>
    public Task RunCommandAsync(string command)
    {
        string[] arguments =
        [
            command, $"--ConnectionStrings:Shop={connectionString}", $"--ConnectionStrings:Nats={broker.Url}",
            "--Logging:Console:LogLevel:Default=None",
        ];
        var main = typeof(Program).Assembly.EntryPoint!.CreateDelegate<Action<string[]>>();
        return Eventually.IsTrueAsync($"{command} reaches the broker", async token =>
        {
            try
            {
                await Task.Run(() => main(arguments), token);
                return true;
            }
            catch (NatsException exception) when (exception is not NatsJSApiException)
            {
                // The sample keeps the client's default timeouts, which a busy machine can miss.
                return false;
            }
        });
    }

    /// <summary>Adds orders with rising ids, and their messages.</summary>
    public async Task OrderAsync(int count, string product = "tea") => await (await BeginOrdersAsync(count, product))();

    /// <summary>Returns the commit.</summary>
    public async Task<Func<Task>> BeginOrdersAsync(int count, string product)
    {
        int last = Interlocked.Add(ref _orders, count);
        NpgsqlConnection connection = await OpenAsync();
        NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        await using NpgsqlCommand insert = connection.CreateCommand();
        insert.CommandText = $"""
            WITH added AS (
                INSERT INTO "Orders" SELECT lpad(n::text, 32, '0')::uuid, '{product}' FROM generate_series({last - count + 1}, {last}) n
                RETURNING *)
            INSERT INTO "Outbox" ("MessageId", "Body") SELECT gen_random_uuid(), row_to_json(added)::text FROM added
            """;
        await insert.ExecuteNonQueryAsync();
        return async () =>
        {
            await using (connection) await transaction.CommitAsync();
        };
    }

    public async Task<object?> ExecuteAsync(string statement)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        await using NpgsqlCommand command = new(statement, connection);
        return await command.ExecuteScalarAsync();
    }

    public Task BypassGuardAsync(string statement) => ExecuteAsync($"SET tenure.bypass = on; {statement}");

    public async Task<T[]> ReadAsync<T>(string query) => (T[])(await ExecuteAsync($"SELECT ARRAY({query})"))!;

    public Task<Guid[]> ReadShipmentsAsync() => ReadAsync<Guid>("""SELECT "OrderId" FROM "Shipments" ORDER BY "Id" """);

    public Task<Guid[]> ReadOrdersAsync() => ReadAsync<Guid>("""SELECT "Id" FROM "Orders" ORDER BY 1""");

    public Task WaitUntilAsync(string condition) => Eventually.IsTrueAsync(
        condition, async _ => await ExecuteAsync($"SELECT {condition}") is true, TimeSpan.FromMilliseconds(100));

    public Task WaitForRelayAsync() =>
        WaitUntilAsync("""(SELECT "ConfirmedAt" FROM "Outbox" ORDER BY "Number" DESC LIMIT 1) IS NOT NULL""");

    public async Task WaitForInboxAsync()
    {
        await WaitForRelayAsync();
        await WaitUntilAsync("""(SELECT "Number" FROM "Inbox") = (SELECT max("Number") FROM "Outbox")""");
    }

    public async Task<long> ReadLastSequenceAsync() => (long)(await JetStream.GetStreamAsync(Stream)).Info.State.LastSeq;

    /// <summary>Reads with a consumer of NATS, and not with the sample's code.</summary>
    public async Task<List<Order>> ReadStreamAsync()
    {
        using CancellationTokenSource deadline = new(Eventually.ProcessDeadline);
        long last = await ReadLastSequenceAsync();
        List<Order> orders = [];
        INatsJSConsumer consumer = await JetStream.CreateOrderedConsumerAsync(Stream);
        await foreach (INatsJSMsg<byte[]> message in consumer.ConsumeAsync<byte[]>(cancellationToken: deadline.Token))
        {
            orders.Add(JsonSerializer.Deserialize<Order>(JsonSerializer.Deserialize<Envelope>(message.Data)!.Body)!);
            if ((long)message.Metadata!.Value.Sequence.Stream == last) return orders;
        }

        throw new TimeoutException($"Only {orders.Count} of {last} messages were read.");
    }

    /// <summary>The orders of one product commit one after another, so their ids must rise.</summary>
    public async Task ShouldDeliverEachOnceAndInOrderAsync()
    {
        await WaitForRelayAsync();
        List<Order> streamed = await ReadStreamAsync();
        Guid[] orders = await ReadOrdersAsync();
        streamed.Count.ShouldBe(orders.Length);
        Assert.Equal(orders, streamed.Select(order => order.Id).Order());
        foreach (var ids in streamed.GroupBy(order => order.Product, order => order.Id)) Assert.Equal(ids.Order(), ids.ToArray());
        await WaitForInboxAsync();
        Assert.Equal(streamed.Select(order => order.Id), await ReadShipmentsAsync());
    }

    public async Task<NpgsqlConnection> OpenAsync()
    {
        NpgsqlConnection connection = new($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    public ValueTask DisposeAsync() => JetStream.Connection.DisposeAsync();
}
