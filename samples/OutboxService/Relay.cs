using Tenure;

/// <summary>Sends the outbox to its destination. After any error, Tenure reports Degraded and starts it again.</summary>
sealed class Relay(Outbox outbox, IDestination destination) : ILeaderWork
{
    // A client that waits for a reconnection would look healthy.
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task RunAsync(Leadership leadership, CancellationToken lost)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
        while (await timer.WaitForNextTickAsync(lost)) await SendPendingAsync(lost);
    }

    public async Task SendPendingAsync(CancellationToken lost)
    {
        Position position = await destination.ReadPositionAsync(lost).WaitAsync(Timeout, lost);
        while (await outbox.NextBatchAsync(position, lost) is [_, ..] batch) position = await SendAsync(batch, lost);
    }

    /// <summary>Returns the destination's new position. A timeout is an error only if no message of the batch has arrived.</summary>
    async Task<Position> SendAsync(List<Envelope> batch, CancellationToken lost)
    {
        using var request = CancellationTokenSource.CreateLinkedTokenSource(lost);
        try
        {
            await destination.SendAsync(batch, request.Token).WaitAsync(Timeout, lost);
            return new Position(batch[^1].Number, batch[^1].Id);
        }
        catch (TimeoutException timeout)
        {
            await request.CancelAsync();
            Position position = await destination.ReadPositionAsync(lost).WaitAsync(Timeout, lost);
            if (position.Number >= batch[0].Number) return position;
            throw new TimeoutException($"The destination has not accepted message {batch[0].Number} in time.", timeout);
        }
    }
}
