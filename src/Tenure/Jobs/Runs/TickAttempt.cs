using System.Data.Common;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// What one run of a hosted job does to its databases. It keeps a cancelled run from committing its tick, and warns of
/// each write that another attempt would repeat.
/// </summary>
internal sealed class TickAttempt : IEffect
{
    private readonly Lock _gate = new();
    private readonly Tick _tick;
    private readonly TickRun _run;
    private readonly UnprotectedWrites _unprotected;
    private readonly CancellationToken _lost;
    private readonly List<Commit> _outstanding = [];

    /// <summary>Who has written while it was unknown whether the run has a transaction for its tick.</summary>
    private readonly HashSet<string> _earlyWriters = [];

    private bool _hasClaimed;
    private bool _hasCommitted;

    private TickAttempt(Tick tick, TickRun run, WorkScope scope, CancellationToken lost)
    {
        _tick = tick;
        _run = run;
        _unprotected = scope.Services.Unprotected;
        _lost = lost;
    }

    public Tick Tick => _tick;

    public TickRun Run => _run;

    public Features Features { get; } = new();

    public Func<string?>? FindUnsaved { get; set; }

    /// <summary>The job's name without its tenant, so that all tenants share one warning.</summary>
    public string Declaration => _tick.ScheduleName is { } name && _tick.Job.EndsWith(name, StringComparison.Ordinal)
        ? _tick.Job[..^name.Length]
        : _tick.Job;

    /// <summary>Runs the work and its filters, within a <see cref="TickRun"/>.</summary>
    public static async Task RunAsync(JobWork work, TickRun run, WorkScope scope, Tick tick, CancellationToken lost)
    {
        TickAttempt attempt = new(tick, run, scope, lost);
        attempt.Run.Output?.ListenTo(scope.Services.Loggers);
        tick.Running = attempt;
        scope.Context.Begin(attempt);
        if (scope.Services.Filters.Count == 0) await WorkAsync();
        else await new FilteredCall(scope, subject: null, WorkInFiltersAsync, lost).RunAsync();
        attempt.WarnOfMissingCommit();
        attempt.WarnOfUnsavedChanges();

        Task WorkAsync() => work(scope.Context, tick, lost);

        // A filter must also see an exception if the work returns, but has not succeeded.
        async Task WorkInFiltersAsync()
        {
            await WorkAsync();
            if (attempt.Run.IsCancelled) throw ReturnedLate(tick);
        }
    }

    public static OperationCanceledException ReturnedLate(Tick tick) =>
        new($"The run of the tick {tick} has not succeeded, because it has returned after its cancellation or the end of its lease.");

    /// <summary>Finds the run on any thread. In the run's own flow, a copy of its tick is enough.</summary>
    public static TickAttempt? Of(Tick tick) =>
        tick.Running ?? (RunContext.Current?.Effect is TickAttempt current && current._tick.Id == tick.Id ? current : null);

    public void OnWriteBeside(string writer)
    {
        if (RunFlow.IsExempt) return;
        lock (_gate)
        {
            if (_hasClaimed) WarnOfWriteBeside(writer);
            else _earlyWriters.Add(writer);
        }
    }

    /// <summary>Call it before a commit of the tick that would leave out changes of a context in its transaction.</summary>
    public void OnUnsavedChanges(string context) => Warn(
        context,
        $"commits its tick while {context} has unsaved changes, which no later attempt would save. Call its SaveChangesAsync "
        + "between ClaimOnceAsync and the commit");

    /// <summary>Call it before the tick is looked up in a database.</summary>
    public void OnClaim()
    {
        lock (_gate)
        {
            foreach (string writer in _earlyWriters) WarnOfWriteBeside(writer);
            _hasClaimed = true;
        }
    }

    /// <summary>Call it with the position that a claim has found, and again after its commit.</summary>
    public void OnPosition(FoundPosition found) => _run.OnPosition(found);

    /// <summary>Notes that the run has not succeeded until this transaction, or a retry of it, has committed.</summary>
    public Commit Expect(DbConnection connection)
    {
        Commit commit = new(this, connection);
        lock (_gate)
        {
            int earlier = _outstanding.FindLastIndex(commit.MayRepeat);
            if (earlier >= 0) _outstanding.RemoveAt(earlier);
            _outstanding.Add(commit);
        }

        return commit;
    }

    /// <summary>Throws if the run was cancelled. Work that returns after a cancellation may have left out a part of its effect.</summary>
    public void ThrowIfCannotCommit()
    {
        if (_run.IsCancelled)
        {
            throw new OperationCanceledException(
                $"The run of the tick {_tick} was cancelled or has ended, so the tick is not committed.", _lost);
        }
    }

    private void WarnOfMissingCommit()
    {
        lock (_gate)
        {
            if (_run.IsCancelled || _outstanding.Count == 0) return;
        }

        _unprotected.Warn(
            Declaration,
            $"the run of the tick {_tick} has returned, but the tick's transaction has not committed. "
            + "Let its exception end the run, and commit after ClaimOnceAsync");
    }

    /// <summary>Until the run's end, a context outside the tick's transaction may still be saved.</summary>
    private void WarnOfUnsavedChanges()
    {
        if (!Volatile.Read(ref _hasCommitted) || FindUnsaved?.Invoke() is not { } context) return;
        Warn(
            context,
            $"has committed its tick, and has left changes unsaved in an instance of {context}. Save each context in the tick's "
            + "transaction, or register an interface in a way that returns the instance that the job saves");
    }

    private void WarnOfWriteBeside(string writer)
    {
        string fix = (_hasClaimed, _hasCommitted) switch
        {
            (false, _) => "Call ClaimOnceAsync first, or use AddAtomicJob, whose transaction begins before the job",
            (true, false) => "Write with the context that has called ClaimOnceAsync, or let this one join with SetDbConnection and "
                + "UseTransaction, as all scopes do in AddAtomicJob. If the write is meant to repeat, call "
                + "ExecuteFencedAsync inside ExecuteUnfencedAsync",
            (true, true) => "The tick is already committed. Write before the commit, and return if ClaimOnceAsync "
                + "returns false. For bookkeeping, such as marking a message as sent, call ExecuteFencedAsync inside ExecuteUnfencedAsync",
        };
        Warn(writer, $"writes with {writer} outside its tick's transaction, so a retry can repeat or lose that write. {fix}");
    }

    private void Warn(string writer, string problem) => _unprotected.Warn((Declaration, writer), $"the job '{_tick.Job}' {problem}");

    /// <summary>The expected end of one transaction of the tick.</summary>
    internal sealed class Commit(TickAttempt attempt, DbConnection connection)
    {
        private readonly (DbConnection, string) _connection = (connection, connection.Database);
        private readonly string _settings = connection.ConnectionString;

        /// <summary>When a driver opens a connection, it removes the password, and may rename and reorder the keys.</summary>
        private HashSet<string> Values => field ??=
            new(ContextDataSource.WithoutCredentials(_settings).Values.Cast<string>(), StringComparer.OrdinalIgnoreCase);

        /// <summary>The transaction has committed, or has found the tick done.</summary>
        public void Confirm()
        {
            lock (attempt._gate) attempt._hasCommitted = true;
            Dismiss();
        }

        /// <summary>Nothing will report the transaction's end.</summary>
        public void Dismiss()
        {
            lock (attempt._gate) attempt._outstanding.Remove(this);
        }

        public bool MayRepeat(Commit earlier) =>
            earlier._connection == _connection || earlier._settings == _settings || earlier.Values.SetEquals(Values);
    }
}
