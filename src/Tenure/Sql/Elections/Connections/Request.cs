using System.Data.Common;

namespace Tenure.Sql;

/// <summary>One election's call of a statement, which waits in the <see cref="ConnectionPool"/>.</summary>
internal abstract class Request(Statement statement)
{
    /// <summary>The result of a request whose row another transaction has locked.</summary>
    public static readonly object Skipped = new();

    public Statement Statement => statement;

    /// <summary>How long the caller waits for the response, counted from when the statement is sent.</summary>
    public required TimeSpan Timeout { get; set; }

    /// <summary>How long the caller waits for a connection.</summary>
    public TimeSpan QueueTimeout { get; set; } = TimeSpan.MaxValue;

    /// <summary>The candidate that sends it; null for a tool that only looks at records.</summary>
    public required ElectionContext? Sender { get; init; }

    /// <inheritdoc cref="Statement.AwaitsBurst"/>
    public bool AwaitsBurst => statement.AwaitsBurst && Sender is { IsShortLived: false };

    /// <inheritdoc cref="Statement.Linger"/>
    public TimeSpan Linger => Sender is { IsInBurst: true } && statement.IsBatched ? statement.Linger.AtMost(Timeout / 4) : TimeSpan.Zero;

    public required CancellationToken CancellationToken { get; init; }

    /// <summary>Cancelled when the candidate is disposed of.</summary>
    public CancellationToken Closing { get; init; }

    /// <summary>Called before the statement is sent. It must not block.</summary>
    public Action? OnSend { get; set; }

    /// <summary>Called if the statement returns a row after the caller has given up. It must not block.</summary>
    public Action? OnLateRow { get; set; }

    /// <summary>When the request entered the queue.</summary>
    public long QueuedAt { get; set; }

    /// <summary>How long the response took after the statement was sent.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>Whether the request must not share its statement with others.</summary>
    public bool IsIsolated { get; set; } = !statement.IsBatched && !statement.SharesResult;

    public TaskCompletionSource<object?> Response { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>False if the caller keeps the time itself, and wants to learn a late response or error.</summary>
    protected virtual bool ExpiresInFlight => true;

    public virtual bool CanShareWith(Request other) =>
        !IsIsolated && !other.IsIsolated && Timeout == other.Timeout && Statement == other.Statement;

    /// <summary>Runs a batch that begins with this request, with blocking I/O. Returns each result, after the commit.</summary>
    public abstract object?[] Execute(DbConnection connection, List<Request> batch);

    /// <summary>Completes a queued request if its caller no longer waits. Returns whether the request is complete.</summary>
    public bool ExpireInQueue(TimeSpan waited)
    {
        if (CancellationToken.IsCancellationRequested) Response.TrySetCanceled(CancellationToken);
        else if (Closing.IsCancellationRequested) Response.TrySetException(new ObjectDisposedException(nameof(LeaderElection)));
        else if (waited >= QueueTimeout)
            Response.TrySetException(new TimeoutException($"no connection within {QueueTimeout.TotalMilliseconds:0} ms"));
        return Response.Task.IsCompleted;
    }

    /// <summary>Completes a request that was sent if its caller no longer waits. The statement continues.</summary>
    public void ExpireInFlight(TimeSpan waited)
    {
        if (Response.Task.IsCompleted) return;
        if (CancellationToken.IsCancellationRequested && statement.Kind != StatementKind.Single) Response.TrySetCanceled(CancellationToken);
        else if (ExpiresInFlight && waited >= Timeout)
            Response.TrySetException(new TimeoutException($"no response within {Timeout.TotalMilliseconds:0} ms"));
    }
}
