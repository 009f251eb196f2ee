using System.Data.Common;
using System.Runtime.CompilerServices;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// What one run of a hosted job does to its databases. It keeps a cancelled run from committing its tick, and reports
/// each write that another attempt would repeat.
/// </summary>
internal sealed class TickAttempt : IEffect
{
    /// <summary>A field of the tick would not do, because <c>with</c> copies it.</summary>
    private static readonly ConditionalWeakTable<Tick, TickAttempt> OfTicks = [];

    private readonly Lock _gate = new();
    private readonly Tick _tick;
    private readonly TickRun _run;
    private readonly FencingToken _token;
    private readonly UnprotectedWrites _unprotected;
    private readonly CancellationToken _lost;
    private readonly List<Commit> _outstanding = [];

    /// <summary>Who has written while it was unknown whether the run has a transaction for its tick.</summary>
    private readonly HashSet<string> _earlyWriters = [];

    private int _delegates;
    private bool _hasClaimed;
    private bool _hasCommitted;
    private Exception? _refusal;

    private TickAttempt(Tick tick, TickRun run, WorkScope scope, CancellationToken lost)
    {
        _tick = tick;
        _run = run;
        _token = scope.Leadership.Token;
        _unprotected = scope.Services.Unprotected;
        _lost = lost;
        (DateTimeOffset time, Exception refusal) = _unprotected.IncompleteTicks.GetValueOrDefault(tick.Job);
        if (time == tick.Time) (_refusal, run.StopsRetries) = (refusal, true);
    }

    /// <summary>The run whose work calls. A singleton's constructor is outside the leadership, and so in no run.</summary>
    public static TickAttempt? Current =>
        WorkScope.CurrentCall is TickAttempt attempt && attempt._token == Leadership.Current?.Token ? attempt : null;

    public Tick Tick => _tick;

    public TickRun Run => _run;

    public Features Features { get; } = new();

    public Func<string?>? FindUnsaved { get; set; }

    /// <summary>Counts the writes that a rollback of the tick's transaction does not undo.</summary>
    public int WritesBeside { get; private set; }

    /// <summary>The job's name without its tenant, so that all tenants share one warning.</summary>
    public string Declaration => _tick.ScheduleName is { } name && _tick.Job.EndsWith(name, StringComparison.Ordinal)
        ? _tick.Job[..^name.Length]
        : _tick.Job;

    /// <summary>Runs the work and its filters, within a <see cref="TickRun"/>.</summary>
    public static async Task RunAsync(
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work, WorkScope scope, Tick tick, CancellationToken lost)
    {
        TickAttempt attempt = new(tick, TickRun.OfCaller!, scope, lost);
        attempt.Run.Output?.ListenTo(scope.Services.Loggers);
        OfTicks.AddOrUpdate(tick, attempt);
        scope.BeginCall(attempt);
        if (scope.Services.Filters.Count == 0) await WorkAsync();
        else await new FilteredCall(scope, attempt, () => attempt.RunInFiltersAsync(WorkAsync), lost).RunAsync();
        attempt.OnReturned();
        attempt.WarnOfUnsavedChanges();

        async Task WorkAsync()
        {
            Task working = work(scope.ServiceProvider, tick, scope.Leadership, lost);
            await working.SuppressThrowing();
            // A refusal says more than the cancellation that follows it.
            if (!working.IsFaulted) attempt.ThrowIfRefused();
            await working;
        }
    }

    public static OperationCanceledException ReturnedLate(Tick tick) =>
        new($"The run of the tick {tick} has not succeeded, because it has returned after its cancellation or the end of its lease.");

    /// <summary>Finds the run on any thread. In the run's own flow, a copy of its tick is enough.</summary>
    public static TickAttempt? Of(Tick tick)
    {
        if (OfTicks.TryGetValue(tick, out TickAttempt? attempt)) return attempt;
        return Current?._tick.Id == tick.Id ? Current : null;
    }

    public void OnWriteBeside(string writer, bool isRepeatable)
    {
        if (UnprotectedWrites.AreIntended) return;
        lock (_gate)
        {
            WritesBeside++;
            // A strict election cannot wait to see whether a transaction of the tick follows.
            if (_hasClaimed || (_unprotected.IsStrict && !isRepeatable && _delegates == 0)) ReportBeside(writer);
            else _earlyWriters.Add(writer);
        }
    }

    /// <summary>A fenced transaction without a tick declares the job safe to repeat, so its handlers may write while it runs.</summary>
    public void CountDelegates(int change) => Interlocked.Add(ref _delegates, change);

    /// <summary>Call it for a write that has been reported for another reason, with the refusal if there is one.</summary>
    public void OnReportedWrite(Exception? refusal, bool followsFailure = false)
    {
        lock (_gate)
        {
            WritesBeside++;
            if (refusal is not null) Remember(refusal, followsFailure);
        }
    }

