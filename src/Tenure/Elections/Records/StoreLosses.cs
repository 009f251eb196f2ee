using Microsoft.Extensions.Logging;

namespace Tenure.Records;

/// <summary>Collects the signs that a store has lost writes, from a candidate and its siblings.</summary>
internal sealed class StoreLosses
{
    public const string Cause = "store_went_back";

    /// <summary>One restore shows in every lease and record, and is logged for the first of them.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private long? _loggedAt;
    private int _count;

    /// <summary>Rises with each sign.</summary>
    public int Count => Volatile.Read(ref _count);

    public static StoreLosses Of(ElectionContext context) => context.Family.Share(() => new StoreLosses());

    /// <param name="context">The candidate that has found the sign.</param>
    /// <param name="what">What is missing or older than before, such as "the lease".</param>
    public static void Report(ElectionContext context, string what)
    {
        if (!Of(context).Add(context.Runtime.Time)) return;
        context.LogFault(
            Cause,
            $"{what} is missing or older than this replica has seen it, so the backend was restored or replaced, or has lost writes "
            + "in a failover. `tenure repair` shows whether anything needs a repair",
            LogLevel.Warning);
    }

    /// <summary>Returns whether to log it.</summary>
    private bool Add(TimeProvider time)
    {
        lock (_gate)
        {
            _count++;
            if (_loggedAt is { } last && time.GetElapsedTime(last) < LogInterval) return false;
            _loggedAt = time.GetTimestamp();
            return true;
        }
    }
}
