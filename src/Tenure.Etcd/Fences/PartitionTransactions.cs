using Google.Protobuf;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Transactions that the cluster carries out only for the owner of a partition. A partition has no leader's key, so a key
/// of the fence stores the highest token, or nothing before the first. Storing a token changes the key's version, and so
/// fails all transactions that were sent with an older one.
/// </summary>
/// <param name="client">The cluster.</param>
/// <param name="group">The group.</param>
/// <param name="partition">The partition; empty for the group's own fence.</param>
internal sealed class PartitionTransactions(EtcdClient client, string group, string partition) : FencedTransactions(client)
{
    private readonly ByteString _key = ByteString.CopyFromUtf8(PrefixOf(group) + partition);

    protected override string Prefix => PrefixOf(group);

    protected override RangeRequest Query => new() { Key = _key };

    /// <summary>
    /// Returns the prefix of the keys of a group's fences. A slash behind the group's name would make these keys candidates of an
    /// election of that name.
    /// </summary>
    public static string PrefixOf(string group) => $"{group}.fence/";

    public Task ProvisionAsync(CancellationToken cancellationToken) => TryStoreAsync("", seen: 0, cancellationToken);

    public override async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        return StatusOf(await ExplainAsync(Client.RangeAsync(Query, cancellationToken)));
    }

    protected override async Task<LeaderKey> AdmitAsync(FencingToken token, RangeResponse? found, CancellationToken cancellationToken)
    {
        found ??= await ExplainAsync(Client.RangeAsync(Query, cancellationToken));
        while (true)
        {
            FenceStatus status = StatusOf(found);
            if (status.Refusal(token) is { } problem) throw FenceRefusedException.By("etcd", problem, token, status);
            if (status.Highest == token) return Remember(token, found.Kvs[0]);
            found = await TryStoreAsync(token.ToString(), found.Kvs[0].ModRevision, cancellationToken);
        }
    }

    /// <summary>Writes the key if it is still at a revision, and returns it in either case.</summary>
    private async Task<RangeResponse> TryStoreAsync(string value, long seen, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        TxnRequest request = new()
        {
            Compare = { new Compare { Key = _key, Target = Compare.Types.CompareTarget.Mod, ModRevision = seen } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = _key, Value = ByteString.CopyFromUtf8(value) } }, Read },
            Failure = { Read },
        };
        return (await ExplainAsync(Client.TxnAsync(request, cancellationToken))).Responses[^1].ResponseRange;
    }

    private FenceStatus StatusOf(RangeResponse found)
    {
        string scope = GroupScope.Of(group, partition);
        if (found.Kvs is not [{ Value: var value }])
        {
            throw new FenceException(
                FenceProblem.NotProvisioned,
                $"The key '{_key.ToStringUtf8()}' does not exist, so '{scope}' has no fence. Raise the group's fence first.");
        }

        if (value.IsEmpty) return new FenceStatus(scope, Highest: null);
        return FencingToken.TryParse(value.ToStringUtf8(), out FencingToken? highest) && highest.Scope == scope
            ? new FenceStatus(scope, highest)
            : throw new FenceException(
                FenceProblem.Damaged, $"The key '{_key.ToStringUtf8()}' does not contain a token of '{scope}'. Nothing was written.");
    }
}
