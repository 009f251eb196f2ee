using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// A call that carries watches until it ends. The server confirms each watch with a number. etcd's proxy may confirm
/// several watches in any order, so we request only one at a time.
/// </summary>
internal sealed class WatchCall
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    private readonly Connection _connection;
    private readonly AsyncDuplexStreamingCall<IMessage, IMessage> _call;
    private readonly Lock _gate = new();

    /// <summary>The requests to send: at most one for a new watch, and one to end each confirmed watch.</summary>
    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();

    /// <summary>Watches that are not confirmed yet. Only the first of them has been requested.</summary>
    private readonly Queue<SharedWatch> _coming = [];

    private readonly Dictionary<long, SharedWatch> _watches = [];
    private bool _isOver;

    public WatchCall(Connection connection, string? token, bool refusesLag)
    {
        _connection = connection;
        _call = connection.Watch(token, refusesLag);
        _ = SendAsync();
        _ = DistributeAsync();
    }

    /// <summary>Requests a watch. Returns false if the call has ended.</summary>
    public bool TryAdd(SharedWatch watch)
    {
        lock (_gate)
        {
            if (_isOver) return false;
            _coming.Enqueue(watch);
            if (_coming.Count == 1) RequestCreation(watch);
            return true;
        }
    }

    /// <summary>
    /// Removes a watch. Nobody waits until the server has learned of it, because the server may not be responding.
    /// </summary>
    public void Remove(SharedWatch watch)
    {
        lock (_gate)
        {
            watch.IsOver = true;
            // A watch without a number is removed when it gets its number.
            if (watch.Number is not { } number || !_watches.Remove(number)) return;
            _requests.Writer.TryWrite(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = number } });
            if (_watches.Count + _coming.Count == 0) _ = EndWhenIdleAsync();
        }
    }

    private void RequestCreation(SharedWatch watch) => _requests.Writer.TryWrite(new WatchRequest { CreateRequest = watch.Request });

    /// <summary>The server has confirmed the first of the waiting watches.</summary>
    private void Confirm(long number)
    {
        lock (_gate)
        {
            if (!_coming.TryDequeue(out SharedWatch? watch)) return;
            watch.Number = number;
            _watches[number] = watch;
            if (_coming.TryPeek(out SharedWatch? next)) RequestCreation(next);
            if (watch.IsOver) Remove(watch);
        }
    }

    /// <summary>
    /// Ends the call after a while without watches, because an idle call would occupy the server for nothing. It does
    /// not end at once: a candidate that has just won starts a new watch soon, and ending a call is slow the first time
    /// in a process.
    /// </summary>
    private async Task EndWhenIdleAsync()
    {
        await Task.Delay(Idle);
        lock (_gate)
        {
            if (_watches.Count + _coming.Count > 0 || _isOver) return;
            _isOver = true;
        }

        _call.Dispose();
    }

    private async Task SendAsync()
    {
        try
        {
            await foreach (WatchRequest request in _requests.Reader.ReadAllAsync()) await _call.RequestStream.WriteAsync(request);
        }
        catch (Exception exception) when (Connection.IsOfCall(exception))
        {
            // The watches get the reason.
        }
    }

    private async Task DistributeAsync()
    {
        Exception? end = null;
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None)) Notify((WatchResponse)_call.ResponseStream.Current);
        }
        catch (Exception exception)
        {
            end = Connection.IsOfCall(exception) ? _connection.Failure(exception) : exception;
        }

        SharedWatch[] left;
        lock (_gate)
        {
            _isOver = true;
            left = [.. _watches.Values, .. _coming];
        }

        _requests.Writer.TryComplete();
        foreach (SharedWatch watch in left) watch.Responses.TryComplete(end);
        _call.Dispose();
    }

    /// <summary>
    /// Passes a message to its watch. If the server cancels a watch when it is created, it has refused it. The call
    /// keeps the token that it was opened with. If the server no longer knows that token, it would refuse every new
    /// watch, so the call ends.
    /// </summary>
    private void Notify(WatchResponse response)
    {
        if (response is { Created: true, Canceled: true })
            throw _connection.Failure(new GrpcStatus(GrpcStatusCode.Unauthenticated, response.CancelReason));
        if (response.Created) Confirm(response.WatchId);
        SharedWatch? watch;
        lock (_gate) _watches.TryGetValue(response.WatchId, out watch);
        watch?.Responses.TryWrite(response);
    }
}
