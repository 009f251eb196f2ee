using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>The partitions whose work runs in one membership. It raises their fences in batches.</summary>
/// <param name="runner">The member.</param>
/// <param name="seat">The leadership of the member's seat.</param>
/// <param name="claim">The group's claim to its name.</param>
/// <param name="wake">Called when the member's loop has something to do.</param>
internal sealed class PartitionRuns(GroupRunner runner, Leadership seat, NameClaim claim, Action wake)
{
    private const int MaxBatch = 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<WorkKey, PartitionRun> _runs = [];
    private List<(WorkKey Key, WorkResult Result)> _ended = [];
    private bool _isOver;

    public GroupRunner Runner => runner;

    public Leadership Seat => seat;

    public FollowerRequests Followers { get; } = new(wake);

    /// <summary>Guards the state of all runs. One lock for each would double their size.</summary>
    public Lock Gate => _gate;

    public int Count
    {
        get
        {
            lock (_gate) return _runs.Count;
        }
    }

    /// <summary>Returns the run whose work has started and was not cancelled.</summary>
    public PartitionRun? Find(WorkKey key)
    {
        PartitionRun? run;
        lock (_gate) run = _runs.GetValueOrDefault(key);
        return run is { HasStarted: true, Leadership.LossReason: null } && run.Leadership.Remaining > TimeSpan.Zero ? run : null;
    }

    public void CarryOut(List<WorkEffect> effects)
    {
        List<PartitionRun> started = [];
        lock (_gate)
        {
            if (_isOver) return;
            foreach (WorkEffect effect in effects)
            {
                if (effect is StartPartition start) started.Add(_runs[start.Key] = new PartitionRun(this, start.Key, start.Token));
                else if (_runs.TryGetValue(effect.Key, out PartitionRun? run)) run.End(LossReasonOf(((StopPartition)effect).Reason));
            }
        }

        if (started.Count > 0) runner.Election.Runtime.StartWork(StartAsync);

        // One batch after the other, because each takes a connection.
        async Task StartAsync()
        {
            foreach (PartitionRun[] batch in started.Chunk(MaxBatch)) await RaiseAndStartAsync(batch);
        }
    }

    /// <summary>Cancels all work. Nothing starts afterwards.</summary>
    public void EndAll(LossReason reason)
    {
        lock (_gate)
        {
            _isOver = true;
            foreach (PartitionRun run in _runs.Values.ToArray()) run.End(reason);
        }

        wake();
    }

    public List<(WorkKey Key, WorkResult Result)> TakeEnded()
    {
        lock (_gate)
        {
            List<(WorkKey, WorkResult)> ended = _ended;
            _ended = [];
            return ended;
        }
    }

    /// <summary>The run has ended, or is past its deadline. Only the first call for a run counts.</summary>
    public void Remove(PartitionRun run, WorkResult result)
    {
        lock (_gate)
        {
            if (_runs.GetValueOrDefault(run.Key) != run) return;
            _runs.Remove(run.Key);
            _ended.Add((run.Key, result));
        }

        wake();
    }

    private static LossReason LossReasonOf(StopReason reason) => reason switch
    {
        StopReason.Moved => LossReason.HandedOver,
        StopReason.Taken => LossReason.Removed,
        _ => LossReason.Resigned,
    };

    private async Task RaiseAndStartAsync(PartitionRun[] batch)
    {
        try
        {
            long leadersBelow = await claim.ConfirmAsync(seat.Lost);
            foreach (PartitionRun run in batch) run.Leadership.Token.OtherKindBelow = leadersBelow;
            foreach (IGroupFence fence in runner.Work.Fences)
            {
                IReadOnlyList<FenceRefusedException> refusals = await RaiseAsync(fence, batch);
                ILookup<string, PartitionRun> runs = batch.ToLookup(run => run.Leadership.Token.Scope);
                foreach (FenceRefusedException refusal in refusals)
                {
                    foreach (PartitionRun run in runs[refusal.Presented.Scope]) run.Fail(WorkOutcome.Of(refusal));
                }
            }

            foreach (PartitionRun run in batch) run.Start();
        }
        catch (Exception exception)
        {
            if (batch.Any(run => run.Leadership.LossReason is null)) runner.Journal.RaiseFailed(batch.Length, exception);
            foreach (PartitionRun run in batch) run.Fail(failure: null);
        }
    }

    private async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(IGroupFence fence, PartitionRun[] batch)
    {
        FencingToken[] tokens = [.. batch.Where(run => run.Leadership.LossReason is null).Select(run => run.Leadership.Token)];
        return tokens.Length == 0 ? [] : await FenceRaise.RaiseAsync(fence, tokens, runner.Election.Runtime, seat.Lost);
    }
}
