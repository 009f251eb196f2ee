namespace Tenure;

/// <summary>
/// Ends a lease that nobody relies on, as soon as the service responds. Otherwise all candidates would wait for it to
/// expire, also the one that held it.
/// </summary>
internal static class RepeatedRelease
{
    /// <summary>How long a failed release is repeated. A service that has lost its data may never confirm it.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromMinutes(10);

    /// <summary>Tries in the background until the release succeeds, an error is not retried, or the time is over.</summary>
    public static void Start(
        Func<Task> release, TimeSpan limit, Predicate<LeaderElectionException> isRetried, ElectionRuntime runtime) =>
        _ = runtime.Run(async () =>
        {
            Backoff backoff = new(runtime);
            for (var began = runtime.Clock.Now; runtime.Clock.Now - began < limit;)
            {
                try
                {
                    await backoff.PauseAsync(CancellationToken.None);
                    await release();
                    return;
                }
                catch (Exception exception)
                {
                    if (exception is not LeaderElectionException failure || !isRetried(failure)) return;
                }
            }
        });
}
