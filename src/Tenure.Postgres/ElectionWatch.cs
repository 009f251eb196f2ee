using Tenure.Leases;

namespace Tenure.Postgres;

/// <summary>Waits for a notification about an election's row, or for the next poll.</summary>
internal sealed class ElectionWatch(PostgresLeaseStore store, ElectionClient client, TimeSpan pollInterval)
    : ILeaseWatch<ElectionRow>
{
    private Subscription? _subscription;

    /// <summary>The first call starts to listen, and requests a read as soon as that works.</summary>
    public async Task<ElectionRow?> WaitAsync(ElectionRow last, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // The table, and with it the channel, may change until the election has a row.
        string channel = store.Channel;
        if (_subscription?.Channel != channel)
        {
            _subscription?.Dispose();
            _subscription = client.Subscribe(channel);
        }

        TimeSpan untilPoll = client.UntilPoll(pollInterval);
        TimeSpan wait = timeout < untilPoll ? timeout.Value : untilPoll;
        return await _subscription.ReceiveAsync(wait, cancellationToken) switch
        {
            ElectionTable.Freed => ElectionRow.Free,
            ElectionTable.Taken => ElectionRow.Held,
            _ => null,
        };
    }

    public void Dispose() => _subscription?.Dispose();
}
