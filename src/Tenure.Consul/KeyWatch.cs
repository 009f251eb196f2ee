using Tenure.Leases;

namespace Tenure.Consul;

/// <summary>Watches an election's key with blocking queries.</summary>
internal sealed class KeyWatch(ElectionKey key, TimeSpan waitTime) : ILeaseWatch<KeySnapshot>
{
    public bool IsConsistent => true;

    /// <summary>
    /// After a loss of data or a restored snapshot, the key's index may be lower than the one in the query. Consul
    /// reports this with a lower index, but during the restore it first responds with the old state. So unless the
    /// index has risen, the caller must read. An index of 0 counts as 1, because a query with 0 would not wait.
    /// </summary>
    public async Task<KeySnapshot?> WaitAsync(KeySnapshot last, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ulong index = Math.Max(last.Index, 1);
        KeySnapshot next = await key.ReadAsync(index, waitTime.AtMost(timeout ?? TimeSpan.MaxValue), cancellationToken);
        return next.Index > index ? next : null;
    }

    public void Dispose()
    {
    }
}
