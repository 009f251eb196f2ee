using System.Data.Common;
using System.Diagnostics;

namespace Tenure;

/// <summary>
/// Raises the fences of many partitions, with the guarantees of <see cref="FenceRaiser"/>. A few statements serve all
/// rows that are free. The locked ones share one grace period and one timeout, and no row waits for another.
/// </summary>
/// <param name="rows">The group's rows.</param>
/// <param name="raiserOf">Returns what the fence remembers about a token.</param>
/// <param name="options">The fence's options.</param>
internal sealed class BatchRaise(GroupRows rows, Func<FencingToken, FenceRaiser> raiserOf, SqlFenceOptions options)
{
    public const int MaxSize = 1000;

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(FenceTable.WaitTimeout);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly (string Server, string Database) _place = rows.Own.Place;
    private readonly List<FenceRefusedException> _refused = [];

    /// <summary>The tokens that their rows have, but that are not yet confirmed.</summary>
    private readonly List<FencingToken> _stored = [];

    /// <summary>For each confirmed token that still waits for sessions to end, those sessions.</summary>
    private readonly Queue<Stragglers> _ending = [];

    /// <summary>The tokens that are higher than their rows, with the state of those.</summary>
    private List<(FencingToken Token, FenceStatus Status)> _behind = [];

    private List<FencingToken> _missing = [];

    public RaiseProgress? Progress { get; init; }

    private TimeSpan Waited => Stopwatch.GetElapsedTime(_began);

    /// <summary>Returns the refusals.</summary>
    public async Task<List<FenceRefusedException>> RunAsync(List<FencingToken> tokens, CancellationToken cancellationToken)
    {
        FenceStatus own = await rows.Own.ReadGroupAsync(cancellationToken);
        await CompareAsync(tokens, own, cancellationToken);
        for (int attempt = 0; _behind.Count > 0; attempt++)
        {
            bool isLast = attempt > 0 && Waited >= options.LockTimeout;
            if (attempt > 0)
            {
                await FinishStoredAsync(cancellationToken);
                await WaitAsync(attempt, cancellationToken);
            }

            await TryStoreAsync(own, cancellationToken);
            if (isLast) break;
        }

        foreach ((FencingToken token, FenceStatus status) in _behind)
            Refuse(token, status, FenceRaiser.Busy(rows.RowOf(token.Scope), exception: null));
        await FinishStoredAsync(cancellationToken);
        while (_ending.Count > 0)
        {
            await Task.Delay(Stragglers.PollInterval, cancellationToken);
            await EndStragglersAsync(cancellationToken);
        }

        return _refused;
    }

    private async Task TryStoreAsync(FenceStatus own, CancellationToken cancellationToken)
    {
        List<FencingToken> tokens = [.. _behind.Select(row => row.Token)];
        try
        {
            bool adds = rows.Own.Table.AddsRows;
            if (!adds && _missing.Count > 0) await rows.CreateAsync(_missing, cancellationToken);
            List<FencingToken> first = [.. _behind.Where(row => adds && row.Status.Highest is null).Select(row => row.Token)];
            if (await rows.Own.TryAddAsync(first, cancellationToken) is [_, ..] refusals)
            {
                refusals.ForEach(Refuse);
                _behind.RemoveAll(row => refusals.Exists(refusal => refusal.Presented == row.Token));
                return;
            }

            await rows.RaiseAsync(tokens, cancellationToken);
        }
        catch (DbException exception) when (rows.Own.Classify(exception) is SqlErrorKind.Locked or SqlErrorKind.Conflict)
        {
            // The rows show what is left to do.
        }

        await CompareAsync(tokens, own, cancellationToken);
    }

