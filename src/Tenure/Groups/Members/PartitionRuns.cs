using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>The partitions whose work runs in one membership.</summary>
/// <param name="runner">The member.</param>
/// <param name="seat">The leadership of the member's seat.</param>
/// <param name="claim">The group's claim to its name.</param>
/// <param name="wake">Called when the member's loop has something to do.</param>
internal sealed class PartitionRuns(GroupRunner runner, Leadership seat, NameClaim claim, Action wake)
{
    private readonly RunStarter _starter = new(runner, seat, claim);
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

        _starter.RaiseAndStart(started);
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
}
