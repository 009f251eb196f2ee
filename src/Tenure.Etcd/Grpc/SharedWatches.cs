using System.Threading.Channels;
using Tenure.Wire.Protos;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// All watches on one member, on one call, as in etcd's own client. So thousands of elections need only one call. When
/// the call ends, every watch fails, and the next watch opens a new call.
/// </summary>
/// <param name="open">Opens a call.</param>
internal sealed class SharedWatches(Func<WatchCall> open)
{
    private readonly Lock _gate = new();
    private WatchCall? _call;

    public IEtcdWatch Add(WatchCreateRequest request) => new SharedWatch(this, request);

    /// <summary>Asks the member to start the watch.</summary>
    public WatchCall Begin(SharedWatch watch)
    {
        lock (_gate)
        {
            if (_call?.TryAdd(watch) != true)
            {
                _call = open();
                _call.TryAdd(watch);
            }

            return _call;
        }
    }
}

/// <summary>One of the watches on a shared call.</summary>
internal sealed class SharedWatch(SharedWatches watches, WatchCreateRequest request) : IEtcdWatch
{
    private readonly Channel<WatchResponse> _responses = Channel.CreateUnbounded<WatchResponse>();
    private WatchCall? _call;

    public WatchCreateRequest Request => request;

    public ChannelWriter<WatchResponse> Responses => _responses.Writer;

    /// <summary>The server's number for this watch, after the confirmation. The call's lock protects it.</summary>
    public long? Number { get; set; }

    /// <summary>Whether the reader has left. The call's lock protects it.</summary>
    public bool IsOver { get; set; }

    public async Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
    {
        _call ??= watches.Begin(this);

        // If the call has ended, this line throws the reason.
        if (!await _responses.Reader.WaitToReadAsync(cancellationToken)) return null;
        return _responses.Reader.TryRead(out WatchResponse? response) ? response : null;
    }

    public ValueTask DisposeAsync()
    {
        _call?.Remove(this);
        return ValueTask.CompletedTask;
    }
}
