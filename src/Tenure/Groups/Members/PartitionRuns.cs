using Tenure.Protocols;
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
    private List<Action<MemberCore, MonotonicTime>> _reports = [];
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

    /// <summary>The runs without those that wait for a restart.</summary>
    public int Running
    {
        get
        {
            lock (_gate) return _runs.Values.Count(run => !run.IsPaused);
        }
    }

    public bool HasUncancelled
    {
        get
        {
            lock (_gate) return _runs.Values.Any(run => run.Leadership.LossReason is null);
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
                else if (effect is StopPartition stop) _runs.GetValueOrDefault(stop.Key)?.End(LossReasonOf(stop.Reason));
                else _runs.GetValueOrDefault(effect.Key)?.Resume();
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

    /// <summary>Passes what has happened to the runs to the core, in its order.</summary>
    public void ReportTo(MemberCore core, MonotonicTime now)
    {
        List<Action<MemberCore, MonotonicTime>> reports;
        lock (_gate)
        {
            reports = _reports;
            _reports = [];
        }

        foreach (Action<MemberCore, MonotonicTime> report in reports) report(core, now);
    }

    /// <summary>Only names are paced and shown, so the progress of numbered partitions need not wake the loop.</summary>
    public void Progressed(WorkKey key, WorkProgress progress, string? error = null)
    {
        if (key.Name is not null) Report((core, _) => core.Progressed(key, progress, error));
    }

    public void Paused(WorkKey key, WorkResult result, string? error) => Report((core, now) => core.Paused(key, result, now, error));

    /// <summary>The run has ended, or is past its deadline. Only the first call for a run counts.</summary>
    public void Remove(PartitionRun run, WorkResult result, string? error)
    {
        lock (_gate)
        {
            if (_runs.GetValueOrDefault(run.Key) != run) return;
            _runs.Remove(run.Key);
            _reports.Add((core, now) => core.Ended(run.Key, result, now, error));
        }

        wake();
    }

    private void Report(Action<MemberCore, MonotonicTime> report)
    {
        lock (_gate) _reports.Add(report);
        wake();
    }

    private static LossReason LossReasonOf(StopReason reason) => reason switch
    {
        StopReason.Moved => LossReason.HandedOver,
        StopReason.Taken => LossReason.Removed,
        _ => LossReason.Resigned,
    };
}
