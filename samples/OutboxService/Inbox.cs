using System.Text.Json;
using Microsoft.EntityFrameworkCore;

/// <summary>Gives each message one effect, in order, however often and to whichever replica it is delivered.</summary>
class Inbox(ShopContext shop)
{
    public Task<Position> ReadPositionAsync(CancellationToken token) =>
        shop.Inbox.Select(row => new Position(row.Number, row.MessageId)).SingleAsync(token);

    /// <summary>Skips old messages. Returns false if a new one is left, because its predecessor has not been applied.</summary>
    /// <exception cref="MessageFailedException">The messages before the one that it names stay applied.</exception>
    public async Task<bool> TryApplyAsync(IReadOnlyList<Envelope> batch, CancellationToken token)
    {
        foreach (Envelope message in batch)
        {
            try
            {
                if (!await shop.Database.CreateExecutionStrategy().ExecuteAsync(message, TryCommitAsync, token)) return false;
            }
            catch (Exception error) when (!(error is OperationCanceledException && token.IsCancellationRequested))
            {
                throw new MessageFailedException(message.Number, error);
            }
        }

        return true;
    }

    /// <summary>Runs in the message's transaction, and sees the effects of all earlier messages. It may save, but need not.</summary>
    protected virtual Task HandleAsync(Envelope message)
    {
        Order order = JsonSerializer.Deserialize<Order>(message.Body)!;
        shop.Shipments.Add(new Shipment { OrderId = order.Id });
        return Task.CompletedTask;
    }

    async Task<bool> TryCommitAsync(Envelope message, CancellationToken token)
    {
        try
        {
            // The update locks the position, so a second delivery waits here, and then finds that the message is old.
            await using var transaction = await shop.Database.BeginTransactionAsync(token);
            bool isNext = await shop.Inbox
                .Where(row => row.Number == message.Number - 1 && (row.MessageId == null || row.MessageId == message.PreviousId))
                .ExecuteUpdateAsync(set => set
                    .SetProperty(row => row.Number, message.Number)
                    .SetProperty(row => row.MessageId, message.Id), token) == 1;

            // The rest takes no token, or a handler that is slower than the sender's timeout would never finish.
            // An empty body keeps the number of a message that an operator has withdrawn.
            if (isNext && message.Body != "") await HandleAsync(message);
            await shop.SaveChangesAsync();

            // This also throws if the handler has caught a statement's error, after which the commit would silently roll back.
            bool isApplied = await shop.Inbox.AnyAsync(row => row.Number >= message.Number);
            await transaction.CommitAsync();
            return isApplied;
        }
        finally
        {
            // Neither a retry nor the next message may find this attempt's entities.
            shop.ChangeTracker.Clear();
        }
    }
}
