using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using NATS.Client.JetStream.Models;
using Npgsql;

namespace Tenure.Outbox.Tests;

/// <summary>The failures that stop the sample. Each test follows the advice of docs/fences/relay.md, whose message is number 7.</summary>
public sealed class RecoveryTests(SharedPostgres postgres) : SampleTestBase(postgres)
{
    [SkippableTheory]
    [InlineData(3, "is ahead")]
    [InlineData(7, "has another message 7")]
    [InlineData(9, "has another message 7")]
    public async Task A_restored_database_stops_the_relay_until_it_is_reconciled(int numbered, string problem)
    {
        await SetUpAsync();
        await DeliverAsync(3);
        await StopAsync();
        await Shop.OrderAsync(2, "pending in the backup");
        await BackUpAsync();
        await DeliverAsync(2);
        Guid[] before = await Shop.ReadOrdersAsync();
        await RestoreAsync();
        await Shop.OrderAsync(5, "after the restore");
        await Shop.BypassGuardAsync($"""UPDATE "Outbox" SET "Number" = "Id" WHERE "Id" <= {numbered}""");

        Start();
        await ShouldStayStoppedAsync(problem);
        (await Shop.ReadLastSequenceAsync()).ShouldBe(7);
        await Shop.RunCommandAsync("reconcile");

        await Shop.WaitForInboxAsync();
        Guid[] all = [.. before.Union(await Shop.ReadOrdersAsync())];
        (await Shop.ReadStreamAsync()).Select(order => order.Id).ShouldBe(all);
        (await Shop.ReadShipmentsAsync()).ShouldBe(all);
    }

    [SkippableFact]
    public async Task A_restored_database_is_reconciled_with_a_purged_stream()
    {
        await SetUpAsync();
        await BackUpAsync();
        await DeliverAsync(7);
        await RestoreAsync();
        await Shop.JetStream.PurgeStreamAsync(Shop.Stream, new());

        await Shop.RunCommandAsync("reconcile");
        await FollowPageAsync("Number");

        await DeliverAsync(2);
        await Shop.ShouldDeliverEachOnceAndInOrderAsync();
    }

    [SkippableFact]
    public async Task A_foreign_message_stops_the_relay_and_the_inbox()
    {
        await SetUpAsync();
        await DeliverAsync(6);
        await Shop.JetStream.PublishAsync(Shop.Stream, "hello");
        await Host.WaitForProblemAsync("outbox", "is ahead");
        await Host.WaitForProblemAsync("inbox", "after message 6");

        await Shop.RunCommandAsync("reconcile");
        await FollowPageAsync("Number");

        await DeliverAsync(2);
        (await Shop.ReadShipmentsAsync()).ShouldBe(await Shop.ReadOrdersAsync());
    }

    [SkippableFact]
    public async Task A_purge_stops_only_a_relay_or_an_inbox_that_has_missed_the_messages()
    {
        await SetUpAsync();
        await DeliverAsync(3);
        await Shop.JetStream.PurgeStreamAsync(Shop.Stream, new());
        await DeliverAsync(4);
        await StopAsync();
        await Shop.JetStream.PurgeStreamAsync(Shop.Stream, new());
        await Shop.BypassGuardAsync("""
            UPDATE "Outbox" SET "ConfirmedAt" = NULL WHERE "Number" = 7;
            UPDATE "Inbox" SET "Number" = 5, "MessageId" = NULL
            """);
        await Shop.OrderAsync(2);

        Start();
        await Host.WaitForProblemAsync("outbox", "has removed the unconfirmed message 7");
        await FollowPageAsync("ConfirmedAt");
        await Shop.WaitForRelayAsync();
        await Host.WaitForProblemAsync("inbox", "after message 5");
        await FollowPageAsync("Number");

        await Shop.WaitForInboxAsync();
        (await Shop.ReadShipmentsAsync()).ShouldBe(await Shop.ReadOrdersAsync());
    }

    [SkippableFact]
    public async Task A_deleted_stream_is_filled_again_with_what_the_cleanup_has_kept()
    {
        await SetUpAsync();
        await DeliverAsync(7);
        await Shop.JetStream.DeleteStreamAsync(Shop.Stream);
        await Host.WaitForProblemAsync("outbox", "stream not found");
        await Shop.RunCommandAsync("setup");
        await Eventually.IsTrueAsync("the stream is filled", async _ => await Shop.ReadLastSequenceAsync() == 7);
        await Shop.ShouldDeliverEachOnceAndInOrderAsync();

        await StopAsync();
        await Shop.BypassGuardAsync("""UPDATE "Outbox" SET "ConfirmedAt" = "ConfirmedAt" - interval '8 days'""");
        Start();
        await Shop.WaitUntilAsync("""ARRAY(SELECT "Number" FROM "Outbox") = '{7}'""");
        await DeliverAsync(2);
        await Shop.JetStream.DeleteStreamAsync(Shop.Stream);
        await Shop.RunCommandAsync("setup");
        await Host.WaitForProblemAsync("outbox", "is behind");
        await Shop.JetStream.PurgeStreamAsync(Shop.Stream, new() { Seq = 8 });
        await Broker.KillAsync();
        await Broker.ServeAsync();

        await DeliverAsync(1);
        (await Shop.ReadStreamAsync()).Select(order => order.Id).ShouldBe((await Shop.ReadOrdersAsync())[7..]);
        (await Shop.ReadShipmentsAsync()).ShouldBe(await Shop.ReadOrdersAsync());
    }

    [SkippableFact]
    public async Task Nothing_passes_a_message_for_which_the_stream_is_too_full_or_too_small()
    {
        await SetUpAsync();
        await Should.ThrowAsync<PostgresException>(Shop.OrderAsync(1, new string('x', 16_000)));
        StreamConfig limits = new(Shop.Stream, [Shop.Stream]) { MaxMsgSize = 1000, Discard = StreamConfigDiscard.New };
        await Shop.JetStream.UpdateStreamAsync(limits with { MaxMsgs = 4 });
        await Shop.OrderAsync(6);
        await Shop.OrderAsync(1, new string('x', 1000));
        await Shop.OrderAsync(2);

        Start();
        await Host.WaitForProblemAsync("outbox", "refused message 5");
        await Shop.JetStream.UpdateStreamAsync(limits);
        await Host.WaitForProblemAsync("outbox", "refused message 7");
        (await Shop.ReadLastSequenceAsync()).ShouldBe(6);
        await FollowPageAsync("Body");

        await Shop.WaitForInboxAsync();
        (await Shop.ReadShipmentsAsync()).ShouldBe((await Shop.ReadOrdersAsync()).Where((_, index) => index != 6));
    }

    /// <summary>The problem must last while the relay starts again.</summary>
    private async Task ShouldStayStoppedAsync(string problem)
    {
        await Host.WaitForProblemAsync("outbox", problem);
        ILeaderStatus status = Host.Services.GetRequiredKeyedService<ILeaderStatus>("outbox");
        HashSet<long> tokens = [];
        await Eventually.IsTrueAsync("the relay has had two more leaderships", async _ =>
        {
            (await Host.CheckHealthAsync("outbox")).Status.ShouldBe(HealthStatus.Degraded);
            return status.Leader is { } leader && tokens.Add(leader.TokenNumber) && tokens.Count == 2;
        });
    }
}
