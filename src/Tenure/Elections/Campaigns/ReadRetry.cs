namespace Tenure;

/// <summary>Retries the reads of an observer or a waiting candidate, and logs when they fail and when they work again.</summary>
internal sealed class ReadRetry(ElectionContext context)
{
    /// <summary>Returns the first result. Transient errors are retried after a pause, and others are thrown.</summary>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        FailureLog? failures = null;
        T result = await context.Runtime.RetryAsync(read, new RetryPolicy { OnRetry = Log }, cancellationToken);
        context.Family.Outage.OnResponse(context.Runtime.Time);
        if (failures is not null)
            (failures.HasReported ? context.Log : new DetailLog(context.Log)).ObservationGoesOn(context.Name);
        return result;

        void Log(LeaderElectionException exception)
        {
            context.Family.Outage.OnFailure();
            failures ??= new FailureLog(context.Name, context.Log, context.Runtime.Time);
            failures.For(exception).ObservationFailed(context.Name, exception.Message);
        }
    }
}
