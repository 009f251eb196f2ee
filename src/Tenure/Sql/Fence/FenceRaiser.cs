using System.Data.Common;
using System.Diagnostics;

namespace Tenure;

/// <summary>Raises the fence of one election, ends the sessions of former leaders, and remembers where it has done so.</summary>
/// <remarks>A group has one of these objects for each token, so it is small.</remarks>
/// <param name="scope">The election or the partition.</param>
/// <param name="options">The fence's options.</param>
/// <param name="group">The partition's group; null for an election.</param>
internal sealed class FenceRaiser(string scope, SqlFenceOptions options, string? group = null)
{
    /// <summary>One lock for all objects, because a group has one for each partition. It is held only for a few fields.</summary>
    private static readonly Lock Gate = new();

    /// <summary>Most fences use one database, which needs no dictionary.</summary>
    private Progress? _first;

    private Dictionary<(string Server, string Database), Progress>? _others;

    /// <summary>The highest token of a raise that succeeded, in any database.</summary>
    private FencingToken? _highest;

    public string Scope => scope;

    public ConditionTracker Conditions { get; } = new();

    public bool HasSeen(FencingToken token)
    {
        lock (Gate) return _highest >= token;
    }

    public bool HasRaised(FenceRow row, FencingToken token) => ProgressIn(row.Place).Raised == token;

    public bool HasEndedStragglers((string Server, string Database) place, FencingToken token) =>
        ProgressIn(place).Cleared == token;

    /// <summary>Call this when the row is behind. A database that was restored may have accepted former leaders again.</summary>
    public void Forget((string Server, string Database) place, FencingToken token)
    {
        Progress progress = ProgressIn(place);
        if (progress.Raised == token) Conditions.OnTokenLost();
        progress.Cleared = null;
        progress.Raised = null;
    }

    /// <summary>Call this when the row has the token durably, and the sessions of former leaders have ended.</summary>
    public void OnRaised((string Server, string Database) place, FencingToken token)
    {
        Progress progress = ProgressIn(place);
        progress.Cleared = token;
        progress.Raised = token;
        Conditions.OnTokenStored();
        lock (Gate)
        {
            if (!(_highest >= token)) _highest = token;
        }
    }

    /// <summary>Returns whether the row had an older token.</summary>
    public async Task<bool> RaiseAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        await ReopenCheck.HandOverAsync(row.Connection, token);
        await row.Table.Storage.RunIfDueAsync(row, token, cancellationToken);
        long began = Stopwatch.GetTimestamp();
        bool wasRaised = HasRaised(row, token);
        bool wasBehind = false;
        bool isStored = false;
        while (true)
        {
            try
            {
                if (await row.HasAsync(token, cancellationToken))
                {
                    // The row also shows a token whose commit has stopped waiting for a synchronous standby.
                    if (!HasRaised(row, token)) await row.ConfirmDurableAsync(cancellationToken);
                    break;
                }

                if (isStored) throw NotStored(row);
                wasBehind = true;
                if (wasRaised) Conditions.OnTokenLost();
                Forget(row.Place, token);
                if (group is not null) await row.RowsOf(group).EnsureRowAsync(token, cancellationToken);
                bool hasChanged = await row.RaiseAsync(token, cancellationToken);
                // A job has a raise for each tick, so it saves the second read. Its own commit was durable.
                if (hasChanged && row.Kind == FenceRowKind.Job) break;
                isStored = true;
            }
            catch (DbException exception) when (row.Classify(exception) is SqlErrorKind.Locked or SqlErrorKind.Conflict)
            {
                if (Stopwatch.GetElapsedTime(began) >= options.LockTimeout) throw Busy(row, exception);
                await row.EndAsync(await row.HoldersAsync(token, cancellationToken), token, cancellationToken);
            }
        }

        await EndStragglersAsync(row, token, cancellationToken);
        if (token.OtherKindBelow > 0 && !HasRaised(row, token)) await FenceOtherKindAsync(row, token, cancellationToken);
        OnRaised(row.Place, token);
        return wasBehind;
    }

    /// <summary>Ends the <see cref="Stragglers"/>, and waits until they have ended.</summary>
    public async Task EndStragglersAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        if (HasEndedStragglers(row.Place, token)) return;
        Stragglers stragglers = new(row, token, options);
        while (!await stragglers.TryEndAsync(cancellationToken))
            await Task.Delay(Stragglers.PollInterval, cancellationToken);
        ProgressIn(row.Place).Cleared = token;
    }

    public static FenceException Busy(FenceRow row, DbException? exception) => new(
        FenceProblem.Busy,
        $"Another transaction has locked the fence of {row.Subject} for too long, probably because its process was stopped. "
        + "Roll back that transaction, or resume or terminate its process. Nothing was written."
        + (row.Table.RightToEnd is { } right ? $" To terminate the sessions of other database users itself, this user needs {right}." : ""),
        exception);

    private async Task FenceOtherKindAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        OtherKindRows other = row.OtherKindOf(group ?? scope, options);
        if (group is null) await other.FenceOwnersAsync(token.OtherKindBelow, cancellationToken);
        else if (await other.FenceLeadersAsync([token], cancellationToken) is [var refusal]) throw refusal;
    }

    private Progress ProgressIn((string Server, string Database) place)
    {
        lock (Gate)
        {
            _first ??= new Progress(place);
            if (_first.Place == place) return _first;
            _others ??= [];
            if (!_others.ContainsKey(place)) _others.Add(place, new Progress(place));
            return _others[place];
        }
    }

    private static FenceException NotStored(FenceRow row) => new(
        FenceProblem.NotProvisioned,
        $"The database ignored the update of the fence of {row.Subject}. If the table {row.Table.Name} has row-level security "
        + "or a trigger, allow this user to update the row.");

    /// <summary>What has succeeded in one database.</summary>
    private sealed class Progress((string Server, string Database) place)
    {
        public (string Server, string Database) Place => place;

        /// <summary>
        /// The token for which the sessions of former leaders have been ended. The row cannot show this: it has the token before
        /// they have ended.
        /// </summary>
        public FencingToken? Cleared { get; set; }

        /// <summary>The token of the last raise that succeeded.</summary>
        public FencingToken? Raised { get; set; }
    }
}
