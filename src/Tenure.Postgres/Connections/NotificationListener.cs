using System.Data;
using System.Diagnostics;
using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// Receives the notifications of many elections on one connection. It only saves time: candidates also poll their rows.
/// So the connection may be late, fail or be missing, and it may use the thread pool.
/// </summary>
/// <param name="lifetime">How often the connection is replaced; null for never.</param>
internal sealed class NotificationListener(ConnectionFactory factory, TimeSpan? lifetime, ElectionRuntime runtime) : IDisposable
{
    /// <summary>So many new channels at once show that many elections are starting.</summary>
    private const int MinBurst = 4;

    /// <summary>During a burst, new channels are collected for this time, because each change visits all channels.</summary>
    private static readonly TimeSpan BurstInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Backoff _backoff = new(MaxRetryDelay, runtime);
    private readonly Dictionary<string, List<Subscription>> _subscriptions = [];

    /// <summary>The channels for which the server has confirmed LISTEN.</summary>
    private readonly HashSet<string> _active = [];

    /// <summary>Interrupts the wait for notifications, so that the connection can listen on another channel.</summary>
    private CancellationTokenSource? _interrupt;

    /// <summary>An open connection that waits to take the place of the present one.</summary>
    private NpgsqlConnection? _replacement;

    private bool _isStarted;
    private bool _isBehindPooler;

    /// <summary>The subscriber is woken whenever listening begins, because it has missed all before.</summary>
    public void Subscribe(Subscription subscription)
    {
        bool isBehindPooler;
        lock (_gate)
        {
            if (subscription.IsDisposed) return;
            if (!_subscriptions.TryGetValue(subscription.Channel, out List<Subscription>? subscribers))
                _subscriptions.Add(subscription.Channel, subscribers = []);
            subscribers.Add(subscription);
            if (_active.Contains(subscription.Channel)) subscription.Post(payload: null);
            else _ = _interrupt?.CancelAsync();
            if (!_isStarted) _ = runtime.Run(RunAsync);
            (_isStarted, isBehindPooler) = (true, _isBehindPooler);
        }

        if (isBehindPooler) subscription.OnListeningImpossible();
    }

    /// <summary>
    /// The connection leaves the channel with the next change, because the election's next campaign usually needs it
    /// again.
    /// </summary>
    public void Unsubscribe(Subscription subscription)
    {
        lock (_gate)
        {
            if (_subscriptions.TryGetValue(subscription.Channel, out List<Subscription>? subscribers)
                && subscribers.Remove(subscription) && subscribers.Count == 0)
                _subscriptions.Remove(subscription.Channel);
        }
    }

    /// <summary>Closes the connection in the background, because that takes a while if the server does not respond.</summary>
    public void Dispose() => _ = _closing.CancelAsync();

    private static async Task ExecuteAsync(NpgsqlConnection connection, IEnumerable<string> statements)
    {
        await using NpgsqlBatch batch = new(connection) { Timeout = (int)CommandTimeout.TotalSeconds };
        foreach (string statement in statements) batch.BatchCommands.Add(new NpgsqlBatchCommand(statement));
        if (batch.BatchCommands.Count > 0) await batch.ExecuteNonQueryAsync();
    }

    private async Task RunAsync()
    {
        ConnectionReplacement.Start(lifetime, Replace, _closing.Token);
        await ConnectAndListenAsync();
        await _closing.CancelAsync();
        if (TakeReplacement() is { } unused) await unused.DisposeAsync();
    }

    private void Replace()
    {
        NpgsqlConnection? surplus = factory.Open(isReplacement: true);
        lock (_gate)
        {
            if (!_closing.IsCancellationRequested) surplus = Interlocked.Exchange(ref _replacement, surplus);
            _ = _interrupt?.CancelAsync();
        }

        surplus?.Dispose();
    }

    private NpgsqlConnection? TakeReplacement()
    {
        lock (_gate) return Interlocked.Exchange(ref _replacement, null);
    }

    private async Task ConnectAndListenAsync()
    {
        using Activity untraced = Untraced.Start();
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await using NpgsqlConnection connection = TakeReplacement() ?? await OpenAsync(_closing.Token);
                if (!await KeepsSessionAsync(connection)) return;
                await ListenAsync(connection);
            }
            catch (Exception exception)
            {
                if (_closing.IsCancellationRequested) return;
                foreach (Subscription subscription in Subscribers())
                    subscription.Logger.ListeningFailed(subscription.Channel, exception.Message);
                await _backoff.PauseAsync(_closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async ValueTask<NpgsqlConnection> OpenAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await runtime.RunBlocking(() => factory.Open());
    }

    private async Task<bool> KeepsSessionAsync(NpgsqlConnection connection)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        timeout.CancelAfter(CommandTimeout);
        // Otherwise a LISTEN would remain active in sessions that others use.
        if (await PostgresPooler.KeepsSessionAsync(connection, OpenAsync, timeout.Token)) return true;
        lock (_gate) _isBehindPooler = true;
        foreach (Subscription subscription in Subscribers()) subscription.OnListeningImpossible();
        return false;
    }

    private async Task ListenAsync(NpgsqlConnection connection)
    {
        connection.Notification += (_, notification) => Deliver(notification.Channel, notification.Payload);
        try
        {
            while (!_closing.IsCancellationRequested && _replacement is null) await ListenUntilInterruptedAsync(connection);
        }
        finally
        {
            lock (_gate) _active.Clear();
            // The connection may go back to the application's pool.
            if (connection.State == ConnectionState.Open) await ExecuteAsync(connection, ["UNLISTEN *"]);
        }
    }

    private async Task ListenUntilInterruptedAsync(NpgsqlConnection connection)
    {
        using CancellationTokenSource interrupt = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        string[] added, removed;
        lock (_gate)
        {
            if (_replacement is not null) return;
            added = [.. _subscriptions.Keys.Where(channel => !_active.Contains(channel))];
            removed = [.. _active.Where(channel => !_subscriptions.ContainsKey(channel))];
            if (added.Length >= MinBurst) interrupt.CancelAfter(BurstInterval);
            else _interrupt = interrupt;
            _active.ExceptWith(removed);
        }

        try
        {
            await ExecuteAsync(
                connection,
                [.. removed.Select(channel => $"UNLISTEN {channel}"), .. added.Select(channel => $"LISTEN {channel}")]);
            _backoff.Reset();
            lock (_gate) _active.UnionWith(added);
            foreach (string channel in added) Deliver(channel, payload: null);
            while (true) await connection.WaitAsync(interrupt.Token);
        }
        catch (OperationCanceledException) when (interrupt.IsCancellationRequested)
        {
            // A new channel may be needed, the connection is replaced, or the last election has left.
        }
        finally
        {
            lock (_gate) _interrupt = null;
        }
    }

    private void Deliver(string channel, string? payload)
    {
        lock (_gate) _subscriptions.GetValueOrDefault(channel)?.ForEach(subscription => subscription.Post(payload));
    }

    private Subscription[] Subscribers()
    {
        lock (_gate) return [.. _subscriptions.Values.SelectMany(subscribers => subscribers)];
    }
}
