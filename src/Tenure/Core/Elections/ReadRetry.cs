using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Retries the reads of an observer or a waiting candidate until one succeeds. An outage can last for hours, so each
/// reason is logged when it first occurs, and then once in <see cref="LogInterval"/>.
/// </summary>
internal sealed class ReadRetry(string election, ElectionRuntime runtime, ILogger logger)
{
    /// <summary>The most lines in one interval. Several servers can fail in turn, each for its own reason.</summary>
    private const int MaxReasons = 8;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(5);

    /// <summary>Returns the first result. Transient errors are retried after a pause, and others are thrown.</summary>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        Backoff backoff = new(runtime);
        HashSet<string> logged = [];
        long intervalStart = 0;
        while (true)
        {
            try
            {
                T result = await read(cancellationToken);
                if (logged.Count > 0) logger.ObservationGoesOn(election);
                return result;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                if (logged.Count == 0 || runtime.Time.GetElapsedTime(intervalStart) >= LogInterval)
                {
                    logged.Clear();
                    intervalStart = runtime.Time.GetTimestamp();
                }

                if (logged.Count < MaxReasons && logged.Add(ReasonOf(exception)))
                    logger.ObservationFailed(election, exception.Message);
                await backoff.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>A message that differs only in a duration or a port gives no new reason.</summary>
    private static string ReasonOf(Exception exception) => string.Concat(exception.Message.Where(char.IsLetter));
}