    private async Task CompareAsync(List<FencingToken> tokens, FenceStatus own, CancellationToken cancellationToken)
    {
        Dictionary<string, StoredFence> found = await rows.ReadAsync(tokens, cancellationToken);
        _behind = [];
        _missing = [];
        foreach (FencingToken token in tokens)
        {
            FenceStatus status = new(token.Scope, Highest: null);
            try
            {
                if (found.TryGetValue(token.Scope, out StoredFence row)) status = rows.RowOf(token.Scope).Status(row, token);
                else _missing.Add(token);
            }
            catch (FenceException damaged)
            {
                Refuse(token, status, damaged);
                continue;
            }

            if (status.Refusal(token) is { } problem) Refuse(FenceRefusedException.By("sql", problem, token, status));
            else if (status.Highest == token) _stored.Add(token);
            else if (OtherKindRows.RefusalOf(token, own) is { } refusal) Refuse(refusal);
            else
            {
                raiserOf(token).Forget(_place, token);
                _behind.Add((token, status));
            }
        }
    }

    /// <summary>
    /// After the grace period, this ends the sessions that lock the rows. If that has not helped, it also joins the queue of
    /// one row, because a former owner whose transactions overlap would never leave that row free.
    /// </summary>
    private async Task WaitAsync(int attempt, CancellationToken cancellationToken)
    {
        if (Waited >= Grace)
        {
            foreach ((FencingToken token, _) in _behind)
            {
                FenceRow row = rows.RowOf(token.Scope);
                await row.EndAsync(await row.HoldersAsync(token, cancellationToken), token, cancellationToken);
            }
        }

        await Task.Delay(Pause, cancellationToken);
        if (Waited < 2 * Grace) return;
        try
        {
            FencingToken next = _behind[attempt % _behind.Count].Token;
            await rows.RowOf(next.Scope).RaiseAsync(next, cancellationToken);
        }
        catch (DbException exception) when (rows.Own.Classify(exception) is SqlErrorKind.Locked or SqlErrorKind.Conflict)
        {
            // The next attempt ends the sessions again.
        }
    }

    private async Task FenceLeadersAsync(CancellationToken cancellationToken)
    {
        OtherKindRows other = rows.Own.OtherKindOf(rows.Own.Scope, options);
        foreach (FenceRefusedException refusal in await other.FenceLeadersAsync(_stored, cancellationToken))
        {
            _stored.Remove(refusal.Presented);
            Refuse(refusal);
        }
    }

    /// <summary>Completes the raises that need no waiting.</summary>
    private async Task FinishStoredAsync(CancellationToken cancellationToken)
    {
        if (_stored.Exists(token => token.OtherKindBelow > 0)) await FenceLeadersAsync(cancellationToken);
        if (_stored.Count > 0) await ConfirmAsync(cancellationToken);
        await EndStragglersAsync(cancellationToken);
    }

    private async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await rows.Own.ConfirmDurableAsync(cancellationToken);
        HashSet<string> marked = await rows.MarkedAsync(_stored, cancellationToken);
        foreach (FencingToken token in _stored)
        {
            bool mayHaveStragglers = marked.Contains(token.Scope) && !raiserOf(token).HasEndedStragglers(_place, token);
            if (mayHaveStragglers) _ending.Enqueue(new Stragglers(rows.RowOf(token.Scope), token, options));
            else Accept(token);
        }

        _stored.Clear();
    }

    /// <summary>Gives each waiting token one turn.</summary>
    private async Task EndStragglersAsync(CancellationToken cancellationToken)
    {
        for (int turns = _ending.Count; turns > 0; turns--)
        {
            Stragglers stragglers = _ending.Dequeue();
            FencingToken token = stragglers.Token;
            try
            {
                if (await stragglers.TryEndAsync(cancellationToken)) Accept(token);
                else _ending.Enqueue(stragglers);
            }
            catch (FenceException busy)
            {
                Refuse(token, new FenceStatus(token.Scope, token), busy);
            }
        }
    }

    private void Accept(FencingToken token)
    {
        raiserOf(token).OnRaised(_place, token);
        Progress?.Invoke(token, failure: null);
    }

    private void Refuse(FenceRefusedException refusal)
    {
        _refused.Add(refusal);
        Progress?.Invoke(refusal.Presented, refusal);
    }

    private void Refuse(FencingToken token, FenceStatus status, FenceException cause) =>
        Refuse(new FenceRefusedException(cause.Problem, token, status, cause.Message));
}
