using Google.Protobuf;
using Tenure.Records;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// A record in one key. Its version is the key's mod revision. The key has no slash, so it is outside the prefix of
/// every election: etcd's recipe would take it for a candidate there, and wait for it for ever.
/// </summary>
internal sealed class EtcdRecord(EtcdClient client, string election, string key) : IListableRecord
{
    /// <summary>So many keys of the longest names fit into a response of 4 MiB.</summary>
    private const int KeysPerPage = 700;

    public string Name => $"the etcd key {Key.ToStringUtf8()}";

    private ByteString Key => field ??= ByteString.CopyFromUtf8(RecordKey.Of(election, key));

    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        await ExplainAsync(client.RangeAsync(new RangeRequest { Key = Key }, cancellationToken)) is { Kvs: [var found] }
            ? new VersionedContent(found.Value.Memory, RecordVersion.Of(found.ModRevision))
            : null;

    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        if (RecordVersion.Parse(expected) is not { } revision) return null;
        Compare isUnchanged = new() { Key = Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };
        PutRequest put = new() { Key = Key, Value = ByteString.CopyFrom(content.Span) };
        TxnRequest write = new() { Compare = { isUnchanged }, Success = { new RequestOp { RequestPut = put } } };
        TxnResponse response = await ExplainAsync(client.TxnAsync(write, cancellationToken));
        return response.Succeeded ? RecordVersion.Of(response.Header.Revision) : null;
    }

    /// <summary>A read finds changes from before the watch began, because their revisions may be compacted.</summary>
    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        await foreach (WatchResponse change in client.WatchAsync(new() { Key = Key }, cancellationToken))
        {
            if (change.Events.Count > 0) return;
            if (change.Created && (await ReadAsync(cancellationToken))?.Version != version) return;
        }
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken)
    {
        List<string?> elections = [];
        await foreach (KeyValue found in ListKeysAsync(page => client.RangeAsync(page, cancellationToken), key))
            elections.Add(RecordKey.ElectionOf(found.Key.Span, key));
        return elections;
    }

    /// <summary>Returns the records of all elections that have one of these keys, without their values.</summary>
    public static async IAsyncEnumerable<KeyValue> ListKeysAsync(Func<RangeRequest, Task<RangeResponse>> read, params string[] keys)
    {
        ByteString end = ByteString.CopyFromUtf8(RecordKey.End);
        for (ByteString from = ByteString.CopyFromUtf8(RecordKey.Prefix); ;)
        {
            RangeResponse page = await read(new() { Key = from, RangeEnd = end, Limit = KeysPerPage, KeysOnly = true });
            foreach (KeyValue found in page.Kvs.Where(each => keys.Any(key => RecordKey.ElectionOf(each.Key.Span, key) is not null)))
                yield return found;
            if (page is not { More: true, Kvs: [.., var last] }) yield break;
            from = ByteString.CopyFrom([.. last.Key, 0]);
        }
    }

    private async Task<T> ExplainAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.PermissionDenied)
        {
            throw new LeaderElectionException(
                $"{exception.Message}; for records, the user's role needs readwrite on the prefix '{RecordKey.PrefixOf(election)}'",
                isTransient: false,
                exception);
        }
    }
}
