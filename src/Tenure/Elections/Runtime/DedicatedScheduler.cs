namespace Tenure;

/// <summary>
/// Runs tasks on background threads of the library, so that a starved thread pool does not delay them. Threads start
/// on demand and end when they have been idle for a while. A task that blocks delays the others only briefly, because
/// another thread starts whenever the queue does not move.
/// </summary>
/// <remarks>The queue has no limit of its own: each election has only a few tasks at a time.</remarks>
internal sealed class DedicatedScheduler : TaskScheduler
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMilliseconds(20);

    [ThreadStatic]
    private static DedicatedScheduler? _owner;

    private readonly string _name;
    private readonly int _eagerThreads;
    private readonly int _maxThreads;
    private readonly DedicatedTimer _stallTimer;
    private readonly Lock _gate = new();
    private readonly Queue<Task> _queue = [];

    /// <summary>The thread that finished last gets the next task, so that surplus threads stay idle and end.</summary>
    private readonly LinkedList<Worker> _idle = [];

    private int _threads;
    private long _lastProgress;
    private bool _isStallTimerSet;

    /// <param name="name">The threads' name in a debugger.</param>
    /// <param name="eagerThreads">Up to this number, a task that finds no idle thread gets a new one at once.</param>
    /// <param name="maxThreads">With this many threads, tasks wait even if all threads are blocked.</param>
    private DedicatedScheduler(string name, int eagerThreads, int maxThreads = int.MaxValue)
    {
        (_name, _eagerThreads, _maxThreads) = (name, eagerThreads, maxThreads);
        _stallTimer = new DedicatedTimer(AddThreadIfStalled);
    }

    /// <summary>For the library's own code, which does not block.</summary>
    public static DedicatedScheduler Elections { get; } = new("Tenure election", Math.Clamp(Environment.ProcessorCount, 2, 4));

    /// <summary>For blocking I/O and for users' callbacks. Each task has a thread to itself.</summary>
    public static DedicatedScheduler Blocking { get; } = new("Tenure blocking", int.MaxValue);

    /// <summary>For loggers. A console that nobody reads must not cost a thread for each of thousands of elections.</summary>
    public static DedicatedScheduler Logs { get; } = new("Tenure log", eagerThreads: 2, maxThreads: 32);

    protected override void QueueTask(Task task)
    {
        lock (_gate)
        {
            if (_idle.Last is { } idle)
            {
                _idle.RemoveLast();
                idle.Value.Give(task);
                return;
            }

            if (_threads >= _eagerThreads)
            {
                if (_queue.Count == 0) _lastProgress = Environment.TickCount64;
                _queue.Enqueue(task);
                SetStallTimer();
                return;
            }

            _threads++;
        }

        StartThread(task);
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        _owner == this && !taskWasPreviouslyQueued && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks()
    {
        lock (_gate) return [.. _queue];
    }

    private void SetStallTimer()
    {
        if (!_isStallTimerSet) _isStallTimerSet = _stallTimer.Change(StallTimeout, Timeout.InfiniteTimeSpan);
    }

    private void AddThreadIfStalled()
    {
        Task task;
        lock (_gate)
        {
            _isStallTimerSet = false;
            if (_queue.Count == 0) return;
            SetStallTimer();
            if (_threads >= _maxThreads || Environment.TickCount64 - _lastProgress < StallTimeout.TotalMilliseconds) return;
            task = _queue.Dequeue();
            _threads++;
        }

        StartThread(task);
    }

    private void StartThread(Task first)
    {
        LinkedListNode<Worker> worker = new(new Worker());
        worker.Value.Give(first);
        try
        {
            new Thread(() => Work(worker)) { IsBackground = true, Name = _name }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The system allows no more threads. The task waits for a running one, or for the next attempt.
            lock (_gate)
            {
                _threads--;
                _queue.Enqueue(first);
                SetStallTimer();
            }
        }
    }

    private void Work(LinkedListNode<Worker> worker)
    {
        _owner = this;
        while (RunNext(worker))
        {
        }
    }

    /// <summary>Runs one task, or waits for one. Returns false if the thread shall end.</summary>
    private bool RunNext(LinkedListNode<Worker> worker)
    {
        if (worker.Value.Take(IdleTimeout) is not { } task) return !TryRetire(worker);
        TryExecuteTask(task);
        lock (_gate)
        {
            _lastProgress = Environment.TickCount64;
            if (_queue.TryDequeue(out Task? next)) worker.Value.Give(next);
            else _idle.AddLast(worker);
        }

        return true;
    }

    private bool TryRetire(LinkedListNode<Worker> worker)
    {
        lock (_gate)
        {
            if (worker.List is null) return false; // It has just been given a task.
            _idle.Remove(worker);
            _threads--;
            return true;
        }
    }

    /// <summary>The next task of one thread.</summary>
    private sealed class Worker
    {
        private readonly object _signal = new();
        private Task? _task;

        public void Give(Task task)
        {
            lock (_signal)
            {
                _task = task;
                Monitor.Pulse(_signal);
            }
        }

        public Task? Take(TimeSpan timeout)
        {
            lock (_signal)
            {
                if (_task is null) Monitor.Wait(_signal, timeout);
                (Task? task, _task) = (_task, null);
                return task;
            }
        }
    }
}
