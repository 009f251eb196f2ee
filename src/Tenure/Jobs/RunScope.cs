using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The activity and the log scope of one run. Both are current in the method that creates this, and in the work.</summary>
internal sealed class RunScope : IDisposable
{
    private static readonly Func<ILogger, string, string, int, IDisposable?> BeginLogScope =
        LoggerMessage.DefineScope<string, string, int>("Job '{Job}': tick {Tick}, attempt {Attempt}");

    private readonly Activity? _activity;
    private readonly IDisposable? _logScope;

    public RunScope(LeaderElection election, ILogger logger, RunState run, long token)
    {
        string tick = RunText.Instant(run.Tick);
        // Each run is a trace of its own, also if the host was started within an activity.
        Activity.Current = null;
        _activity = election.Journal.Begin("tenure.job.run")
            ?.SetTag(TenureDiagnostics.TokenTag, token)
            .SetTag(TenureDiagnostics.TickTag, tick)
            .SetTag(TenureDiagnostics.AttemptTag, run.Attempt);
        _logScope = BeginLogScope(logger, election.Name, tick, run.Attempt);
    }

    public void Ended(RunState run, Exception? failure)
    {
        _activity?.SetTag(TenureDiagnostics.ResultTag, RunText.Result(run));
        if (failure is null) return;
        _activity?.SetStatus(ActivityStatusCode.Error, run.Error ?? RunText.Result(run))
            .SetTag("error.type", failure.GetType().FullName)
            .AddException(failure);
    }

    public void Dispose()
    {
        _logScope?.Dispose();
        _activity?.Dispose();
    }
}
