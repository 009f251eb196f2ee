using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// Reports the writes of a rightful leader that fail because they are fenced. Its work may catch every error, and would then
/// look healthy while it writes nothing.
/// </summary>
internal sealed class FailedWrites(LeaderElection election) : IWorkloadMonitor
{
    /// <summary>Further partitions and jobs are only logged, because the health check has its problem by then.</summary>
    private const int MaxScopes = 100;

    /// <summary>The next run may be on another replica, so this one cannot wait for its success.</summary>
    private static readonly TimeSpan AfterRun = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Failure> _failures = [];

    public IEnumerable<string> ProblemKinds => [ElectionProblem.WriteFailing];

    /// <summary>Does nothing for a former leader, whose writes are meant to fail.</summary>
    /// <param name="token">The token of the write.</param>
    /// <param name="reason">It appears in the health check, so it must not contain the application's data.</param>
    /// <param name="isTransient">Whether the same code may well succeed the next time.</param>
    public static void Report(FencingToken token, string reason, bool isTransient = false)
    {
        if (WorkServices.Of(token) is not { } host || token.Hosted?.Leadership is not { } leadership) return;
        if (leadership.Left <= TimeSpan.Zero) return;
        host.FailedWrites.Add(leadership, OneLine.Of(reason), isTransient);
    }

    /// <summary>Reports that a fence could not check a token. A refused token is a problem of its own.</summary>
    public static void Report(FencingToken token, FenceException exception)
    {
        bool needsRepair = exception.Problem is FenceProblem.NotProvisioned or FenceProblem.Damaged or FenceProblem.Denied;
        if (exception is not FenceRefusedException) Report(token, exception.Message, isTransient: !needsRepair);
    }

    /// <summary>A write just after a failure proves nothing, because it may only record that failure.</summary>
    public static void OnAccepted(FencingToken token)
    {
        if (WorkServices.Of(token)?.FailedWrites is not { } writes) return;
        if (writes._failures.TryGetValue(token.Scope, out Failure? failure) && writes.IsQuietSince(failure))
            writes._failures.TryRemove(new(token.Scope, failure));
    }

    public WorkloadStatus GetStatus()
    {
        RemovePast();
        return _failures.Values.MaxBy(failure => failure.At) is { } latest
            ? new([new ElectionProblem(ElectionProblem.WriteFailing, $"a fenced write has failed: {latest.Reason}")])
            : new([]);
    }

    public void Add(Leadership leadership, string reason, bool isTransient)
    {
        string scope = leadership.Token.Scope;
        RemovePast();
        if (_failures.Count < MaxScopes || _failures.ContainsKey(scope))
            _failures[scope] = new Failure(leadership, reason, isTransient, election.Runtime.Time.GetTimestamp());
        election.Health.SetMonitor(this);
        election.Context.Failures.For(reason).FencedWriteFailed(scope, reason);
    }

    /// <summary>Forgets the failures that are over. Work that tries once an hour must not look healthy between its attempts.</summary>
    private void RemovePast()
    {
        foreach (KeyValuePair<string, Failure> entry in _failures)
        {
            Failure failure = entry.Value;
            bool mayWriteAgain = failure.Leadership.Token.Origin is not null
                ? election.Runtime.Time.GetElapsedTime(failure.At) < AfterRun
                : failure.Leadership.Left > TimeSpan.Zero;
            if ((failure.IsTransient || !mayWriteAgain) && IsQuietSince(failure)) _failures.TryRemove(entry);
        }
    }

    private bool IsQuietSince(Failure failure) => election.Runtime.Time.GetElapsedTime(failure.At) >= election.Health.QuietPeriod;

    private sealed record Failure(Leadership Leadership, string Reason, bool IsTransient, long At);
}
