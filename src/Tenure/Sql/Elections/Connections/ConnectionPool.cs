using System.Data;
using System.Data.Common;
using System.Diagnostics;

namespace Tenure.Sql;

/// <summary>
/// Executes the statements of many elections on few connections. Waiting requests for the same statement are sent as
/// one batch, so one connection is usually enough. Another is opened only while all are blocked.
/// </summary>
/// <remarks>
/// A driver's own pool needs the thread pool and its timers to wait for a connection, and it cannot put renewals first.
/// Here all I/O is blocking and runs on the library's threads.
/// </remarks>
internal sealed class ConnectionPool : IDisposable
{
    /// <summary>The limit for connections that respond.</summary>
    private const int MaxConnections = 3;

    /// <summary>Further requests fail with a transient error, except renewals and releases.</summary>
    private const int MaxQueueLength = 50_000;

    /// <summary>
    /// The first connection of a process is often slow, and no lease depends on it. So it takes this many attempts to skip a
    /// host: the next one may be a former primary that still accepts writes.
    /// </summary>
    private const int FirstAttemptsPerHost = 3;

    /// <summary>How often timeouts, cancellations and the end of a burst are checked while requests are pending.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>After this time, a statement counts as blocked, and waiting requests get another connection.</summary>
    private static readonly TimeSpan BlockedAfter = TimeSpan.FromMilliseconds(100);

    /// <summary>After this time, another attempt to connect starts beside the first, which continues.</summary>
    private static readonly TimeSpan SlowConnect = TimeSpan.FromSeconds(1);

    /// <summary>The pause after a failed attempt to connect, for all elections together.</summary>
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(250);

    private readonly IConnector _connector;
    private readonly CancellationTokenSource _closing = new();
    private readonly ElectionRuntime _runtime;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly RequestQueue _queue;
    private readonly List<Slot> _slots = [];
    private TimeSpan _timerDelay = Timeout.InfiniteTimeSpan;
    private long? _connectFailedAt;
    private bool _wasLeaseLast;
    private bool _hasConnected;
    private bool _isDisposed;

