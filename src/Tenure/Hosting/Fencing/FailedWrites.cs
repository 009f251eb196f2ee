using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>
/// Reports the writes of a rightful leader that fail because they are fenced. Its work may catch every error, and would then
/// look healthy while it writes nothing.
/// </summary>
internal sealed class FailedWrites(LeaderElection election) : IWorkloadMonitor
{
    /// <summary>Further partitions and jobs are only logged, because the health check has its problem by then.</summary>
    private const int MaxScopes = 100;

    private static readonly ConditionalWeakTable<WorkServices, FailedWrites> OfHosts = [];

    private readonly ConcurrentDictionary<string, Failure> _failures = [];

    public IEnumerable<string> ProblemKinds => [ElectionProblem.WriteFailing];

    /// <summary>Does nothing for a former leader, whose writes are meant to fail.</summary>
    /// <param name="token">The token of the write.</param>
    /// <param name="reason">It appears in the health check, so it must not contain the application's data.</param>
    public static void Report(FencingToken token, string reason)
    {
        if (WorkServices.Of(token) is not { } host || token.Hosted?.TryGetTarget(out Leadership? leadership) != true) return;
        if (leadership!.Left > TimeSpan.Zero) OfHosts.GetValue(host, _ => new(host.Candidate)).Add(leadership, OneLine.Of(reason));
    }

    /// <summary>Reports that a fence could not check a token. A refused token is a problem of its own.</summary>
    public static void Report(FencingToken token, FenceException exception)
    {
        if (exception is not FenceRefusedException) Report(token, exception.Message);
    }

    public static void OnAccepted(FencingToken token)
    {
        if (WorkServices.Of(token) is { } host && OfHosts.TryGetValue(host, out FailedWrites? writes))
            writes._failures.GetValueOrDefault(token.Scope)?.IsLastWrite = false;
    }

    public WorkloadStatus GetStatus()
    {
        RemovePast();
        return _failures.Values.MaxBy(failure => failure.At) is { } latest
            ? new([new ElectionProblem(ElectionProblem.WriteFailing, $"a fenced write has failed: {latest.Reason}")])
            : new([]);
    }

    private void Add(Leadership leadership, string reason)
    {
        string scope = leadership.Token.Scope;
        RemovePast();
        if (_failures.Count < MaxScopes || _failures.ContainsKey(scope))
            _failures[scope] = new Failure(leadership, reason, election.Runtime.Time.GetTimestamp());
        election.Health.SetMonitor(this);
        election.Context.Failures.For(reason).FencedWriteFailed(scope, reason);
    }

    /// <summary>Work that tries once an hour must not look healthy between its attempts.</summary>
    private void RemovePast()
    {
        foreach (KeyValuePair<string, Failure> entry in _failures)
        {
            Failure failure = entry.Value;
            bool isStuck = failure.IsLastWrite && failure.Leadership.Left > TimeSpan.Zero;
            if (!isStuck && election.Runtime.Time.GetElapsedTime(failure.At) >= election.Health.QuietPeriod) _failures.TryRemove(entry);
        }
    }

    private sealed record Failure(Leadership Leadership, string Reason, long At)
    {
        public bool IsLastWrite { get; set; } = true;
    }
}
