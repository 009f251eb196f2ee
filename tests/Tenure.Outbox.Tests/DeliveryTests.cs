using System.Data.Common;
using System.Net;
using System.Text.Json;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Tenure.Outbox.Tests;

/// <summary>The failures from which the sample recovers by itself.</summary>
public sealed class DeliveryTests(SharedPostgres postgres) : SampleTestBase(postgres)
{
    [SkippableFact]
    public async Task A_broker_that_is_down_is_a_problem_and_gets_even_the_messages_that_it_has_lost()
    {
        await SetUpAsync();
        await DeliverAsync(3);
        await Broker.CopyDataToAsync("backup");
        await DeliverAsync(3);

        await Broker.KillAsync();
        await Shop.OrderAsync(3);
        await Host.WaitForProblemAsync("outbox", "");
        await Host.WaitForProblemAsync("inbox", "");
        await Broker.ServeAsync("backup");

        await Shop.ShouldDeliverEachOnceAndInOrderAsync();
    }

    [SkippableFact]
    public async Task Lost_acknowledgements_and_commit_responses_repeat_nothing()
    {
        await SetUpAsync();
        await Shop.OrderAsync(450);
        LostCommitResponses commits = new();

        Start(configure: services => services
            .ConfigureDbContext<ShopContext>(options => options.AddInterceptors(commits))
            .AddSingleton<IDestination>(provider => new LostAcknowledgements(provider.GetRequiredService<OrderStream>())));

        await Shop.ShouldDeliverEachOnceAndInOrderAsync();
        commits.Count.ShouldBeGreaterThan(2);
    }

    [SkippableFact]
    public async Task A_former_leader_adds_nothing_inside_or_beyond_the_duplicate_window()
    {
        await SetUpAsync();
        OrderStream stream = new(Shop.JetStream);
        Envelope[] messages = Chain(200);

        await Task.WhenAll(Task.Run(() => stream.SendAsync(messages[..150], default)), stream.SendAsync(messages, default));
        (await Shop.ReadStreamAsync()).Select(order => order.Id).ShouldBe(messages.Select(message => message.Id));

        await Shop.JetStream.DeleteStreamAsync(Shop.Stream);
        await Shop.JetStream.CreateStreamAsync(new(Shop.Stream, [Shop.Stream]) { DuplicateWindow = TimeSpan.FromMilliseconds(100) });
        await stream.SendAsync(messages, default);
        await Eventually.IsTrueAsync("the window has passed", async token =>
        {
            Exception? refusal = await Record.ExceptionAsync(() => stream.SendAsync(messages[..10], token));
            (await Shop.ReadLastSequenceAsync()).ShouldBe(200);
            return refusal is InvalidOperationException;
        });
    }

    [SkippableFact]
    public async Task A_batch_does_not_continue_behind_another_message_with_one_of_its_numbers()
    {
        await SetUpAsync();
        OrderStream stream = new(Shop.JetStream);
        await stream.SendAsync(Chain(2), default);

        await Should.ThrowAsync<InvalidOperationException>(stream.SendAsync(Chain(5), default));

        // A publication is processed after the rest of the batch.
        (await Shop.JetStream.PublishAsync(Shop.Stream, "next")).Seq.ShouldBe(3UL);
    }

    [SkippableFact]
    public async Task The_inbox_over_HTTP_applies_each_message_once_and_refuses_gaps_and_reused_numbers()
    {
        await SetUpAsync();
        using PortLease port = PortLease.Take();
        string url = $"http://127.0.0.1:{port.Number}/inbox";
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        Start(url);
        await DeliverAsync(7);
        Envelope[] next = Chain(6, await client.GetFromJsonAsync<Position>(url));

        (await PostAsync(next[1..])).ShouldBe(HttpStatusCode.Conflict);
        (await PostAsync(Chain(9))).ShouldBe(HttpStatusCode.Conflict);
        Task<HttpStatusCode[]> overlapping;
        await using (NpgsqlConnection connection = await Shop.OpenAsync())
        {
            await using NpgsqlCommand hold = new("""BEGIN; LOCK TABLE "Inbox" IN SHARE MODE""", connection);
            await hold.ExecuteNonQueryAsync();
            overlapping = Task.WhenAll(PostAsync(next[..2]), PostAsync(next[..4]), PostAsync(next));
            await Shop.WaitUntilAsync("""count(*) = 3 FROM pg_locks WHERE NOT granted AND relation = '"Inbox"'::regclass""");
        }

        (await overlapping).ShouldAllBe(status => status == HttpStatusCode.NoContent);
        (await PostAsync(next)).ShouldBe(HttpStatusCode.NoContent);
        (await Shop.ReadShipmentsAsync()).ShouldBe([.. await Shop.ReadOrdersAsync(), .. next.Select(message => message.Id)]);

        // The inbox now has messages that the outbox lacks, as after a restore of the sender.
        await Host.WaitForProblemAsync("outbox", "is ahead");
        await FollowPageAsync("Number");
        await DeliverAsync(1);
        (await Shop.ReadShipmentsAsync()).Length.ShouldBe(14);

        async Task<HttpStatusCode> PostAsync(Envelope[] batch)
        {
            using HttpResponseMessage response = await client.PostAsJsonAsync(url, batch);
            return response.StatusCode;
        }
    }

    /// <summary>Consecutive messages, each with the id of its order.</summary>
    private static Envelope[] Chain(int count, Position? after = null)
    {
        Guid[] ids = [.. Enumerable.Range(0, count).Select(_ => Guid.NewGuid())];
        return [.. ids.Select((id, index) => new Envelope(
            (after?.Number ?? 0) + index + 1,
            id,
            index == 0 ? after?.Id : ids[index - 1],
            JsonSerializer.Serialize(new Order { Id = id, Product = "tea" })))];
    }

    /// <summary>A stand-in for a network that breaks within each batch, and loses all acknowledgements.</summary>
    private sealed class LostAcknowledgements(OrderStream stream) : IDestination
    {
        public Task<Position> ReadPositionAsync(CancellationToken token) => stream.ReadPositionAsync(token);

        public async Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
        {
            await stream.SendAsync([.. batch.Take(170)], token);
            throw new IOException("The connection was lost.");
        }
    }

    /// <summary>A stand-in for a network that loses the response to every second commit of the relay.</summary>
    private sealed class LostCommitResponses : DbTransactionInterceptor
    {
        private int _commits;

        public int Count => (Volatile.Read(ref _commits) + 1) / 2;

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            if (Leadership.Current is null || Interlocked.Increment(ref _commits) % 2 == 0) return result;
            await transaction.CommitAsync(cancellationToken);
            throw new NpgsqlException("The connection was lost.", new IOException());
        }
    }
}
