using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>From the call of lasting work until its return, on the machine's monotonic clock.</summary>
internal sealed record WorkSpan(string Scope, string Replica, long Begin, long End);

/// <summary>
/// The work of a replica: each transaction takes a number from one counter, and adds an <see cref="Entry"/> with it.
/// The drill brings it to a moment by requests on the standard input. Each response begins with its request.
/// </summary>
internal sealed class Clerk(DrillRow row)
{
    /// <summary>The next transaction stops when it has locked the counter. A step does so without a request.</summary>
    public const string Hold = "hold";

    /// <summary>Lets that transaction continue.</summary>
    public const string Release = "release";

    /// <summary>Responds when all slots are taken.</summary>
    public const string Fill = "fill";

    /// <summary>Responds when the replica is to fail, with the Unix time until which each lasting leadership is valid.</summary>
    public const string Cue = "cue";

    /// <summary>Lasting work throws now, and whenever it starts again.</summary>
    public const string Sicken = "sicken";

    /// <summary>Begins the line that says when lasting work has begun or ended. It is no request.</summary>
    public const string Span = "span";

    private readonly ConcurrentDictionary<Leadership, bool> _lasting = [];
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _sick = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _shouldHold = row.Work == Work.Steps;
    private volatile bool _holds;
    private int _running;
    private int _written;
    private long _writtenAt;

    public async Task ObeyAsync()
    {
        while (Console.ReadLine() is { } request)
        {
            switch (request)
            {
                case Hold:
                    _shouldHold = true;
                    break;
                case Sicken:
                    _sick.SetException(new IOException("This replica is sick."));
                    break;
                case Release:
                    _released.TrySetResult();
                    await Eventually.IsTrueAsync("the transaction has continued", () => !_holds);
                    Console.WriteLine(Release);
                    break;
                case Fill:
                    await Eventually.IsTrueAsync("the slots are full", () => Volatile.Read(ref _running) >= row.Slots);
                    Console.WriteLine(Fill);
                    break;
                default:
                    await UntilCueAsync();
                    Console.WriteLine(Cue + JsonSerializer.Serialize(_lasting.Keys.ToDictionary(each => each.Token.Scope, ValidUntil)));
                    break;
            }
        }
    }

    public async Task WriteEachPeriodAsync(IServiceProvider services, Leadership leadership, CancellationToken lost)
    {
        (SqlFence fence, DbDataSource database) = (services.GetRequiredService<SqlFence>(), services.GetRequiredService<DbDataSource>());
        using PeriodicTimer timer = new(row.Period);
        _lasting[leadership] = true;
        WorkSpan span = new(leadership.Token.Scope, leadership.Token.Holder!, Stopwatch.GetTimestamp(), long.MaxValue);
        Console.WriteLine(Span + JsonSerializer.Serialize(span));
        try
        {
            do
            {
                await CountAsync(() => fence.ExecuteAsync(
                    database, leadership.Token, (connection, transaction, token) => WriteAsync(connection, transaction, "", token), lost));
            }
            while (await await Task.WhenAny(_sick.Task, timer.WaitForNextTickAsync(lost).AsTask()));
        }
        finally
        {
            _lasting.TryRemove(leadership, out _);
            Console.WriteLine(Span + JsonSerializer.Serialize(span with { End = Stopwatch.GetTimestamp() }));
        }
    }

    public Task WriteOnceAsync(IServiceProvider services, string tenant, Tick tick, CancellationToken lost)
    {
        (SqlFence fence, FencingToken token) = (services.GetRequiredService<SqlFence>(), Leadership.Current!.Token);
        return CountAsync(() => fence.ExecuteAsync(services.GetRequiredService<DbDataSource>(), token, ClaimAndWriteAsync, lost));

        async Task ClaimAndWriteAsync(DbConnection connection, DbTransaction transaction, CancellationToken cancellationToken)
        {
            if (await fence.ClaimOnceAsync(transaction, token, tick, cancellationToken))
                await WriteAsync(connection, transaction, $"{tenant} {tick.Id}", cancellationToken);
        }
    }

    public Task WriteAtomicallyAsync(DbConnection connection, string tenant, Tick tick, CancellationToken lost) => CountAsync(async () =>
    {
        await connection.OpenAsync(lost);
        await WriteAsync(connection, transaction: null, $"{tenant} {tick.Id}", lost);
    });

    public async Task WriteStepAsync(DbConnection connection, CancellationToken lost)
    {
        await connection.OpenAsync(lost);
        await WriteAsync(connection, transaction: null, Leadership.Current!.Token.Scope, lost);
    }

    /// <summary>The clock is read first, so a delay can only make the result too early.</summary>
    private static double ValidUntil(Leadership leadership) =>
        (DateTime.UtcNow - DateTime.UnixEpoch + leadership.Remaining).TotalSeconds;

    private async Task WriteAsync(DbConnection connection, DbTransaction? transaction, string once, CancellationToken lost)
    {
        Leadership leadership = Leadership.Current!;
        FencingToken token = leadership.Token;
        await using DbCommand command = connection.CreateCommand();
        command.Transaction = transaction;
        command.CommandText = "UPDATE counter SET number = number + 1 WHERE id = 1";
        await command.ExecuteNonQueryAsync(lost);
        if (_shouldHold && !_released.Task.IsCompleted)
        {
            _lasting[leadership] = _holds = true;
            Console.WriteLine(Hold);
            await _released.Task;
        }

        try
        {
            // Without the token, because only the fence may stop a former leader here.
            command.CommandText = $"""
                INSERT INTO entry (number, scope, token, replica, once)
                SELECT number, '{token.Scope}', {token.Number}, '{token.Holder}', '{once}' FROM counter
                """;
            await command.ExecuteNonQueryAsync(CancellationToken.None);
            Interlocked.Increment(ref _written);
            Volatile.Write(ref _writtenAt, Stopwatch.GetTimestamp());
        }
        finally
        {
            _holds = false;
        }
    }

    private async Task CountAsync(Func<Task> transaction)
    {
        Interlocked.Increment(ref _running);
        try
        {
            await transaction();
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    /// <summary>The promise counts from the last renewal, so a replica that has a lease fails right after one.</summary>
    private async Task UntilCueAsync()
    {
        if (row.Moment != Moment.Burst && _lasting.Keys.FirstOrDefault(each => !each.Lost.IsCancellationRequested) is { } leadership)
        {
            double before = ValidUntil(leadership);
            await Eventually.IsTrueAsync("a renewal", () => ValidUntil(leadership) > before + 0.5);
        }
        else
        {
            // On a busy machine, the work may never rest.
            Stopwatch waited = Stopwatch.StartNew();
            await Eventually.IsTrueAsync("a rest", () => waited.Elapsed > row.Period
                || (Volatile.Read(ref _running) == 0 && Stopwatch.GetElapsedTime(_writtenAt) > row.Period / 10));
            int written = _written;
            if (row.Moment == Moment.Burst) await Eventually.IsTrueAsync("a burst", () => Volatile.Read(ref _written) > written + 1);
        }

        foreach (Leadership over in _lasting.Keys.Where(each => each.Lost.IsCancellationRequested)) _lasting.TryRemove(over, out _);
    }
}
