using Tenure;

/// <summary>Reads the stream into the inbox. The only position is the inbox's, so there is nothing to acknowledge.</summary>
sealed class Consumer(OrderStream stream, Inbox inbox) : ILeaderWork
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task RunAsync(Leadership leadership, CancellationToken lost)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
        while (true)
        {
            Position position = await inbox.ReadPositionAsync(lost);
            Position end = await stream.ReadPositionAsync(lost).WaitAsync(Timeout, lost);
            bool idsDiffer = position.Id is not null && end.Id is not null && position.Id != end.Id;
            if (position.Number == end.Number && !idsDiffer)
            {
                await timer.WaitForNextTickAsync(lost);
                continue;
            }

            Envelope[] batch = [.. (await stream.ReadAfterAsync(position.Number, lost).WaitAsync(Timeout, lost)).OfType<Envelope>()];
            if (batch is [] || !await inbox.TryApplyAsync(batch, lost))
            {
                position = await inbox.ReadPositionAsync(lost);
                throw new OutOfSyncException($"The stream does not continue the inbox after message {position.Number}");
            }
        }
    }
}
