using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Handles the keys of candidates that no longer renew, on a lease that others keep alive. The work of such a candidate
/// may still be ending, and this process's clock may have jumped. So nothing is deleted here. Instead, each key moves
/// to a separate lease with the full duration. The cluster then decides when it expires, as for a process that has
/// ended.
/// </summary>
internal sealed class SilentKeys(EtcdClient client, TimeSpan duration, ElectionRuntime runtime)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ByteString, long> _keys = [];

    public ByteString[] All
    {
        get
        {
            lock (_gate) return [.. _keys.Keys];
        }
    }

    public void Add(ByteString key)
    {
        // The id is chosen once. So if the response to a grant is lost, a retry creates no second lease.
        lock (_gate) _keys.TryAdd(key, runtime.Random.NextInt64(1, long.MaxValue));
    }

    /// <summary>
    /// Moves all these keys to their own leases. It never fails; keys that cannot be moved now are retried next
    /// time.
    /// </summary>
    public async Task LetRunOutAsync()
    {
        KeyValuePair<ByteString, long>[] keys;
        lock (_gate) keys = [.. _keys];
        foreach ((ByteString key, long lease) in keys)
        {
            try
            {
                await GrantAsync(lease);
                await client.PutAsync(new PutRequest { Key = key, IgnoreValue = true, Lease = lease }, CancellationToken.None);
            }
            catch (EtcdException exception) when (exception.IsTransient)
            {
                return;
            }
            catch (EtcdException)
            {
                // The key no longer exists, or its new lease has expired and taken the key with it.
            }

            lock (_gate) _keys.Remove(key);
        }
    }

    private async Task GrantAsync(long lease)
    {
        try
        {
            await client.LeaseGrantAsync(
                new LeaseGrantRequest { ID = lease, TTL = (long)Math.Ceiling(duration.TotalSeconds) },
                CancellationToken.None);
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.LeaseExists)
        {
            // An earlier attempt succeeded, but its response was lost.
        }
    }
}
