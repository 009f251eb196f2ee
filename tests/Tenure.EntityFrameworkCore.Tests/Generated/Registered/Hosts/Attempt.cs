namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>One call of the program by a host, and all that the judge needs to know about it.</summary>
internal sealed class Attempt
{
    private readonly PlanTrial _trial;
    private readonly PlanHost _host;
    private readonly int _number;
    private readonly CancellationToken _lost;
    private readonly Lazy<Task> _takeover;

    public Attempt(PlanTrial trial, PlanHost host, int number, CancellationToken lost)
    {
        (_trial, _host, _number, _lost) = (trial, host, number, lost);
        Execution = new(trial.Plan, trial.Lane, this, lost);
        _takeover = new(() => Callback.RunAsync(async () =>
        {
            host.IsRetired = true;
            await trial.TakeOverAsync();
            AtTakeover = await trial.ReadAsync();
        }));
    }

    public Plan Plan => _trial.Plan;

    public Execution Execution { get; }

    public bool IsDisturbed { get; set; }

    public bool IsCancelled { get; private set; }

    /// <summary>Whether the lease has ended, and the host knows that.</summary>
    public bool IsDeposed { get; private set; }

    public Exception? Error { get; private set; }

    /// <summary>The database after the successor's raise.</summary>
    public Snapshot? AtTakeover { get; private set; }

    /// <summary>The database when the run's token was cancelled.</summary>
    public Snapshot? AtCancellation { get; private set; }

    public Snapshot? AtEnd { get; private set; }

    /// <param name="run">All that Tenure does for the attempt, including its commit.</param>
    public async Task RunAsync(Func<Task> run)
    {
        try
        {
            if (Plan.EarlyFault is { } fault) await new Client(Execution, null!, book: 0).RunAsync([fault]);
            await run();
        }
        catch (Exception error)
        {
            Error = error is StartupStepException { InnerException: { } cause } ? cause : error;
            Note("fails with", error);
            throw;
        }
        finally
        {
            if (!_host.IsSuccessor) _trial.Lane.Relay?.CancelPlans();
            if (_takeover.IsValueCreated) await _takeover.Value;

            // In the run's flow, the judge's own query would be stopped after the lease.
            await Callback.RunAsync(async () => AtEnd = await _trial.ReadAsync());
            _trial.Attempts.Enqueue(this);
        }
    }

    /// <summary>Returns whether to run the statement.</summary>
    public bool Enter(Step step)
    {
        if (step.IsFault && (_host.IsSuccessor || _host.IsRetired || !_trial.UsedFaults.TryAdd(step.Id, true))) return false;
        Note(step.Text);
        return true;
    }

    /// <summary>A cancelled tick gets no further attempt, and a deposed host gets its successor afterwards.</summary>
    public Task PauseAsync() => _lost.IsCancellationRequested ? Task.CompletedTask : _takeover.Value;

    public Task CancelAsync(bool isDeposed) => Callback.RunAsync(async () =>
    {
        if (_lost.IsCancellationRequested) return;
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using CancellationTokenRegistration registration = _lost.Register(cancelled.SetResult);
        (IsCancelled, _host.IsRetired) = (!isDeposed, isDeposed || _host.IsRetired);
        await _host.CancelAsync(isDeposed);
        await cancelled.Task;
        IsDeposed = isDeposed;
        AtCancellation = await _trial.ReadAsync();
    });

    public void Report(string check, string detail) => _trial.Report(check, $"{this} {detail}");

    public void Note(string text, Exception? error = null) =>
        _trial.Note(error is null ? $"{this}: {text}" : $"{this}: {text} {error.GetType().Name}: {error.Message}");

    public override string ToString() => $"{(_host.IsSuccessor ? "successor" : "first")}, attempt {_number}";
}
