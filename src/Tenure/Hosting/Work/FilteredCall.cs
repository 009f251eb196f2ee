using System.Runtime.ExceptionServices;

namespace Tenure;

/// <summary>
/// One call of a work through its registration's filters. Whatever a filter does, the work starts at most once, the run does not
/// end before it, and its failure does not become a success.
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

    private Task RunFromAsync(int index) => index == scope.Services.Filters.Count ? work() : RunFilterAsync(index);

    private async Task RunFilterAsync(int index)
    {
        Rest rest = new(scope.Services.Election, () => RunFromAsync(index + 1));
        try
        {
            await scope.Services.Filters[index].InvokeAsync(this, rest.RunAsync);
        }
        catch (Exception thrown)
        {
            Task<Exception?> end = rest.Close();
            // The failure cancels the work, and the disposal of the scope then waits for it.
            if (!end.IsCompleted) scope.Own(rest);
            else if (await end is { } replaced && !Wraps(thrown, replaced)) OnReplaced(replaced, thrown);
            throw;
        }

        if (await rest.Close() is { } swallowed) ExceptionDispatchInfo.Throw(swallowed);
    }

    private void OnReplaced(Exception replaced, Exception thrown)
    {
        // The host must learn of a refusal, so that it resigns.
        if (WorkOutcome.Of(replaced) is WorkOutcome.Refused) ExceptionDispatchInfo.Throw(replaced);
        if (replaced is OperationCanceledException && lost.IsCancellationRequested) return;
        scope.Services.Candidate.Context.Failures.For(replaced)
            .ExceptionReplaced(scope.Leadership.Token.Scope, thrown.GetType().Name, replaced);
    }

    /// <summary>What follows one filter.</summary>
    private sealed class Rest(string election, Func<Task> run) : IAsyncDisposable
    {
        private readonly TaskCompletionSource<Exception?> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _isUsed;

        public async Task RunAsync()
        {
            if (Interlocked.Exchange(ref _isUsed, true))
            {
                throw new InvalidOperationException(
                    $"Election '{election}': a run filter may call next only once, and before it returns. A second call would "
                    + "get the services of the first, such as a DbContext with unsaved changes. To retry a job, set its Attempts.",
                    _end.Task.IsCompleted ? await _end.Task : null);
            }

            try
            {
                await run();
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

        public ValueTask DisposeAsync() => new(_end.Task);
    }
}
