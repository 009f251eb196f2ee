using System.Text.Json;
using Microsoft.EntityFrameworkCore;

/// <summary>Gives each message one effect, in order, however often and to whichever replica it is delivered.</summary>
sealed class Inbox(ShopContext shop)
{
    public Task<Position> ReadPositionAsync(CancellationToken token) =>
        shop.Inbox.Select(row => new Position(row.Number, row.MessageId)).SingleAsync(token);

    /// <summary>Skips old messages. Returns false if a new one is left, because its predecessor has not been applied.</summary>
    public async Task<bool> TryApplyAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
    {
        try
        {
            InboxPosition position = await shop.Inbox.SingleAsync(token);
            foreach (Envelope message in batch)
            {
                if (message.Number != position.Number + 1) continue;
                if (position.MessageId is { } lastId && message.PreviousId != lastId) break;
                Handle(message);
                position.Number = message.Number;
                position.MessageId = message.Id;
            }

            await shop.SaveChangesAsync(token);   // the effects and the position, in one transaction
            return batch.All(message => message.Number <= position.Number);
        }
        catch (DbUpdateConcurrencyException conflict) when (conflict.Entries is [{ Entity: InboxPosition }])
        {
            // Another replica was faster, or EF Core has retried a commit whose response was lost.
            shop.ChangeTracker.Clear();
            return await TryApplyAsync(batch, token);
        }
        finally
        {
            shop.ChangeTracker.Clear();
        }
    }

    // A handler must not save. An empty body keeps the number of a message that an operator has withdrawn.
    void Handle(Envelope message)
    {
        if (message.Body != "") shop.Shipments.Add(new Shipment { OrderId = JsonSerializer.Deserialize<Order>(message.Body)!.Id });
    }
}
