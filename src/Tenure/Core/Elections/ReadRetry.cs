using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Retries the reads of an observer or a waiting candidate, and logs when they fail and when they work again.</summary>
internal sealed class ReadRetry(string election, ElectionRuntime runtime, ILogger logger)
{
    /// <summary>Returns the first result. Transient errors are retried after a pause, and others are thrown.</summary>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        FailureLog? failures = null;
        T result = await runtime.RetryAsync(read, new RetryPolicy { OnRetry = Log }, cancellationToken);
        if (failures is not null) (failures.HasReported ? logger : new DetailLog(logger)).ObservationGoesOn(election);
        return result;

        void Log(LeaderElectionException exception)
        {
            failures ??= new FailureLog(election, logger, runtime.Time);
            failures.ObservationFailed(election, exception.Message);
        }
    }
}