    public ConnectionPool(IConnector connector, ElectionRuntime runtime)
    {
        _connector = connector;
        _runtime = runtime;
        _queue = new RequestQueue(runtime.Time);
        _timer = runtime.Time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private long Now => _runtime.Time.GetTimestamp();

    /// <summary>Returns the request's result. It fails with the driver's exception, or a <see cref="TimeoutException"/>.</summary>
    public Task<object?> ExecuteAsync(Request request)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_queue.Count >= MaxQueueLength && request.Statement.Kind != StatementKind.Lease)
                throw new TimeoutException($"{MaxQueueLength} requests already wait for a connection");
            _queue.Add(request);
            Dispatch();
        }

        return request.Response.Task;
    }

    /// <summary>
    /// Repeats a request while its result is <see cref="Request.Skipped"/>, and returns that after the timeout. A statement that also
    /// serves other elections skips a locked row, so the wait for the lock happens here.
    /// </summary>
    public async Task<object?> RepeatWhileSkippedAsync(Func<Task<object?>> execute, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long? firstSkip = null;
        for (Backoff backoff = new(_runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            object? result = await execute();
            // The first attempt may have spent the whole timeout in the queue.
            if (result != Request.Skipped || Since(firstSkip ??= Now) >= timeout) return result;
        }
    }

    /// <summary>Closes the idle connections now, and the others after their statements.</summary>
    public void Dispose()
    {
        _closing.Cancel();
        List<Slot> idle;
        lock (_gate)
        {
            _isDisposed = true;
            idle = _slots.FindAll(slot => slot.IsIdle);
            _slots.RemoveAll(idle.Contains);
            Dispatch();
        }

        foreach (Slot slot in idle) slot.Connection!.Dispose();
    }

    private TimeSpan Since(long timestamp) => _runtime.Time.GetElapsedTime(timestamp);

    private bool Hangs(Slot slot) => !slot.IsIdle && Since(slot.ChangedAt) >= (slot.Batch?[0].Timeout ?? SlowConnect);

    private bool IsBlocked(Slot slot) => Hangs(slot) || (slot.Batch is not null && Since(slot.ChangedAt) >= BlockedAfter);

    private void Tick()
    {
        lock (_gate)
        {
            _timerDelay = Timeout.InfiniteTimeSpan;
            _queue.RemoveExpired();
            foreach (Slot slot in _slots)
            {
                TimeSpan waited = Since(slot.ChangedAt);
                slot.Batch?.ForEach(request => request.ExpireInFlight(waited));
            }

            Dispatch();
        }
    }

    /// <summary>Does all that the present state calls for. It runs after each change, under the lock.</summary>
    private void Dispatch()
    {
        if (_isDisposed) _queue.FailAll(new ObjectDisposedException(nameof(ConnectionPool)));
        while (_slots.Find(slot => slot.IsIdle && slot.IsReplaced) is { } replaced) Close(replaced);

        // It is read first, so that a linger cannot end unnoticed during this call.
        TimeSpan? linger = _queue.NextLinger;

        // A spare connection is used only while those before it are blocked. Otherwise steady traffic would keep it open.
        while (_slots.Find(slot => slot.Connection is not null && !IsBlocked(slot)) is { IsIdle: true } idle && Next() is { } first)
            Send(idle, first);
        if (MayConnect() && Next() is not null) Connect();
        while (_slots.FindLast(slot => slot.IsIdle) is { } spare && IsSurplus(spare)) Close(spare);

        // A periodic timer would pile up ticks while the process is too busy to run them.
        TimeSpan delay = linger?.RoundUpToMilliseconds().AtMost(TickInterval) ?? TimerDelay();
        if (delay == _timerDelay) return;
        _timerDelay = delay;
        _timer.Change(delay, Timeout.InfiniteTimeSpan);
    }

    private TimeSpan TimerDelay()
    {
        bool hasRequests = _queue.Count > 0 || _slots.Exists(slot => slot.Batch is not null);
        if (hasRequests) return TickInterval;
        return _slots.Count > 1 ? _connector.IdleTimeout : Timeout.InfiniteTimeSpan;
    }

    /// <summary>
    /// Chooses the next request. Leases go first, but not twice in a row if others wait, unless a connection for those is being
    /// opened: a slow server has no time for both on one. Statements that may wait for a lock leave one connection to the rest.
    /// </summary>
    private Request? Next()
    {
        bool isSingleAllowed = _slots.Count(
            slot => slot.Batch?[0].Statement.Kind == StatementKind.Single && !Hangs(slot)) < MaxConnections - 1;
        Request? lease = _queue.Peek(kind => kind == StatementKind.Lease);
        Request? other = _queue.Peek(kind => kind == StatementKind.Read || (kind == StatementKind.Single && isSingleAllowed));
        bool isTurnOfOthers = _wasLeaseLast && _slots.TrueForAll(slot => slot.Connection is not null);
        return isTurnOfOthers ? other ?? lease : lease ?? other;
    }

    private bool MayConnect() =>
        _slots.Count < _connector.MaxSlots
        && _slots.Count(slot => !Hangs(slot)) < MaxConnections
        && _slots.TrueForAll(IsBlocked)
        && (_connectFailedAt is not { } failed || Since(failed) >= ReconnectDelay);

    /// <summary>
    /// Whether an idle connection should be closed. The last connection that works is kept, also beside one that is blocked or still
    /// being opened.
    /// </summary>
    private bool IsSurplus(Slot idle)
    {
        if (_isDisposed || _slots.Count(slot => !Hangs(slot) && !slot.IsReplaced) > MaxConnections) return true;
        return Since(idle.ChangedAt) >= _connector.IdleTimeout
            && _slots.Exists(other => other != idle && other is { Connection: not null, IsReplaced: false } && !IsBlocked(other));
    }

    private void Send(Slot slot, Request first)
    {
        List<Request> batch = _queue.TakeBatch(first);
        if (batch.Count == 0) return;

        _wasLeaseLast = first.Statement.Kind == StatementKind.Lease;
        slot.Batch = batch;
        slot.ChangedAt = Now;
        foreach (Request request in batch) request.OnSend?.Invoke();
        _ = _runtime.RunBlocking(() => Execute(slot, batch));
    }

    private void Execute(Slot slot, List<Request> batch)
    {
        try
        {
            using Activity untraced = Untraced.Start();
            object?[] results = batch[0].Execute(slot.Connection!, batch);
            lock (_gate)
            {
                foreach ((Request request, object? result) in batch.Zip(results))
                {
                    request.Waited = Since(slot.ChangedAt);
                    if (!request.Response.TrySetResult(result) && result is not null) request.OnLateRow?.Invoke();
                }

                Free(slot);
            }
        }
        catch (Exception failure)
        {
            lock (_gate) Fail(slot, batch, failure);
        }
    }

    private void Fail(Slot slot, List<Request> batch, Exception failure)
    {
        bool isBroken = slot.Connection!.State != ConnectionState.Open;
        Remedy remedy = _connector.RemedyFor(failure, batch[0].Statement);
        bool mustSplit = batch.Count > 1 && remedy == Remedy.Split;
        foreach (Request request in batch) request.IsIsolated |= mustSplit;

        // The server may have closed the connection while it was idle.
        bool mayRetry = (isBroken && slot.MayHaveIdled && batch[0].Statement.CanRepeat) || remedy == Remedy.Repeat;
        if (mustSplit || mayRetry) _queue.Return(batch);
        else batch.ForEach(request => request.Response.TrySetException(failure));

        // The host name may already lead to the new primary, but an open connection stays with the standby.
        bool isReadOnly = remedy == Remedy.Reconnect;
        if (isReadOnly) _connectFailedAt = Now;
        if (isBroken || isReadOnly) Close(slot);
        Free(slot);
    }

    private void Free(Slot slot)
    {
        slot.Batch = null;
        slot.ChangedAt = Now;
        slot.MayHaveIdled = true;
        Dispatch();
    }

    private void Connect()
    {
        int pending = _slots.Count(slot => slot.Connection is null);
        int firstHost = _hasConnected ? pending : pending / FirstAttemptsPerHost;
        Slot slot = new() { ChangedAt = Now };
        _slots.Add(slot);
        _ = _runtime.RunBlocking(() => Connect(slot, firstHost));
    }

    private void Connect(Slot slot, int firstHost)
    {
        try
        {
            DbConnection connection = _connector.Open(firstHost);
            lock (_gate)
            {
                if (!_hasConnected) ConnectionReplacement.Start(_connector.LifetimeOf(connection), Replace, _closing.Token);
                _hasConnected = true;
                slot.Connection = connection;
                slot.ChangedAt = Now;
                Dispatch();
            }
        }
        catch (Exception failure)
        {
            lock (_gate)
            {
                _slots.Remove(slot);
                _connectFailedAt = Now;
                // An open connection keeps working if the server is full, or the password has changed.
                if (_slots.TrueForAll(other => other.Connection is null || Hangs(other))) _queue.FailAll(failure);
                Dispatch();
            }
        }
    }

    /// <summary>One new connection replaces all others, so that statements do not alternate between two servers.</summary>
    private void Replace()
    {
        DbConnection connection = _connector.OpenReplacement();
        lock (_gate)
        {
            foreach (Slot slot in _slots) slot.IsReplaced = true;
            _slots.Add(new Slot { Connection = connection, ChangedAt = Now, MayHaveIdled = true });
            Dispatch();
        }
    }

    private void Close(Slot slot)
    {
        _slots.Remove(slot);
        _ = _runtime.RunBlocking(slot.Connection!.Dispose);
    }

    /// <summary>A connection that is being opened, is idle, or executes a batch.</summary>
    private sealed class Slot
    {
        public DbConnection? Connection { get; set; }

        public List<Request>? Batch { get; set; }

        /// <summary>When the present state began.</summary>
        public long ChangedAt { get; set; }

        public bool MayHaveIdled { get; set; }

        /// <summary>Whether it is closed as soon as it is idle.</summary>
        public bool IsReplaced { get; set; }

        public bool IsIdle => Connection is not null && Batch is null;
    }
}
