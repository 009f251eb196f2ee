using System.Data.Common;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Tenure.Outbox.Tests;

/// <summary>
/// Compares the sample's inbox with the same handlers applied one by one, each with its own context and transaction.
/// After each delivery, however it has ended, the database must be as those left it at the inbox's position.
/// </summary>
public sealed class InboxComparisonTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Messages = 40;

    private static readonly string[] Sound = ["ship", "ship", "ship once", "cancel", "save", "track", "update", "clear"];
    private static readonly string[] Failing = ["throw", "save and throw", "duplicate key", "catch an error", "no JSON"];

    private static readonly string Skip = new ManualPage("docs/fences/relay.md").Blocks("sql")
        .Single(block => block.Contains("""WHERE "Number" = 7 - 1""", StringComparison.Ordinal));

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Batches_have_the_effects_of_their_messages_applied_one_by_one(bool isFenced)
    {
        string database = $"{(await postgres.Server).ConnectionString};Database=shop_{Guid.NewGuid():N}";
        Faults faults = new();
        await using ServiceProvider services = new ServiceCollection().AddLogging()
            .AddDbContext<ShopContext>(options => options.AddInterceptors(faults)
                .UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure(20, TimeSpan.Zero, errorCodesToAdd: null)))
            .AddLeaderElection("inbox", options => options.LeaseDuration = Eventually.Deadline)
            .UseInMemory().FenceDbContext<ShopContext>().Services.BuildServiceProvider();
        DbContextOptionsBuilder<ShopContext> plain = new();
        plain.UseNpgsql(database).UseTableGuards();
        await using ShopContext observer = new(plain.Options);
        await observer.Database.EnsureCreatedAsync();
        await observer.Database.CreateFenceAsync("inbox");
        await using Leadership? leadership = isFenced ? await services.GetRequiredService<ILeaderElection>().CampaignAsync() : null;

        foreach (int seed in Enumerable.Range(isFenced ? 1000 : 0, TestRun.Choose(4, 25)))
        {
            Random random = new(seed);
            Envelope[] messages = Generate(random);
            await ResetAsync(observer);
            List<Step> expected = [new(await ReadAsync(observer), HasFailed: false)];
            foreach (Envelope message in messages) expected.Add(await ApplyAloneAsync(plain.Options, message));

            await ResetAsync(observer);
            await using AsyncServiceScope first = services.CreateAsyncScope(), second = services.CreateAsyncScope();
            ShopContext[] replicas = [.. new[] { first, second }.Select(scope => scope.ServiceProvider.GetRequiredService<ShopContext>())];
            await new Run(seed, messages, expected, observer, faults).DeliverAllAsync(replicas, random);
        }
    }

    private static Envelope[] Generate(Random random)
    {
        return [.. Enumerable.Range(1, Messages).Select(number => new Envelope(number, Id(number), Id(number - 1), Body()))];

        string Body()
        {
            string kind = random.GetItems(random.Next(7) == 0 ? Failing : Sound, 1)[0];
            return kind == "no JSON" ? "{" : JsonSerializer.Serialize(new Order { Id = Id(random.Next(1, 3)), Product = kind });
        }
    }

    private static Guid Id(int number) => new($"{number:D32}");

    /// <summary>The effects depend on the order of the messages, and show a repetition.</summary>
    private static async Task HandleAsync(ShopContext shop, Envelope message)
    {
        Order order = JsonSerializer.Deserialize<Order>(message.Body)!;
        IQueryable<Shipment> shipments = shop.Shipments.Where(row => row.OrderId == order.Id);
        IQueryable<Order> stored = shop.Orders.Where(row => row.Id == order.Id);
        string mark = $" {message.Number}";

        if (order.Product is "update" or "save and throw")
            await stored.ExecuteUpdateAsync(set => set.SetProperty(row => row.Product, row => row.Product + mark));
        if (order.Product is "track" or "throw") (await stored.SingleAsync()).Product += mark;
        if (order.Product is "ship" or "save" or "clear" or "throw" or "save and throw" or "duplicate key")
            shop.Add(new Shipment { OrderId = order.Id });
        if (order.Product is "ship once" && !await shipments.AnyAsync()) shop.Add(new Shipment { OrderId = order.Id });
        if (order.Product is "cancel") shop.RemoveRange(await shipments.ToListAsync());
        if (order.Product is "duplicate key") shop.Add(order);
        if (order.Product is "save" or "clear" or "save and throw") await shop.SaveChangesAsync();
        if (order.Product is "clear") shop.ChangeTracker.Clear();
        if (order.Product is "catch an error") await Record.ExceptionAsync(() => shop.Database.ExecuteSqlAsync($"SELECT 1 / 0"));
        if (order.Product is "throw" or "save and throw") throw new InvalidOperationException("The handler has a bug.");
    }

    private static async Task<Step> ApplyAloneAsync(DbContextOptions<ShopContext> options, Envelope message)
    {
        await using ShopContext shop = new(options);
        Exception? failure = await Record.ExceptionAsync(async () =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await HandleAsync(shop, message);
            await shop.SaveChangesAsync();
            // A transaction that PostgreSQL has aborted counts as failed.
            await shop.Database.ExecuteSqlAsync($"SELECT 1");
            await transaction.CommitAsync();
        });
        return new Step(await ReadAsync(shop), failure is not null);
    }

    private static Task<int> ResetAsync(ShopContext shop) => shop.Database.ExecuteSqlAsync($"""
        DELETE FROM "Shipments";
        DELETE FROM "Orders";
        INSERT INTO "Orders" VALUES ({Id(1)}, ''), ({Id(2)}, '');
        UPDATE "Inbox" SET "Number" = 0, "MessageId" = NULL
        """);

    private static Task<string> ReadAsync(ShopContext shop) => shop.Database.SqlQuery<string>($"""
        SELECT concat(
            ARRAY(SELECT right("OrderId"::text, 1) FROM "Shipments" ORDER BY "Id"),
            ARRAY(SELECT "Product" FROM "Orders" ORDER BY "Id")) AS "Value"
        """).SingleAsync();

    private sealed record Step(string State, bool HasFailed);

    /// <summary>Delivers one sequence in batches that overlap, leave gaps, run concurrently, fail and are cancelled.</summary>
    private sealed class Run(int seed, Envelope[] messages, List<Step> expected, ShopContext observer, Faults faults)
    {
        public async Task DeliverAllAsync(ShopContext[] replicas, Random random)
        {
            int position = 0;
            while (position < Messages)
            {
                faults.Arm(random.Next(3) == 0 ? random.Next(1, 6) : 0, losesResponse: random.Next(2) == 0);
                int before = position;
                long[] failed = await Task.WhenAll(replicas.Take(random.Next(1, 3)).Select(shop => DeliverAsync(shop, before, random)));

                position = await ReadPositionAsync();
                (await ReadAsync(observer)).ShouldBe(expected[position].State, $"seed {seed}, after message {position}");
                expected.Take((before + 1)..(position + 1)).ShouldAllBe(step => !step.HasFailed, $"seed {seed}");
                foreach (long number in failed.Where(number => number > 0))
                {
                    // If both deliveries have failed, the operator runs the statement twice.
                    expected[(int)number].HasFailed.ShouldBeTrue($"seed {seed}, message {number}");
                    number.ShouldBe(position + 1, $"seed {seed}");
                    await observer.Database.ExecuteSqlRawAsync(Skip.Replace("7", $"{number}", StringComparison.Ordinal));
                }

                position = await ReadPositionAsync();
            }
        }

        /// <summary>Returns the number that the error names, or 0. It draws all random numbers before it first waits.</summary>
        private async Task<long> DeliverAsync(ShopContext shop, int position, Random random)
        {
            int start = Math.Clamp(position + random.Next(-3, 2), 0, Messages - 1);
            Envelope[] batch = [.. messages.Skip(start).Take(random.Next(1, 12))];
            int cancelAt = position + random.Next(1, 20), transientAt = position + random.Next(1, 12);
            using CancellationTokenSource request = new();
            HandlerInbox inbox = new(shop, async message =>
            {
                if (message.Number == cancelAt) await request.CancelAsync();
                await HandleAsync(shop, message);
                if (message.Number != transientAt) return;
                transientAt = 0;
                throw new TimeoutException("The execution strategy retries this.");
            });

            try
            {
                bool isApplied = await inbox.TryApplyAsync(batch, request.Token);
                if (isApplied) (await inbox.ReadPositionAsync(default)).Number.ShouldBeGreaterThanOrEqualTo(batch[^1].Number);
                else start.ShouldBeGreaterThan(position, $"seed {seed}");
                return 0;
            }
            catch (OperationCanceledException) when (request.IsCancellationRequested)
            {
                return 0;
            }
            catch (MessageFailedException failure)
            {
                return batch.Single(message => failure.Message.Contains($"message {message.Number}.", StringComparison.Ordinal)).Number;
            }
        }

        private async Task<int> ReadPositionAsync() => (int)await observer.Inbox.Select(row => row.Number).SingleAsync();
    }

    /// <summary>A stand-in for a network that loses the request or the response of one commit.</summary>
    private sealed class Faults : DbTransactionInterceptor
    {
        private int _commitsLeft;
        private bool _losesResponse;

        /// <param name="commit">Counts from 1. With 0, no commit fails.</param>
        /// <param name="losesResponse">Whether that commit reaches the database.</param>
        public void Arm(int commit, bool losesResponse) => (_commitsLeft, _losesResponse) = (commit, losesResponse);

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            if (Interlocked.Decrement(ref _commitsLeft) != 0) return result;
            if (_losesResponse) await transaction.CommitAsync(cancellationToken);
            throw new NpgsqlException("The connection was lost.", new IOException());
        }
    }
}
