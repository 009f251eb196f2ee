using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>What one election does about the writes of its works that lack a guarantee: it warns, or refuses.</summary>
internal sealed class UnprotectedWrites(Registration election, ILogger logger)
{
    private const long RestartIntervalMilliseconds = 5_000;

    private static readonly AsyncLocal<bool> Intended = new();

    /// <summary>It has an entry for each class of context and each declared job, and none for tenants.</summary>
    private readonly ConcurrentDictionary<object, bool> _logged = new(concurrencyLevel: 1, capacity: 0);

    private long _nextRestart;

    /// <summary>Whether the calling flow means its writes to be unprotected. Set it in an async method.</summary>
    public static bool AreIntended
    {
        get => Intended.Value;
        set => Intended.Value = value;
    }

    public bool IsStrict => election.IsStrict;

    /// <summary>
    /// For each job, the last tick that had committed when a write was refused. Its next attempt would find it done, and
    /// succeed without that write.
    /// </summary>
    public ConcurrentDictionary<string, (DateTimeOffset Time, Exception Refusal)> IncompleteTicks { get; } =
        new(concurrencyLevel: 1, capacity: 0);

    /// <summary>Returns true once for each subject of a warning.</summary>
    public bool IsFirst(object subject) => _logged.TryAdd(subject, true);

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
        if (IsFirst(subject)) logger.WriteNotProtected(election.Name, problem);
    }

    /// <summary>Logs each subject once, and returns the exception to throw if the election is strict.</summary>
    public InvalidOperationException? Report(object subject, string problem, Exception? cause = null)
    {
        // A refusal is logged too, because the work may catch it.
        string policy = IsStrict ? "Strict fencing refuses this" : "WithStrictFencing would refuse this";
        Warn(subject, $"{problem}. {policy}");
        return IsStrict ? new($"Election '{election.Name}' has strict fencing, and {problem}.", cause) : null;
    }
}
