using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>
/// One call of a work through its registration's filters. Whatever a filter does, the work starts at most once, the run does not
/// end before it, and its exception is neither swallowed nor replaced.
/// </summary>
internal sealed class FilteredCall(WorkScope scope, object? subject, Func<Task> work, CancellationToken lost)
{
    public WorkScope Scope => scope;

    /// <summary>What the kind of work knows about this call.</summary>
    public object? Subject => subject;

    public CancellationToken Lost => lost;

    public Task RunAsync() => RunFromAsync(0);

    private static bool Wraps(Exception? outer, Exception inner) =>
        outer is not null && (outer == inner || Wraps(outer.InnerException, inner));

    private Task RunFromAsync(int index) => index == scope.Services.Filters.Count ? StartAsync() : RunFilterAsync(index);

    private async Task StartAsync()
    {
        scope.Run?.HasStartedInTime = !lost.IsCancellationRequested;
        try
        {
            await work();
        }
        catch (InvalidCastException cast) when (WrapperCasts.Explain(cast, scope.Services) is { } refusal)
        {
            throw refusal;
        }
    }

    private async Task RunFilterAsync(int index)
    {
        Rest rest = new(this, index + 1);
        try
        {
            await scope.Services.Filters[index].InvokeAsync(this, rest.RunAsync);
        }
        catch (Exception thrown)
        {
            Task<Exception?> end = rest.Close();
            // The failure cancels the work, and the disposal of the scope then waits for it.
            if (!end.IsCompleted) scope.Own(rest);
            else if (await end is { } cause && !Wraps(thrown, cause)) Rethrow(cause, thrown);
            throw;
        }

        if (await rest.Close() is { } swallowed) ExceptionDispatchInfo.Throw(swallowed);
    }

    /// <summary>
    /// Logs a filter's exception, and throws the work's. An alert that fails must not hide why the work has failed, nor keep the host
    /// from resigning after a refusal.
    /// </summary>
    private void Rethrow(Exception first, Exception second)
    {
        LogSecond(second);
        ExceptionDispatchInfo.Throw(first);
    }

    private void LogSecond(Exception? second)
    {
        if (second is null || (second is OperationCanceledException && lost.IsCancellationRequested)) return;
        scope.Services.Candidate.Context.Failures.For(second).SecondException(scope.Leadership.Token.Scope, second);
    }

    /// <summary>What follows one filter.</summary>
    private sealed class Rest(FilteredCall call, int index) : IAsyncDisposable
    {
        private readonly TaskCompletionSource<Exception?> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _isUsed;

        public async Task RunAsync()
        {
            if (Interlocked.Exchange(ref _isUsed, true))
            {
                throw new InvalidOperationException(
                    $"Election '{call.Scope.Services.Election}': a run filter may call next only once, and before it returns. A second "
                    + "call would get the first one's services, such as a DbContext with unsaved changes. To retry a job, set Attempts.",
                    _end.Task.IsCompleted ? await _end.Task : null);
            }

            try
            {
                await call.RunFromAsync(index);
                _end.SetResult(null);
            }
            catch (Exception exception)
            {
                _end.SetResult(exception);
                throw;
            }
        }

        /// <summary>Refuses a later start. The result is the exception with which the rest has ended, if any.</summary>
        public Task<Exception?> Close()
        {
            if (!Interlocked.Exchange(ref _isUsed, true)) _end.SetResult(null);
            return _end.Task;
        }

        public async ValueTask DisposeAsync() => call.LogSecond(await _end.Task);
    }
}
