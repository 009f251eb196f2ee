using System.Diagnostics;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// The notifications of one record. The first wait subscribes, and the subscription ends when nobody has waited for a
/// while. A message is only a hint: one that is lost during a reconnect delays a candidate until its next poll.
/// </summary>
internal sealed class RedisSubscription(RedisConnection connection, RedisChannel channel)
{
    /// <summary>Callers wait again after each change, which should cost no further commands.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<ISubscriber>? _subscribing;
    private (string? Version, Task? Changed) _lastRead;
    private int _waits;

    /// <summary>Completes at the next message. Null until the server has confirmed the subscription.</summary>
    public Task? Next
    {
        get
        {
            lock (_gate) return _subscribing is { IsCompletedSuccessfully: true } ? _next.Task : null;
        }
    }

    /// <summary>Stores the result of a read, with the value that <see cref="Next"/> had before that read.</summary>
    public void Remember(string? version, Task? changed)
    {
        lock (_gate) _lastRead = (version, changed);
    }

    /// <summary>Completes when the record may have another version.</summary>
    /// <param name="version">The version that the caller has read.</param>
    /// <param name="read">Reads the record, in case it has changed before the subscription began.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task WaitAsync(
        string? version, Func<CancellationToken, Task<VersionedContent?>> read, CancellationToken cancellationToken)
    {
        Task? changed;
        Task<ISubscriber> subscribing;
        lock (_gate)
        {
            _waits++;
            // A subscription that was denied is not repeated, because each attempt fills the server's ACL log.
            if (_subscribing is null || (_subscribing.Exception is { } failed && !RedisErrors.IsPermanent(failed)))
                _subscribing = SubscribeAsync();
            subscribing = _subscribing;
            changed = _lastRead.Version == version ? _lastRead.Changed : null;
        }

        try
        {
            if (changed is null)
            {
                await subscribing.OrCancelAsync(cancellationToken).ConfigureAwait(false);
                changed = Next!;
                if ((await read(cancellationToken).ConfigureAwait(false))?.Version != version) return;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _ = EndWaitAsync(subscribing);
        }
    }

    private async Task<ISubscriber> SubscribeAsync()
    {
        IConnectionMultiplexer redis = await connection.OpenAsync(CancellationToken.None).ConfigureAwait(false);
        ISubscriber subscriber = redis.GetSubscriber();
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(RetryDelay).ConfigureAwait(false))
        {
            try
            {
                await subscriber.SubscribeAsync(channel, OnMessage).ConfigureAwait(false);
                return subscriber;
            }
            catch (Exception exception)
            {
                Unsubscribe(subscriber); // The client keeps the handler, and would repeat the command for ever.

                // Subscriptions have a second connection, and a multiplexer may count as connected before that one is open.
                bool isConnecting = exception is RedisConnectionException && !RedisErrors.IsPermanent(exception) && redis.IsConnected;
                if (!isConnecting || Stopwatch.GetElapsedTime(began).TotalMilliseconds >= redis.TimeoutMilliseconds) throw;
            }
        }
    }

    private async Task EndWaitAsync(Task subscribing)
    {
        await Task.WhenAll(subscribing, Task.Delay(IdleTimeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            if (--_waits > 0 || _subscribing is not { IsCompletedSuccessfully: true } subscribed) return;
            _subscribing = null;
            Unsubscribe(subscribed.Result);
            Notify(); // The last read can no longer rely on a message.
        }
    }

    /// <summary>Removes only this record's handler, because others may use the channel on one multiplexer.</summary>
    private void Unsubscribe(ISubscriber subscriber)
    {
        try
        {
            subscriber.Unsubscribe(channel, OnMessage, CommandFlags.FireAndForget);
        }
        catch (Exception exception) when (exception is RedisException or RedisCommandException
            or ObjectDisposedException or TimeoutException)
        {
            // Without a connection there is no subscription.
        }
    }

    private void OnMessage(RedisChannel from, RedisValue version) => Notify();

    private void Notify()
    {
        lock (_gate)
        {
            _next.SetResult();
            _next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
