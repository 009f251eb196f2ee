using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Outbox.Tests;

/// <summary>The whole sample with a handler that fails or is slow.</summary>
public sealed class HandlerTests(SharedPostgres postgres) : SampleTestBase(postgres)
{
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_that_fails_is_named_and_skipping_it_loses_no_other(bool isOverHttp)
    {
        await SetUpAsync();
        await Shop.OrderAsync(9);
        await Shop.BypassGuardAsync("""UPDATE "Outbox" SET "Body" = 'no JSON' WHERE "Id" = 7""");
        using PortLease port = PortLease.Take();

        Start(isOverHttp ? $"http://127.0.0.1:{port.Number}/inbox" : null);

        // Over HTTP, the relay has the number from the response.
        await Host.WaitForProblemAsync(isOverHttp ? "outbox" : "inbox", "could not apply message 7.");
        Host.Log.ShouldContain(line => line.Trace != null && line.Trace.GetBaseException() is JsonException
            && line.TextWithCause.Contains("message 7.", StringComparison.Ordinal));
        await FollowPageAsync("Number", """WHERE "Number" = 7 - 1""");
        await Shop.WaitForInboxAsync();
        // An operator who is late must not move the inbox back.
        await FollowPageAsync("Number", """WHERE "Number" = 7 - 1""");
        await DeliverAsync(1);
        (await Shop.ReadShipmentsAsync()).ShouldBe((await Shop.ReadOrdersAsync()).Where((_, index) => index != 6));
    }

    [SkippableFact]
    public async Task A_timeout_keeps_the_progress_and_only_a_message_that_outlasts_it_is_a_problem()
    {
        await SetUpAsync();
        using PortLease port = PortLease.Take();
        TaskCompletionSource slow = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ConcurrentQueue<long> handled = [];
        Start($"http://127.0.0.1:{port.Number}/inbox", services => services.AddScoped<Inbox>(provider =>
        {
            ShopContext shop = provider.GetRequiredService<ShopContext>();
            return new HandlerInbox(shop, async message =>
            {
                handled.Enqueue(message.Number);
                if (message.Number == 4) await slow.Task;
                shop.Shipments.Add(new Shipment { OrderId = JsonSerializer.Deserialize<Order>(message.Body)!.Id });
            });
        }));

        try
        {
            await DeliverAsync(1);
            await Shop.OrderAsync(5);

            // The first request has delivered two messages when it times out, and the second none.
            await Host.WaitForProblemAsync("outbox", "has not accepted message 4");
            Host.Log.Select(line => line.Trace).OfType<TimeoutException>().First().Message.ShouldContain("message 4");
        }
        finally
        {
            slow.SetResult();
        }

        await Shop.WaitForInboxAsync();
        (await Shop.ReadShipmentsAsync()).ShouldBe(await Shop.ReadOrdersAsync());
        handled.ShouldBe([1, 2, 3, 4, 5, 6]);
    }
}
