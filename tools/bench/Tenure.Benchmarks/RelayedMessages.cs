using System.Diagnostics;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using NATS.Client.Core;
using NATS.Client.JetStream;
using Npgsql;

namespace Tenure.Benchmarks;

/// <summary>Compares the throughput of the relay of samples/OutboxService with the same relay without numbers. They take turns.</summary>
internal sealed class RelayedMessages(ShopContext shop, NatsJSContext jetStream)
{
    private const int Messages = 20_000, WarmUpRounds = 3;

    /// <summary>The name of the benchmark's own database and stream.</summary>
    private static readonly string Name = $"tenure_benchmark_{Guid.NewGuid():N}";

    private readonly OrderStream _stream = new(jetStream, Name);

    public static async Task<int> RunAsync(string server, string broker, int rounds)
    {
        string database = new NpgsqlConnectionStringBuilder(server) { Database = Name }.ConnectionString;
        await using NatsConnection nats = new(new NatsOpts { Url = broker });
        await using ServiceProvider services = new ServiceCollection().AddLogging()
            .AddDbContext<ShopContext>(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure()))
            .AddLeaderElection("outbox").UseInMemory().FenceDbContext<ShopContext>().Services.BuildServiceProvider();
        ShopContext shop = services.GetRequiredService<ShopContext>();
        await shop.Database.EnsureCreatedAsync();
        try
        {
            await using Leadership leadership = await services.GetRequiredService<ILeaderElection>().CampaignAsync();
            await new RelayedMessages(shop, new NatsJSContext(nats)).CompareAsync(rounds);
        }
        finally
        {
            await shop.Database.EnsureDeletedAsync();
        }

        return 0;
    }

    private async Task CompareAsync(int rounds)
    {
        List<double> numbered = [], plain = [];
        for (int round = 0; round < WarmUpRounds + rounds; round++)
        {
            bool isPlainFirst = round % 2 == 0;
            if (isPlainFirst) plain.Add(await MeasureAsync(hasNumbers: false));
            numbered.Add(await MeasureAsync(hasNumbers: true));
            if (!isPlainFirst) plain.Add(await MeasureAsync(hasNumbers: false));
        }

        Console.WriteLine($"without numbers, messages/s: {Range(plain, "N0")}");
        Console.WriteLine($"with numbers, messages/s:    {Range(numbered, "N0")}");
        Console.WriteLine($"ratio within a round:        {Range(numbered.Zip(plain, (with, without) => with / without), "F2")}");

        static string Range(IEnumerable<double> values, string format)
        {
            string[] sorted = [.. values.Skip(WarmUpRounds).Order().Select(value => value.ToString(format, provider: null))];
            return $"{sorted[0]} / {sorted[sorted.Length / 2]} / {sorted[^1]}";
        }
    }

    private async Task<double> MeasureAsync(bool hasNumbers)
    {
        await shop.Database.ExecuteSqlAsync($"""
            TRUNCATE "Outbox";
            DROP INDEX IF EXISTS "IX_Outbox_Number";
            INSERT INTO "Outbox" ("MessageId", "Body") SELECT gen_random_uuid(), repeat('x', 200) FROM generate_series(1, {Messages});
            ANALYZE "Outbox"
            """);
        if (hasNumbers)
        {
            await shop.Database.ExecuteSqlAsync(
                $"""CREATE UNIQUE INDEX "IX_Outbox_Number" ON "Outbox" ("Number") WHERE "Number" IS NOT NULL""");
        }

        await _stream.CreateAsync();
        try
        {
            long start = Stopwatch.GetTimestamp();
            await (hasNumbers ? RelayNumberedAsync() : RelayPlainAsync());
            TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
            long stored = (await _stream.ReadPositionAsync(default)).Number;
            return stored == Messages ? Messages / elapsed.TotalSeconds : throw new InvalidOperationException($"{stored} were stored.");
        }
        finally
        {
            await jetStream.DeleteStreamAsync(Name);
        }
    }

    private Task RelayNumberedAsync() => new Relay(new Outbox(shop), _stream).SendPendingAsync(default);

    private async Task RelayPlainAsync()
    {
        int sent;
        do sent = await shop.Database.ExecuteFencedAsync(SendPlainBatchAsync);
        while (sent > 0);
    }

    /// <summary>Reads, publishes without headers, and marks. The column of numbers serves as the flag, without its index.</summary>
    private async Task<int> SendPlainBatchAsync(CancellationToken token)
    {
        List<OutboxMessage> rows = await shop.Outbox.AsNoTracking().Where(row => row.Number == null)
            .OrderBy(row => row.Id).Take(Outbox.BatchSize).ToListAsync(token);
        List<NatsJSPublishConcurrentFuture> acknowledgements = [];
        foreach (OutboxMessage row in rows)
        {
            byte[] data = JsonSerializer.SerializeToUtf8Bytes(new { Id = row.MessageId, row.Body });
            acknowledgements.Add(await jetStream.PublishConcurrentAsync(Name, data, cancellationToken: token));
        }

        foreach (NatsJSPublishConcurrentFuture acknowledgement in acknowledgements)
        {
            await using (acknowledgement) (await acknowledgement.GetResponseAsync(token)).EnsureSuccess();
        }

        long[] ids = [.. rows.Select(row => row.Id)];
        return await shop.Outbox.Where(row => ids.Contains(row.Id)).ExecuteUpdateAsync(set => set.SetProperty(row => row.Number, 0), token);
    }
}
