using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Options;
using Tenure.Etcd;
using Tenure.Wire.Protos;

namespace Tenure;

/// <summary>
/// Keys on etcd, or on a server that speaks etcd's API, that only the leader of an election can change. The election
/// must be on the same cluster. Then the election itself is the fence: nobody has to create one, and the cluster
/// refuses a leader as soon as its leadership has ended, even if nobody has followed yet.
/// </summary>
/// <remarks>
/// <para>
/// <b>The rule.</b> Each call is one transaction. It changes or reads the keys only if the leader's key in the election
/// still has the create revision that is the token's number.
/// </para>
/// <para>
/// <b>Guarantees.</b> When a call returns, its change is durable. If a call throws <see cref="FenceException"/>, it has
/// changed nothing. After any other exception the change may or may not have been made; the next call with this object
/// settles this before it does anything else.
/// </para>
/// <para>
/// <b>Requirements.</b> All writers must use the fence, because the cluster accepts every plain write. The
/// <see cref="FencingToken.Holder"/> of a token must be the candidate's id, as in <see cref="Leadership.Token"/>.
/// </para>
/// </remarks>
public sealed class FencedKeys : IFence, IDisposable
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly string _election;
    private readonly FencedTransactions _transactions;
    private readonly IDisposable? _owned;

    private FencedKeys(string election, EtcdCluster etcd, IDisposable? owned)
    {
        _election = election;
        _transactions = new LeaderTransactions(etcd.Client, election);
        _owned = owned;
    }

    private FencedKeys(string group, string partition, EtcdCluster etcd)
    {
        _election = group;
        _transactions = new PartitionTransactions(etcd.Client, group, partition);
    }

    /// <summary>
    /// Returns the fence of a group of partitions, which may be held by any backend. A partition has no leader's key, so
    /// the key <c>GROUP.fence/PARTITION</c> stores its highest token, and the fence has to be provisioned and raised.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="etcd">The connections to the cluster with the keys. The fence does not dispose of them.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public static GroupFence<FencedKeys> ForGroup(string group, EtcdCluster etcd)
    {
        ArgumentNullException.ThrowIfNull(etcd);
        return new(
            group,
            own: new FencedKeys(group, partition: "", etcd),
            partition => new FencedKeys(group, partition, etcd),
            (keys, _, cancellationToken) => ((PartitionTransactions)keys._transactions).ProvisionAsync(cancellationToken));
    }

    /// <summary>Connects to the keys that an election's leader guards. Nothing is sent before the first call.</summary>
    /// <param name="election">The election whose tokens the fence accepts.</param>
    /// <param name="etcd">The cluster on which the election is held.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static FencedKeys Open(string election, EtcdOptions etcd)
    {
        FencingToken.ThrowIfNotName(election, nameof(election));
        EtcdCluster cluster = new(etcd);
        return new FencedKeys(election, cluster, owned: cluster);
    }

    /// <summary>Uses connections that this process already has, for example those of the election itself.</summary>
    /// <param name="election">The election whose tokens the fence accepts.</param>
    /// <param name="etcd">The connections. Disposing of this object does not dispose of them.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public static FencedKeys Open(string election, EtcdCluster etcd)
    {
        FencingToken.ThrowIfNotName(election, nameof(election));
        return new FencedKeys(election, etcd, owned: null);
    }

    /// <summary>Writes a key, or creates it.</summary>
    /// <exception cref="ArgumentException">The key is empty, or would be a candidate of the election.</exception>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="LeaderElectionException">The cluster refused the request, or could not be reached.</exception>
    public Task PutAsync(string key, ReadOnlyMemory<byte> value, FencingToken token, CancellationToken cancellationToken = default) =>
        WriteAsync([Put(key, value.Span)], token, cancellationToken);

    /// <summary>Deletes a key, if it exists.</summary>
    /// <inheritdoc cref="PutAsync" path="/exception"/>
    public Task DeleteAsync(string key, FencingToken token, CancellationToken cancellationToken = default) =>
        WriteAsync([Delete(key)], token, cancellationToken);

    /// <summary>Changes several keys in one atomic step.</summary>
    /// <param name="changes">The new value of each key, or null to delete the key.</param>
    /// <inheritdoc cref="PutAsync" path="/exception"/>
    public Task ChangeAsync(IReadOnlyDictionary<string, byte[]?> changes, FencingToken token, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        return WriteAsync(
            [.. changes.Select(change => change.Value is { } value ? Put(change.Key, value) : Delete(change.Key))],
            token,
            cancellationToken);
    }

    /// <summary>
    /// Reads a key as the present leader. A former leader is refused, so it cannot act on a value that is no longer its
    /// own.
    /// </summary>
    /// <returns>The value, or null if the key does not exist.</returns>
    /// <inheritdoc cref="PutAsync" path="/exception"/>
    public async Task<byte[]?> GetAsync(string key, FencingToken token, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        RequestOp read = new() { RequestRange = new RangeRequest { Key = KeyOf(key) } };
        IReadOnlyList<ResponseOp> responses = await RunAsync([read], token, cancellationToken);
        return responses[0].ResponseRange.Kvs is [var found] ? found.Value.ToByteArray() : null;
    }

    /// <summary>
    /// Checks that the token belongs to the present leader. The cluster already refuses every older token, so there is
    /// nothing to raise. The fence of a partition stores the token.
    /// </summary>
    /// <inheritdoc cref="PutAsync" path="/exception"/>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(token);
        return _transactions.CheckAsync(token, cancellationToken);
    }

    /// <summary>Returns the token of the present leader as the highest one, or null if nobody leads.</summary>
    /// <exception cref="LeaderElectionException">The cluster refused the request, or could not be reached.</exception>
    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        _transactions.GetStatusAsync(cancellationToken);

    /// <summary>Closes the connections, if this object has made them.</summary>
    public void Dispose() => _owned?.Dispose();

    private async Task WriteAsync(RequestOp[] changes, FencingToken token, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await RunAsync(changes, token, cancellationToken);
        token.Writes?.Accepted("etcd", token);
    }

    private Task<IReadOnlyList<ResponseOp>> RunAsync(RequestOp[] operations, FencingToken token, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(token);
        return _transactions.RunAsync(token, operations, cancellationToken);
    }

    private RequestOp Put(string key, ReadOnlySpan<byte> value) =>
        new() { RequestPut = new PutRequest { Key = KeyOf(key), Value = ByteString.CopyFrom(value) } };

    private RequestOp Delete(string key) => new() { RequestDeleteRange = new DeleteRangeRequest { Key = KeyOf(key) } };

    /// <summary>Refuses the keys below the election's name: the election takes each of them for a candidate.</summary>
    private ByteString KeyOf(string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_transactions is PartitionTransactions)
        {
            string[] reserved = [PartitionTransactions.PrefixOf(_election), $"{_election}.seat-"];
            return Array.Find(reserved, prefix => key.StartsWith(prefix, StringComparison.Ordinal)) is { } used
                ? throw new ArgumentException(
                    $"The group '{_election}' uses the keys that begin with '{used}', such as '{key}'.", nameof(key))
                : ByteString.CopyFrom(Utf8.GetBytes(key));
        }

        foreach (string election in (string[])[_election, PreferenceElection.NameOf(_election)])
        {
            if (key.StartsWith(election + "/", StringComparison.Ordinal))
                throw new ArgumentException(
                    $"'{key}' would be a candidate of the election '{election}': use a key that does not begin with '{election}/'.",
                    nameof(key));
        }

        return ByteString.CopyFrom(Utf8.GetBytes(key));
    }
}
