using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// The threads of a simulated process. There is only one thread, and all background work gets its turn in the order in
/// which it becomes ready. Production code runs here without changes, but always in a single order. Every turn takes
/// some time, so the process can be stopped or killed between any two turns.
/// </summary>
internal sealed class ProcessTasks(Scheduler scheduler, RandomStream random) : TaskScheduler
{
    private readonly Queue<Task> _ready = new();
    private bool _isRunning;
    private bool _isTurnDue;
    private bool _isStopped;
    private bool _isOver;

    /// <summary>Called after each turn.</summary>
    public Action? TurnEnded { get; set; }

    public override int MaximumConcurrencyLevel => 1;

    /// <summary>Starts work in this process from outside.</summary>
    public void Start(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, this);

    /// <inheritdoc cref="Start(Action)"/>
    public void Start(Func<Task> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, this);

    /// <summary>Stops the process. Nothing runs until <see cref="Continue"/>.</summary>
    public void Stop() => _isStopped = true;

    public void Continue()
    {
        _isStopped = false;
        Plan();
    }

    /// <summary>The process has ended. Its waiting work never runs.</summary>
    public void End()
    {
        _isOver = true;
        _ready.Clear();
    }

    protected override void QueueTask(Task task)
    {
        if (_isOver || !scheduler.CheckThread()) return;
        _ready.Enqueue(task);
        if (!_isRunning) Plan();
    }

    /// <summary>
    /// A queued task must wait for its turn. A task that was never queued may run at once if this process is running.
    /// </summary>
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        _isRunning && !taskWasPreviouslyQueued && Current == this && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => _ready;

    private void Plan()
    {
        if (_isTurnDue || _isStopped || _isOver || _ready.Count == 0) return;
        _isTurnDue = true;
        // Sometimes a thread must wait a while for its turn.
        TimeSpan wait = random.Chance(2) ? TimeSpan.FromMilliseconds(50) : TimeSpan.FromMicroseconds(40);
        scheduler.After(random.Between(TimeSpan.FromMicroseconds(1), wait), TakeTurn);
    }

    private void TakeTurn()
    {
        _isTurnDue = false;
        if (_isStopped || _isOver || !_ready.TryDequeue(out Task? task)) return;
        SynchronizationContext? around = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _isRunning = true;
        try
        {
            TryExecuteTask(task);
        }
        finally
        {
            _isRunning = false;
            SynchronizationContext.SetSynchronizationContext(around);
        }

        TurnEnded?.Invoke();
        Plan();
    }
}
