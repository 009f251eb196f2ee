namespace Tenure.Groups;

/// <summary>The runs that wait for one fence of a group. They are raised in batches, but each passes or fails alone.</summary>
/// <remarks>The queue needs no limit of its own: a member has at most one live run for each partition or name.</remarks>
/// <param name="fence">The fence.</param>
/// <param name="runner">The member.</param>
/// <param name="seat">The leadership of the member's seat.</param>
/// <param name="next">Receives the runs for which this fence is raised.</param>
internal sealed class RaiseQueue(
    IGroupFence fence, GroupRunner runner, Leadership seat, Action<IReadOnlyList<PartitionRun>> next)
{
    private const int MaxBatch = 1000;

    /// <summary>Each batch takes a connection from the pool that the works use too.</summary>
    private const int MaxWorkers = 2;

    /// <summary>If this many tokens fail alone and none passes, the whole fence is taken to be unavailable.</summary>
    private const int MaxProbes = 16;

    /// <summary>More batches at once would not help a slow database, and would fill the pool.</summary>
    private static readonly TimeSpan SlowFenceTime = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Queue<PartitionRun> _waiting = [];
    private int _workers;

    private ElectionRuntime Runtime => runner.Election.Runtime;

    public void Add(IReadOnlyList<PartitionRun> runs)
    {
        lock (_gate)
        {
            foreach (PartitionRun run in runs) _waiting.Enqueue(run);
            if (_waiting.Count == 0 || _workers == MaxWorkers) return;
            _workers++;
        }

        Runtime.StartWork(WorkAsync);
    }

    /// <summary>A batch that takes longer probably waits for one partition, so the next one begins beside it.</summary>
    private static TimeSpan UsualTime(int tokens) => TimeSpan.FromMilliseconds(100 + tokens);

    private async Task WorkAsync()
    {
        while (TakeBatchOrRetire() is { } batch)
        {
            Task raise = RaiseAsync(batch);
            await raise.WaitAsync(UsualTime(batch.Size), Runtime.Time).SuppressThrowing();
            bool isWholeFenceSlow = batch.Size > 1 && !batch.HasResults;
            if (isWholeFenceSlow) await raise.WaitAsync(SlowFenceTime, Runtime.Time).SuppressThrowing();
        }
    }

    private Batch? TakeBatchOrRetire()
    {
        Dictionary<string, PartitionRun> runs = [];
        lock (_gate)
        {
            while (runs.Count < MaxBatch && _waiting.TryDequeue(out PartitionRun? run))
            {
                if (run.Leadership.LossReason is null) runs[run.Leadership.Token.Scope] = run;
            }

            if (runs.Count > 0) return new Batch(runs, next);
            _workers--;
            return null;
        }
    }

    private async Task RaiseAsync(Batch batch)
    {
        try
        {
            foreach (FenceRefusedException refusal in await CallFenceAsync(batch.LiveTokens(), batch))
                batch.Settle(refusal.Presented, refusal);
            next(batch.TakeRest());
        }
        catch (Exception exception)
        {
            bool isCulpritUnknown = fence is not IReportingGroupFence && batch.Size > 1;
            if (isCulpritUnknown) await RaiseSeparatelyAsync(batch);
            PartitionRun[] rest = batch.TakeRest();
            if (rest.Length == batch.Size) RunStarter.FailTogether(rest, exception, runner.Journal);
            else Array.ForEach(rest, run => Fail(run, exception));
        }
    }

    /// <summary>Logs the failure with the run's name. The raise of a run that has ended may have been cancelled.</summary>
    private static void Fail(PartitionRun run, Exception exception)
    {
        if (exception is FenceRefusedException || run.Leadership.LossReason is null)
            run.Fail(WorkOutcome.Of(exception));
    }

    /// <summary>
    /// Raises each token of a failed batch by itself. The user's fence fails a batch as a whole, although the cause may be one partition.
    /// </summary>
    private Task RaiseSeparatelyAsync(Batch batch)
    {
        int failures = 0;
        bool isAvailable = false;
        FencingToken[] tokens = batch.LiveTokens();

        // In a fixed order, the same failing partitions could use up the probes each time.
        Runtime.Random.Shuffle(tokens);
        return TimedRaise.ForEachAsync(tokens, RaiseAloneAsync, Runtime);

        async Task RaiseAloneAsync(FencingToken token)
        {
            bool isOutage = !Volatile.Read(ref isAvailable) && Volatile.Read(ref failures) >= MaxProbes;
            if (isOutage || seat.Lost.IsCancellationRequested) return;
            try
            {
                IReadOnlyList<FenceRefusedException> refusals = await CallFenceAsync([token], batch);
                Volatile.Write(ref isAvailable, true);
                batch.Settle(token, refusals.Count > 0 ? refusals[0] : null);
            }
            catch (Exception exception)
            {
                Interlocked.Increment(ref failures);
                if (Volatile.Read(ref isAvailable)) batch.Settle(token, exception);
            }
        }
    }

    private async Task<IReadOnlyList<FenceRefusedException>> CallFenceAsync(FencingToken[] tokens, Batch batch) =>
        tokens.Length == 0 ? [] : await TimedRaise.RaiseAsync(fence, tokens, batch.Settle, Runtime, seat.Lost);

    /// <summary>The runs of one batch that have no result yet. A fence may still report after its timeout.</summary>
    private sealed class Batch(Dictionary<string, PartitionRun> pending, Action<IReadOnlyList<PartitionRun>> next)
    {
        private readonly Lock _gate = new();

        public int Size { get; } = pending.Count;

        public bool HasResults
        {
            get
            {
                lock (_gate) return pending.Count < Size;
            }
        }

        public FencingToken[] LiveTokens()
        {
            lock (_gate)
            {
                IEnumerable<Leadership> leaderships = pending.Values.Select(run => run.Leadership);
                return [.. leaderships.Where(each => each.LossReason is null).Select(each => each.Token)];
            }
        }

        public void Settle(FencingToken token, Exception? failure)
        {
            PartitionRun? run;
            lock (_gate)
            {
                if (!pending.Remove(token.Scope, out run)) return;
            }

            if (failure is null) next([run]);
            else Fail(run, failure);
        }

        public PartitionRun[] TakeRest()
        {
            lock (_gate)
            {
                PartitionRun[] rest = [.. pending.Values];
                pending.Clear();
                return rest;
            }
        }
    }
}
