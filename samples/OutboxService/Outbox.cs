using Microsoft.EntityFrameworkCore;

/// <summary>Numbers the messages under the fence, so a former leader can only repeat a message under the same number.</summary>
sealed class Outbox(ShopContext shop)
{
    public const int BatchSize = 200;

    // The check shares the transaction with the numbering, so that no failover comes between them. After a lost response
    // to the commit, the next call only numbers further rows.
    public Task<List<Envelope>> NextBatchAsync(Position position, CancellationToken lost) =>
        shop.Database.ExecuteFencedAsync(async token =>
        {
            Guid? lastId = position.Number == 0 ? null : await ConfirmAsync(position, token);
            await NumberAsync(token);
            return await ReadAfterAsync(position.Number, lastId, token);
        }, lost);

    /// <summary>Checks that the destination's last message is ours, records that it has arrived, and returns its id.</summary>
    async Task<Guid> ConfirmAsync(Position position, CancellationToken token)
    {
        long number = position.Number;
        OutboxMessage? last = await shop.Outbox.AsNoTracking().Where(row => row.Number >= number)
            .OrderBy(row => row.Number).FirstOrDefaultAsync(token);
        if (last is null) throw Stop($"is ahead of the outbox, at message {number}");
        if (last.Number != number) throw Behind(number);
        if (position.Id is { } id && id != last.MessageId) throw Stop($"has another message {number} than the outbox");
        if (last.ConfirmedAt is not null) return last.MessageId;

        if (position.IsRemoved && !await shop.Outbox.AnyAsync(row => row.Number > number && row.ConfirmedAt != null, token))
            throw Stop($"has removed the unconfirmed message {number}");
        await shop.Outbox.Where(row => row.Id == last.Id)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.ConfirmedAt, _ => DateTime.UtcNow), token);
        return last.MessageId;
    }

    // The row's id cannot be the number: ids have gaps, and a lower one can commit later.
    Task NumberAsync(CancellationToken token) => shop.Database.ExecuteSqlAsync($"""
        UPDATE "Outbox" SET "Number" = (SELECT coalesce(max("Number"), 0) FROM "Outbox") + batch.rank
        FROM unnest(ARRAY(SELECT "Id" FROM "Outbox" WHERE "Number" IS NULL ORDER BY "Id" LIMIT {BatchSize}))
            WITH ORDINALITY AS batch (id, rank)
        WHERE "Id" = batch.id
        """, token);

    async Task<List<Envelope>> ReadAfterAsync(long number, Guid? previousId, CancellationToken token)
    {
        List<Envelope> batch = [];
        var rows = shop.Outbox.AsNoTracking().Where(row => row.Number > number).OrderBy(row => row.Number);
        foreach (OutboxMessage row in await rows.Take(BatchSize).ToListAsync(token))
        {
            if (row.Number != number + batch.Count + 1) throw Behind(number);
            batch.Add(new Envelope(row.Number.Value, row.MessageId, previousId, row.Body));
            previousId = row.MessageId;
        }

        return batch;
    }

    static OutOfSyncException Behind(long number) => Stop($"is behind, at message {number}, and needs deleted rows");

    static OutOfSyncException Stop(string problem) => new($"The destination {problem}");
}
