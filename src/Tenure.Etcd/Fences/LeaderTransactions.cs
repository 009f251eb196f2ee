using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// Transactions that the cluster carries out only for the leader of an election. The leader has the oldest key, and the
/// token's number follows from its create revision. No later key can become older. So once a candidate leads, it
/// leads exactly as long as its key exists, and one comparison with this key is the whole fence. Candidates that wait
/// have keys too, so the first check of a token also finds out whether its key is the oldest.
/// </summary>
internal sealed class LeaderTransactions(EtcdClient client, string election) : FencedTransactions(client)
{
    protected override string Prefix => $"{election}/";

    protected override RangeRequest Query => EtcdElectionKeys.LeaderQuery(election);

    public override async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        return StatusOf(await PollAsync(firstPage: null, cancellationToken));
    }

    protected override async Task<LeaderKey> AdmitAsync(FencingToken token, RangeResponse? found, CancellationToken cancellationToken)
    {
        EtcdQueue queue = await PollAsync(found, cancellationToken);
        FenceStatus status = StatusOf(queue);
        if ((status.Refusal(token) ?? (status.Highest?.Number == token.Number ? null : FenceProblem.LeaseEnded)) is { } problem)
            throw FenceRefusedException.By("etcd", problem, token, status);
        return Remember(token, queue.Candidate!);
    }

    private Task<EtcdQueue> PollAsync(RangeResponse? firstPage, CancellationToken cancellationToken) =>
        ExplainAsync(EtcdQueue.SearchAsync(election, Query, query => Client.RangeAsync(query, cancellationToken), firstPage));

    private FenceStatus StatusOf(EtcdQueue queue) =>
        new(election, queue.Leader is { } leader ? FencingToken.Create(election, leader.TokenNumber, HolderOf(queue.Candidate!)) : null);

    /// <summary>
    /// Returns the leader's name from its key. A candidate of another client may have a value that cannot be a name. Then its lease names
    /// it.
    /// </summary>
    private static string HolderOf(KeyValue leader) =>
        leader.Value.ToStringUtf8() is var name && FencingToken.IsName(name) ? name : $"lease {leader.Lease:x}";
}
