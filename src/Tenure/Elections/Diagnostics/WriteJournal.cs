using Microsoft.Extensions.Logging;
using Tenure.Dashboard;

namespace Tenure;

/// <summary>
/// Logs the verdicts of fences on the tokens of one candidate. A leader may write thousands of times in a second, so equal
/// verdicts share a line: the first is logged at once, and those that follow are counted and logged each second.
/// </summary>
internal sealed class WriteJournal(ILogger logger, ElectionRuntime runtime, Action<FencingToken, FenceProblem, FenceStatus>? refused = null)
{
    private static readonly TimeSpan CountFor = TimeSpan.FromSeconds(1);

    /// <summary>Not the election's own queue: many writes must not push out the lines about leaderships.</summary>
    private readonly BackgroundLogger _log = new(logger, runtime);

    private readonly Lock _gate = new();

    /// <summary>How many equal responses came since the last line about them.</summary>
    private readonly Dictionary<Verdict, long> _counts = [];

    /// <summary>For a fence's other lines about this candidate's writes.</summary>
    public ILogger Logger => _log;

    /// <summary>The token of the candidate's latest leadership.</summary>
    public FencingToken? NewestToken { get; set; }

    public RefusedWriteList? RefusedWrites { get; init; }

    /// <param name="fence">The kind of the fence.</param>
    /// <param name="token">The token that it accepted.</param>
    public void Accepted(string fence, FencingToken token)
    {
        if (_log.IsEnabled(LogLevel.Debug)) Add(new Verdict(fence, token.Scope, token, Problem: null, Highest: token));
    }

    public void Refused(string fence, FencingToken token, FenceProblem problem, FenceStatus status)
    {
        refused?.Invoke(token, problem, status);
        RefusedWrites?.Add(token.Scope, token.Holder, token.Number, fence, runtime.Time.GetUtcNow());
        if (_log.IsEnabled(LogLevel.Information)) Add(new Verdict(fence, status.Scope, token, problem, status.Highest));
    }

    /// <summary>Logs what has been counted. Returns whether verdicts still come.</summary>
    public bool LogCounts()
    {
        lock (_gate)
        {
            foreach ((Verdict verdict, long count) in _counts.ToArray())
            {
                if (count == 0) _counts.Remove(verdict);
                else _counts[verdict] = 0;
                if (count > 0) Log(verdict, count);
            }

            return _counts.Count > 0;
        }
    }

    private void Add(Verdict verdict)
    {
        lock (_gate)
        {
            if (_counts.TryGetValue(verdict, out long count))
            {
                _counts[verdict] = count + 1;
                return;
            }

            _counts.Add(verdict, 0);
            Log(verdict, 1);
            if (_counts.Count > 1) return;
        }

        _ = runtime.Run(LogCountsAsync);
    }

    private async Task LogCountsAsync()
    {
        do await runtime.DelayAsync(CountFor, CancellationToken.None);
        while (LogCounts());
    }

    private void Log(Verdict verdict, long count)
    {
        (FencingToken token, FencingToken? highest) = (verdict.Token, verdict.Highest);
        if (verdict.Problem is not { } problem)
            _log.WriteAccepted(token.Scope, verdict.Fence, verdict.Scope, token.Holder, token.Number, token.Number, count);
        else new RewordedLog(_log, "its highest is  of ''", "its highest is unknown").WriteRefused(
            token.Scope, verdict.Fence, verdict.Scope, token.Holder, token.Number, problem, highest?.Number, highest?.Holder, count);
    }

    private readonly record struct Verdict(string Fence, string Scope, FencingToken Token, FenceProblem? Problem, FencingToken? Highest);
}
