using System.Collections.Concurrent;
using Google.Protobuf;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>
/// A stand-in for an etcd that grants every lease, deletes every key and refuses every watch, and remembers what it was
/// asked.
/// </summary>
internal sealed class StandInChannel(string endpoint = "http://127.0.0.1:1") : IEtcdChannel
{
    private readonly Lock _gate = new();
    private readonly List<string> _calls = [];
    private readonly List<string> _deleted = [];
    private readonly List<(string Key, long Lease)> _attached = [];

    public bool IsReachable { get; set; } = true;

    /// <summary>
    /// Where it is set, this belongs to another cluster, and tells so many seconds for every lease of this one's; none
    /// where it is honest.
    /// </summary>
    public long? ForeignResponse { get; init; }

    /// <summary>For how long it grants and renews; zero means that it knows of no such lease.</summary>
    public TimeSpan Granted { get; set; } = TimeSpan.FromSeconds(12);

    /// <summary>Where it is set, nothing is answered before it completes.</summary>
    public TaskCompletionSource? Answer { get; set; }

    /// <summary>Where it is set, the next key that is to be attached to another lease meets it, once.</summary>
    public Exception? Mistake { get; set; }

    /// <summary>The keys that are there, each with its lease.</summary>
    public ConcurrentDictionary<ByteString, long> Keys { get; } = [];

    /// <summary>The term in the responses to reads; in all others it is 0.</summary>
    public ulong TermOfReads { get; set; }

    /// <summary>How often the key that is asked for is still there.</summary>
    public int Snapshots { get; set; }

    /// <summary>The client URLs of the members that it tells of.</summary>
    public IList<string> Members { get; init; } = [];

    /// <summary>Whether it responds only to those reads that a member of `tenure serve` passes on to its leader.</summary>
    public bool Lags { get; set; }

    /// <summary>Whether it confirms watches.</summary>
    public bool KeepsWatches { get; init; }

    public bool WasReset { get; private set; }

    public bool IsDisposed { get; private set; }

    public Uri Endpoint { get; } = new(endpoint);

    public string Name => "a stand-in for etcd";

    public IReadOnlyList<string> Calls
    {
        get
        {
            lock (_gate) return [.. _calls];
        }
    }

    public IReadOnlyList<string> Deleted
    {
        get
        {
            lock (_gate) return [.. _deleted];
        }
    }

    /// <summary>The keys that were put with the value that they had, and the lease of each.</summary>
    public IReadOnlyList<(string Key, long Lease)> Attached
    {
        get
        {
            lock (_gate) return [.. _attached];
        }
    }

    public async Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        if (!IsReachable) throw new EtcdException(new GrpcStatus(GrpcStatusCode.Unavailable, "connection refused"), Name);
        if (method == EtcdMethods.Put && Mistake is { } mistake)
        {
            Mistake = null;
            throw mistake;
        }

        lock (_gate)
        {
            _calls.Add(method);
            if (request is DeleteRangeRequest delete) Delete(delete.Key);
            if (request is TxnRequest { Compare: [var belongs] } && Keys.TryGetValue(belongs.Key, out long lease) && lease == belongs.Lease)
                Delete(belongs.Key);
            if (request is PutRequest { IgnoreValue: true } put)
            {
                Keys[put.Key] = put.Lease;
                _attached.Add((put.Key.ToStringUtf8(), put.Lease));
            }
        }

        if (Answer is { } answer) await answer.Task.WaitAsync(cancellationToken);
        if (Lags && request is RangeRequest and not { CountOnly: true, Limit: 0 }) await Task.Delay(Timeout.Infinite, cancellationToken);
        long seconds = (long)Granted.TotalSeconds;
        IMessage response = method switch
        {
            EtcdMethods.LeaseGrant => new LeaseGrantResponse { TTL = seconds },
            EtcdMethods.LeaseKeepAlive => new LeaseKeepAliveResponse { Header = new ResponseHeader(), TTL = seconds },
            EtcdMethods.LeaseTimeToLive => new LeaseTimeToLiveResponse
            {
                GrantedTTL = ForeignResponse ?? seconds,
                Keys = { Keys.Where(key => key.Value == ((LeaseTimeToLiveRequest)request).ID).Select(key => key.Key) },
            },
            EtcdMethods.Txn => new TxnResponse(),
            EtcdMethods.LeaseRevoke => new LeaseRevokeResponse(),
            EtcdMethods.DeleteRange => new DeleteRangeResponse(),
            EtcdMethods.Put => new PutResponse(),
            EtcdMethods.Range => new RangeResponse
            {
                Header = new ResponseHeader { RaftTerm = TermOfReads },
                Kvs = { Snapshots-- > 0 ? [new KeyValue()] : [] },
            },
            EtcdMethods.MemberList =>
                new MemberListResponse { Header = new ResponseHeader(), Members = { new Member { ClientURLs = { Members } } } },
            _ => throw new NotSupportedException(method),
        };
        return parser.ParseFrom(response.ToByteArray());
    }

    public IEtcdWatch Watch(WatchCreateRequest request) => new FixedWatch(KeepsWatches ? new() { Created = true } : Refusal);

    public void Reset() => WasReset = true;

    public void Dispose() => IsDisposed = true;

    private void Delete(ByteString key)
    {
        Keys.TryRemove(key, out _);
        _deleted.Add(key.ToStringUtf8());
    }

    /// <summary>As etcd 3.5.0 says it: with the watch's own id.</summary>
    private static WatchResponse Refusal =>
        new() { WatchId = 1, Created = true, Canceled = true, CancelReason = "etcdserver: permission denied" };

    private sealed class FixedWatch(WatchResponse response) : IEtcdWatch
    {
        public Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken) => Task.FromResult<WatchResponse?>(response);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
