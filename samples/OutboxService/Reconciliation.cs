using Microsoft.EntityFrameworkCore;
using Tenure;

/// <summary>An operator's command after a restore: gives the outbox the numbers that the stream already has.</summary>
sealed class Reconciliation([FromKeyedServices("outbox")] ILeaderElection election, ShopContext shop, OrderStream stream)
{
    public async Task RunAsync()
    {
        // A relay that has stopped resigns after each attempt. One that works keeps leading, and this call times out.
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(1));
        await using Leadership leadership = await election.CampaignAsync(timeout.Token);
        await shop.Database.ExecuteFencedAsync(CopyNumbersAsync, leadership.Lost);
    }

    async Task CopyNumbersAsync(CancellationToken token)
    {
        long number = await shop.Outbox.Where(row => row.ConfirmedAt != null).MaxAsync(row => row.Number, token) ?? 0;
        if ((await stream.ReadPositionAsync(token)).Number <= number)
            throw new InvalidOperationException($"The stream has nothing after the confirmed message {number}.");

        await shop.Outbox.Where(row => row.Number > number)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Number, (long?)null), token);
        var pending = await shop.Outbox.Where(row => row.Number == null).ToDictionaryAsync(row => row.MessageId, token);
        while (await stream.ReadAfterAsync(number, token) is [_, ..] batch)
        {
            foreach (Envelope? message in batch)
            {
                number++;
                if (message is null || !pending.Remove(message.Id, out OutboxMessage? row))
                {
                    Console.WriteLine($"The database lacks message {number}: {message?.Body ?? "(removed from the stream too)"}");
                    row = shop.Add(new OutboxMessage { MessageId = message?.Id ?? Guid.Empty, Body = message?.Body ?? "" }).Entity;
                }

                row.Number = number;
                row.ConfirmedAt = DateTime.UtcNow;
            }
        }

        await shop.SaveChangesAsync(token);
    }
}