    /// <summary>Call it before a commit of the tick that would leave out changes of a context in its transaction.</summary>
    public void OnUnsavedChanges(string context)
    {
        string problem = $"commits its tick while {context} has unsaved changes, which no later attempt would save. Call its "
            + "SaveChangesAsync inside ExecuteOnceAsync, or between ClaimOnceAsync and the commit";
        lock (_gate) Report((Declaration, context), problem);
    }

    /// <summary>Call it before the tick is looked up in a database.</summary>
    public void OnClaim()
    {
        lock (_gate)
        {
            foreach (string writer in _earlyWriters) ReportBeside(writer);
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

    /// <summary>
    /// Throws if the run was cancelled, or has had a refusal. Work that returns after a cancellation or a caught refusal may have left
    /// out a part of its effect.
    /// </summary>
    public void ThrowIfCannotCommit()
    {
        ThrowIfRefused();
        if (_run.IsCancelled)
        {
            throw new OperationCanceledException(
                $"The run of the tick {_tick} was cancelled or has ended, so the tick is not committed.", _lost);
        }
    }

    public void ThrowIfRefused()
    {
        if (Volatile.Read(ref _refusal) is { } refusal) throw new InvalidOperationException(refusal.Message, refusal);
    }

    /// <summary>
    /// Runs the work, and checks its result before the filters see it. A filter must also see an exception if the work returns, but has
    /// not succeeded.
    /// </summary>
    private async Task RunInFiltersAsync(Func<Task> work)
    {
        bool commitsInFilter;
        lock (_gate) commitsInFilter = _outstanding.Count > 0;
        await work();
        if (_run.IsCancelled) throw ReturnedLate(_tick);
        if (!commitsInFilter) OnReturned();
    }

    /// <summary>Call it when the work has returned without an exception.</summary>
    private void OnReturned()
    {
        ThrowIfRefused();
        if (_run.IsCancelled) return;
        lock (_gate)
        {
            if (_outstanding is not [Commit missing, ..]) return;
            string problem = $"the run of the tick {_tick} has returned, but the tick's transaction has not committed. "
                + "Await ExecuteOnceAsync and let its exception end the run, or commit after ClaimOnceAsync";
            if (_unprotected.Report(Declaration, problem, missing.Failure) is { } failure) throw failure;
        }
    }

    /// <summary>
    /// Warns if a run that has committed its tick has left changes unsaved. It is too late for a refusal. Until the run's end, a context
    /// outside the tick's transaction may still be saved.
    /// </summary>
    private void WarnOfUnsavedChanges()
    {
        if (!Volatile.Read(ref _hasCommitted) || FindUnsaved?.Invoke() is not { } context) return;
        _unprotected.Warn(
            (Declaration, context),
            $"the job '{_tick.Job}' has committed its tick, and has left changes unsaved in an instance of {context}. "
            + "ExecuteOnceAsync saves only its own context, so register an interface in a way that returns that instance");
    }

    private void ReportBeside(string writer)
    {
        string fix = (_hasClaimed, _hasCommitted) switch
        {
            (false, _) => "Write inside ExecuteOnceAsync, or call ClaimOnceAsync first. If the job is safe to repeat, "
                + "write during ExecuteFencedAsync, or use AddTenure's AddJob, where it saves by itself and is fenced",
            (true, false) => "Write inside ExecuteOnceAsync with its context, or let this one join with SetDbConnection and "
                + "UseTransaction, as all scopes do in AddTenure's AddAtomicJob. If the write is meant to repeat, call "
                + "ExecuteFencedAsync inside ExecuteUnfencedAsync",
            (true, true) => "The tick is already committed. Move the write into ExecuteOnceAsync, or return if ClaimOnceAsync "
                + "returns false. For bookkeeping, such as marking a message as sent, call ExecuteFencedAsync inside ExecuteUnfencedAsync",
        };
        Report(
            (Declaration, writer),
            $"writes with {writer} outside its tick's transaction, so a retry can repeat or lose that write. {fix}");
    }

    private void Report(object subject, string problem)
    {
        if (_unprotected.Report(subject, $"the job '{_tick.Job}' {problem}") is not { } refusal) return;
        Remember(refusal);
        throw refusal;
    }

    /// <summary>Ends the run. Another attempt would repeat its mails and be refused again, unless a failure has led to the write.</summary>
    private void Remember(Exception refusal, bool followsFailure = false)
    {
        followsFailure |= _outstanding.Exists(commit => commit.Failure is not null);
        if (_refusal is null && !followsFailure) _run.StopsRetries = true;
        _refusal ??= refusal;
        if (_hasCommitted) _unprotected.IncompleteTicks[_tick.Job] = (_tick.Time, refusal);
        _run.Abort("a refusal of strict fencing");
    }

    /// <summary>The expected end of one transaction of the tick.</summary>
    internal sealed class Commit(TickAttempt attempt, DbConnection connection)
    {
        private readonly (DbConnection, string) _connection = (connection, connection.Database);
        private readonly string _settings = connection.ConnectionString;

        public Exception? Failure { get; set; }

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
