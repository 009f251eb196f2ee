using Tenure.Etcd;
using Tenure.Node.Watches;
using Tenure.Server.Watches;
using Tenure.Wire.Protos;

namespace Tenure.Embedded;

/// <summary>
/// One watch on the node of this process. It creates each response when the caller reads it. The watch stays open if the
/// node loses the other members, because there is no other node to try, and no lease is renewed through this node in
/// that time.
/// </summary>
internal sealed class LocalWatch(LocalChannel channel, WatchCreateRequest request) : IEtcdWatch
{
    private readonly ChangeSignal _news = new();
    private RunningNode? _running;
    private WatchStream? _stream;
    private IEnumerator<WatchResult>? _responses;

    /// <summary>Completes when there is a change after the present responses.</summary>
    private Task _next = Task.CompletedTask;

    public async Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
    {
        _responses ??= await BeginAsync(cancellationToken);
        while (true)
        {
            while (_responses.MoveNext())
            {
                if (_responses.Current is not LongReadAhead) return _running!.Api.ToMessage(_responses.Current);
                // Renewals run on the same threads.
                await Task.Yield();
            }

            await NewsAsync(cancellationToken);
            _next = _news.Next;
            _responses = _stream!.ProcessWoken().GetEnumerator();
        }
    }

    public ValueTask DisposeAsync()
    {
        _stream?.Dispose();
        if (_running is not null) _running.Node.StatusChanged -= _news.Raise;
        return ValueTask.CompletedTask;
    }

    private async Task<IEnumerator<WatchResult>> BeginAsync(CancellationToken cancellationToken)
    {
        _running = await channel.RunningAsync(cancellationToken);
        _running.Node.StatusChanged += _news.Raise;
        _stream = _running.Api.Watch(_news.Raise);
        _next = _news.Next;
        return _stream.Create(WatchMessages.ToRequest(request)).GetEnumerator();
    }

    private async Task NewsAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, channel.Disposed);
        channel.ThrowIfOutage(_running!);
        Task news = Task.WhenAny(_next, _running!.Node.Completion);
        await news.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (channel.Disposed.IsCancellationRequested || _running.Node.Completion.IsCompleted) throw channel.Closed();
    }
}
