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
        while (await outbox.NextBatchAsync(position, lost) is [.., var last] batch)
        {
            await destination.SendAsync(batch, lost).WaitAsync(Timeout, lost);
            position = new Position(last.Number, last.Id);
        }
    }
}
