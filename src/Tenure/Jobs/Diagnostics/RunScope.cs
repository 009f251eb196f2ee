using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>The activity and the log scope of one run. Both are current in the method that creates this, and in the work.</summary>
internal sealed class RunScope : IDisposable
{
    private const string Name = "tenure.job.run";

    private static readonly Func<ILogger, string, string, int, IDisposable?> BeginLogScope =
        LoggerMessage.DefineScope<string, string, int>("Job '{Job}': tick {Tick}, attempt {Attempt}");

    private readonly Activity? _activity;
    private IDisposable? _logScope;

    public RunScope(LeaderElection election, string job, RunState run, long token, bool needsTraceId)
    {
        string tick = RunText.Instant(run.Tick);
        // Each run is a trace of its own, also if the host was started within an activity.
        Activity.Current = null;
        _activity = election.Journal.Begin(Name)
            ?.SetTag(TenureDiagnostics.ElectionTag, job)
            .SetTag(TenureDiagnostics.TokenTag, token)
            .SetTag(TenureDiagnostics.TickTag, tick)
            .SetTag(TenureDiagnostics.AttemptTag, run.Attempt);
        // As for a request in ASP.NET Core, the id then links the log's lines. But a sampler would drop this activity's children.
        if (needsTraceId && !Untraced.HasSampler) _activity ??= new Activity(Name).Start();
        UseLog(() => _logScope = BeginLogScope(election.Logger, job, tick, run.Attempt));
    }

    public void Ended(RunState run, Exception? failure)
    {
        _activity?.SetTag(TenureDiagnostics.ResultTag, RunText.Result(run));
        if (run.Status != RunStatus.Succeeded)
            _activity?.SetStatus(ActivityStatusCode.Error, run.Error ?? RunText.Result(run));
        if (failure is not null) _activity?.SetTag("error.type", failure.GetType().FullName).AddException(failure);
    }

    public void Dispose()
    {
        UseLog(() => _logScope?.Dispose());
        _activity?.Dispose();
    }

    private static void UseLog(Action use)
    {
        try
        {
            use();
        }
        catch (Exception)
        {
            // The tick is stored as started, so a log provider that fails would lose it.
        }
    }
}
