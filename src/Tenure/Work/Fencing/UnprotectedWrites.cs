using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Warns of the writes of one election's works that lack a guarantee.</summary>
internal sealed class UnprotectedWrites(string election, ILogger logger)
{
    private const long RestartIntervalMilliseconds = 5_000;

    /// <summary>It has an entry for each class of context and each declared job, and none for tenants.</summary>
    private readonly ConcurrentDictionary<object, bool> _logged = new(concurrencyLevel: 1, capacity: 0);

    private long _nextRestart;

    /// <summary>Restarts work that stays refused, but not in a tight loop if each start is refused at once.</summary>
    public void RestartWork(FencingToken token)
    {
        long now = Environment.TickCount64;
        if (now < Volatile.Read(ref _nextRestart)) return;
        Volatile.Write(ref _nextRestart, now + RestartIntervalMilliseconds);
        token.RestartWork();
    }

    /// <summary>Logs each subject once.</summary>
    public void Warn(object subject, string problem)
    {
        if (_logged.TryAdd(subject, true)) logger.WriteNotProtected(election, problem);
    }
}
