namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>One call of the job by a host, and all that the judge needs to know about it.</summary>
internal sealed class Attempt(JobHost host, Tick tick, FencingToken token, CancellationToken lost)
{
    private int _faults;
    private bool _isRetriable;
    private Task? _takeover;

    public JobHost Host => host;

    public Tick Tick => tick;

    public FencingToken Token => token;

    public CancellationToken Lost => lost;

    /// <summary>Whether the job is in the call that has its transaction.</summary>
    public bool IsInCall { get; set; }

    /// <summary>The result of that call; null unless it has returned.</summary>
    public bool? HasWorked { get; set; }

    public bool HasSucceeded { get; set; }

    /// <summary>Whether Tenure has said that the tick gets no further attempt.</summary>
    public bool IsFinal { get; set; }

    public bool IsLastOfHost { get; private set; }

    public Exception? Error { get; private set; }

    public List<SideWrite> SideWrites { get; } = [];

    /// <summary>The database at each moment after which this attempt must not commit its transaction.</summary>
    public List<(string Check, Snapshot Snapshot)> Cutoffs { get; } = [];

    /// <summary>The database when the successor led. Until then, a deposed leader may finish its writes beside the tick.</summary>
    public Snapshot? AtLoss { get; private set; }

    public Snapshot? AtEnd { get; private set; }

    public bool IsDisturbed => _faults > 0;

    public bool HasOneRetriableFault => _faults == 1 && _isRetriable;

    /// <summary>Whether an atomic job has tried what cannot be a part of its transaction.</summary>
    public bool MustBeRefused { get; private set; }

    /// <summary>For an atomic job, continues its filter so that Tenure calls the given method.</summary>
    public Func<Func<Task>, Task>? RunAtomicAsync { get; init; }

    private JobTrial Trial => host.Trial;

    public async Task RunAsync(IServiceProvider services)
    {
        try
        {
            await new JobFrame(Trial.Job, Trial.Number, services, this).RunAsync();
        }
        catch (Exception exception)
        {
            Error = exception;
            Note("fails with", exception);
            throw;
        }
        finally
        {
            Trial.Lane.Relay?.CancelPlans();
            host.Hooks.CancelPlans();
            if (_takeover is not null) await _takeover;
            IsLastOfHost = host.IsRetired;
            AtEnd = await Trial.Tables.ReadAsync();
        }
    }

    /// <summary>Returns whether to run the statement.</summary>
    public bool Enter(Statement statement)
    {
        if (statement.Has(Traits.Fault) && (host.IsSuccessor || !Trial.UsedFaults.Add(statement))) return false;
        Note($"{statement}");
        return true;
    }

    /// <summary>Follows a fault in a commit. Nothing shows a retry of ExecuteFencedAsync whether that has landed.</summary>
    public void OnCommitInDoubt() => _isRetriable = false;

    public void Disturb(bool isTransient)
    {
        Interlocked.Increment(ref _faults);
        _isRetriable = isTransient && IsInCall;
    }

    public Task PauseAsync() => _takeover ??= Callback.RunAsync(async () =>
    {
        if (!Trial.IsInFirstTick) return;
        host.IsRetired = true;
        await Trial.StartSuccessorAsync();
        AtLoss ??= await Trial.Tables.ReadAsync();
    });

    public async Task CancelAsync(Cancellation cause)
    {
        if (!Trial.IsInFirstTick) cause = Cancellation.Timeout;
        host.IsRetired |= cause != Cancellation.Timeout;
        await host.CancelAsync(cause, this);
        Cutoffs.Add(("cancelled-commit", await Trial.Tables.ReadAsync()));
    }

    public async Task WriteAsideAsync(SideWrite write, SideWrite.Way way, Func<int, Task> send)
    {
        SideWrites.Add(write);
        if (write.Joins && way == SideWrite.Fenced)
        {
            MustBeRefused = true;
            Cutoffs.Add(("refusal", await Trial.Tables.ReadAsync()));
        }

        await send(write.Number);
        write.HasReturned = true;
    }

    public void Note(string text, Exception? exception = null) => Trial.Note(
        exception is null ? $"{this}: {text}" : $"{this}: {text} {exception.GetType().Name}: {exception.Message}");

    public override string ToString() =>
        $"{token.Holder}, {(tick.IsRerun ? "rerun" : "tick")} {tick.Time.Millisecond}, attempt {tick.Attempt}";
}
