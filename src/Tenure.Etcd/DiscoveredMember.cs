using Google.Protobuf;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>
/// A member that the cluster announced and the user did not name. An address like http://localhost:2379 may lead to a
/// different server from here, and yesterday's member may belong to another cluster today. So the server must prove its
/// membership for every connection before we use it. The client replaces a broken connection silently. So we trust a
/// connection only while a watch or a call would report that it broke, and for a moment after that.
/// </summary>
/// <param name="endpoint">The address that the cluster announced.</param>
/// <param name="reach">Creates a channel that has no connection yet and will make only one.</param>
/// <param name="time">The clock for that moment.</param>
/// <param name="prove">Throws if the server does not know what only a member of the cluster can know.</param>
internal sealed class DiscoveredMember(Uri endpoint, Func<Uri, IEtcdChannel> reach, TimeProvider time, Func<IEtcdChannel, Task> prove)
    : IEtcdChannel
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task<IEtcdChannel>? _proven;
    private long _used;
    private int _uses;
    private volatile bool _isOver;

    public Uri Endpoint => endpoint;

    public string Name => $"etcd at {endpoint.Authority}";

    public async Task<TResponse> CallAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, TimeSpan timeout, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        Task<IEtcdChannel> proven = Use();
        try
        {
            IEtcdChannel channel = await proven.WaitAsync(cancellationToken);
            return await channel.CallAsync(method, request, parser, timeout, cancellationToken);
        }
        catch (EtcdException exception) when (exception.IsTransient)
        {
            Forget(proven);
            throw;
        }
        finally
        {
            Leave();
        }
    }

    public IEtcdWatch Watch(WatchCreateRequest request) => new ProvenWatch(this, request);

    public void Reset()
    {
        if (Volatile.Read(ref _proven) is { } proven) Forget(proven);
    }

    public void Dispose()
    {
        _isOver = true;
        Reset();
    }

    private Task<IEtcdChannel> Use()
    {
        if (Interlocked.Increment(ref _uses) == 1 && time.GetElapsedTime(Volatile.Read(ref _used)) > Moment) Reset();
        lock (_gate) return _proven ??= ConnectAsync();
    }

    private void Leave()
    {
        Volatile.Write(ref _used, time.GetTimestamp());
        // A caller that chose this member just before its end has connected again.
        if (Interlocked.Decrement(ref _uses) == 0 && _isOver) Reset();
    }

    private async Task<IEtcdChannel> ConnectAsync()
    {
        IEtcdChannel channel = reach(endpoint);
        try
        {
            await prove(channel);
            return channel;
        }
        catch
        {
            channel.Dispose();
            throw;
        }
    }

    /// <summary>Forgets the connection. The next caller makes a new one and requests a new proof.</summary>
    private void Forget(Task<IEtcdChannel> proven)
    {
        lock (_gate)
        {
            if (_proven != proven) return;
            _proven = null;
        }

        proven.ContinueWith(
            connected => connected.Result.Dispose(),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    private sealed class ProvenWatch(DiscoveredMember member, WatchCreateRequest request) : IEtcdWatch
    {
        private Task<IEtcdChannel>? _proven;
        private IEtcdWatch? _watch;

        public async Task<WatchResponse?> ReadAsync(CancellationToken cancellationToken)
        {
            _proven ??= member.Use();
            try
            {
                _watch ??= (await _proven.WaitAsync(cancellationToken)).Watch(request);
                return await _watch.ReadAsync(cancellationToken);
            }
            catch (EtcdException)
            {
                member.Forget(_proven);
                throw;
            }
        }

        public ValueTask DisposeAsync()
        {
            if (_proven is not null) member.Leave();
            return _watch?.DisposeAsync() ?? ValueTask.CompletedTask;
        }
    }
}
