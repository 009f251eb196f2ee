using Google.Protobuf;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Deletes keys of candidates that have left, while the lease lives on. Each candidate deletes its own key when it
/// leaves, but the key may come back later. For example, a member that was stopped for an hour continues and executes
/// the writes that it had received, because for etcd a request begins when it is read. So the clean-up asks the cluster
/// for the lease's keys again and again.
/// </summary>
internal sealed class LeftKeys(EtcdClient client, long lease)
{
    /// <summary>Deletes the keys. It never fails; keys that cannot be deleted now are retried next time.</summary>
    /// <param name="wanted">Returns the keys to keep.</param>
    public async Task DeleteAsync(Func<IReadOnlySet<ByteString>> wanted)
    {
        try
        {
            LeaseTimeToLiveResponse response = await client.LeaseTimeToLiveAsync(
                new LeaseTimeToLiveRequest { ID = lease, Keys = true }, CancellationToken.None);
            foreach (ByteString key in response.Keys.Except(wanted())) await client.TxnAsync(Deletion(key), CancellationToken.None);
        }
        catch (EtcdException)
        {
            // The next confirmed renewal tries again.
        }
    }

    /// <summary>
    /// Deletes a key only if it is still on this lease. A key that has moved to a separate lease expires with that one.
    /// </summary>
    private TxnRequest Deletion(ByteString key) => new()
    {
        Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Lease, Lease = lease } },
        Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } } },
    };
}
