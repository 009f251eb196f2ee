using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Decides whether a candidate may act on the date, by the clocks of its backend and its fences (ADR 69). While they agree, or if
/// none of them has a clock, each check completes at once.
/// </summary>
#pragma warning disable CA1001 // A cancellation source without a timer needs no disposal.
internal sealed class ClockCheck : IWorkloadMonitor
#pragma warning restore CA1001
{
    public const string Wrong = "clock_wrong";
    public const string Skew = "clock_skew";
    public const string Unchecked = "clock_unchecked";

    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private const string Switch =
        $"set {nameof(LeaderElectionOptions)}.{nameof(LeaderElectionOptions.CheckClock)} to false, or pass --no-clock-check to the command";

    private static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(2);

    /// <summary>How often the machine's clock is compared with the last responses, which costs no request.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ProbeIntervalWhileStopped = TimeSpan.FromSeconds(5);

    private static readonly RetryPolicy Retries = new() { MaxAttempts = 3 };

    private readonly Lock _gate = new();
    private readonly ElectionContext _context;
    private readonly CheckedTime _time;
    private readonly CancellationToken _disposed;
    private volatile (string Name, IServerProbe Probe)[] _servers = [];
    private volatile CancellationTokenSource _foundWrong = new();
    private Task _probing = Task.CompletedTask;
    private long _probedAt;
    private string? _logged;
    private bool _hasLoggedRefusal;
    private volatile bool _isWatched;

    /// <summary>Whether a server has reported its time, or all have responded without one.</summary>
    private volatile bool _isKnown = true;

    private volatile string? _probeError;

    /// <summary>The cause that the last probe has confirmed.</summary>
    private volatile string? _confirmed;

    public ClockCheck(ElectionContext context, IServerProbe? backend, CancellationToken disposed)
    {
        _context = context;
        _time = new CheckedTime(context.Runtime.Time);
        _disposed = disposed;
        if (backend is not null) Add("the backend", backend);
    }

    public IEnumerable<string> ProblemKinds => [Wrong];

    /// <summary>The date for what goes on with a wrong clock, such as a group's versions. Call <see cref="CheckAsync"/> first.</summary>
    public long Date => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public bool IsWrong => _confirmed == Wrong;

    /// <summary>Is cancelled while <see cref="IsWrong"/> is true.</summary>
    public CancellationToken FoundWrong => _foundWrong.Token;

    private ElectionRuntime Runtime => _context.Runtime;

    private bool IsProbeDue => CauseOf(_time.Compare()) != _confirmed
        || Runtime.Time.GetElapsedTime(Volatile.Read(ref _probedAt)) > (IsWrong || !_isKnown ? ProbeIntervalWhileStopped : ProbeInterval);

    /// <summary>Adds a server before the work starts.</summary>
    public void Add(string name, IServerProbe probe)
    {
        if (!CheckedTime.AppliesTo(_context)) return;
        _servers = [.. _servers, (name, probe)];
        _isKnown = false;
    }

    /// <summary>Replaces the machine's clock by its <see cref="CheckedTime"/>, so that no jump can fall between check and use.</summary>
    public TimeProvider Checked(TimeProvider clock) =>
        CheckedTime.AppliesTo(_context) && (clock == TimeProvider.System || clock == Runtime.Time) ? _time : clock;

    /// <summary>Returns why the date must not be used now, or null.</summary>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (!IsWrong && FindObjection() is null) return null;

        // A jump may be right: the monotonic clock of a virtual machine misses the time in which that was stopped.
        await ProbeAsync(cancellationToken);
        return FindObjection();
    }

    /// <exception cref="LeaderElectionException">The clock is wrong, or no server has responded yet.</exception>
    public async Task ThrowUnlessRightAsync(CancellationToken cancellationToken)
    {
        if (await CheckAsync(cancellationToken) is { } objection)
            throw new LeaderElectionException($"'{_context.Name}': {objection}", isTransient: !IsWrong);
    }

    /// <summary>Needs <see cref="Watch"/> beside it. It does not wait for an outage, which the caller's requests report.</summary>
    public async Task WaitWhileWrongAsync(CancellationToken cancellationToken)
    {
        while (IsWrong) await Runtime.DelayAsync(PollInterval, cancellationToken);
    }

    /// <summary>Keeps the log and the health check current, until the token is cancelled.</summary>
    public void Watch(ElectionHealth health, CancellationToken stopping)
    {
        if (_servers is []) return;
        _isWatched = true;
        health.SetMonitor(this);
        _ = Runtime.Run(async () =>
        {
            await CheckAsync(stopping);
            while (await Runtime.TryDelayAsync(PollInterval, stopping))
            {
                if (IsProbeDue) await ProbeAsync(stopping);
            }
        });
    }

    public WorkloadStatus GetStatus() => new(IsWrong && FindObjection() is { } objection ? [new(Wrong, objection)] : []);

    private static string DescribeWrong(ClockDifference difference) =>
        $"{difference}. Beyond {CheckedTime.MaxDifference.TotalMinutes:0} minutes, this process starts no tick and changes no job. "
        + $"Correct the clock. If the server's clock is the wrong one, {Switch}";

    private string? FindObjection()
    {
        if (!_isKnown) return $"this machine's clock cannot be compared with that of {_probeError}. To go on without that, {Switch}";
        return _time.Compare() is { IsWrong: true } difference ? DescribeWrong(difference) : null;
    }

    /// <summary>
    /// Returns the problem that a difference of the clocks shows, or null. A slow response neither begins nor ends a warning.
    /// </summary>
    private string? CauseOf(ClockDifference? compared)
    {
        if (compared is not { } difference) return null;
        if (difference.IsWrong) return Wrong;
        return (_confirmed == Skew ? difference.AtMost : difference.AtLeast) > MaxSkew ? Skew : null;
    }

    /// <summary>Callers share the probe in progress.</summary>
    private Task ProbeAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_probing.IsCompleted) _probing = Runtime.Run(ProbeAllAsync);
            return _probing.WaitAsync(cancellationToken);
        }
    }

    private async Task ProbeAllAsync()
    {
        using Activity untraced = Untraced.Start();
        (bool HasResponded, string? Refusal)[] results =
            await Task.WhenAll(_servers.Select(server => TryMeasureAsync(server.Name, server.Probe)));
        LogRefusal(results.Select(result => result.Refusal).FirstOrDefault(refusal => refusal is not null));
        ClockDifference? difference = _time.Compare();
        Volatile.Write(ref _probedAt, Runtime.Time.GetTimestamp());
        _isKnown = difference is not null || results.All(result => result.HasResponded);
        Report(difference);
    }

    private async Task<(bool HasResponded, string? Refusal)> TryMeasureAsync(string name, IServerProbe probe)
    {
        try
        {
            await Runtime.WithTimeoutAsync(ProbeTimeout, token => Runtime.RetryAsync(MeasureAsync, Retries, token), _disposed);
            return (true, null);
        }
        catch (TimeRefusedException refused)
        {
            return (true, $"{name} refuses the statement `{refused.Statement}`");
        }
        catch (Exception exception)
        {
            _probeError = $"{name}: {OneLine.Of(exception.Message).TrimEnd('.')}";
            return (false, null);
        }

        Task<ServerStatus?> MeasureAsync(CancellationToken token) => _time.MeasureAsync(name, probe, token);
    }

    private void Report(ClockDifference? difference)
    {
        string? cause = CauseOf(difference);
        if (IsWrong && cause != Wrong) _foundWrong = new CancellationTokenSource();
        _confirmed = cause;
        if (IsWrong) _ = Runtime.CancelAsync(_foundWrong);

        // A single action reports its refusal itself.
        if (_isWatched || !IsWrong) Log(cause, difference);
    }

    private void LogRefusal(string? refusal)
    {
        if (refusal is null || _hasLoggedRefusal) return;
        _hasLoggedRefusal = true;
        string details = $"{refusal}, so its clock is not compared, and jobs go on. Permit the statement, or {Switch}";
        _context.LogFault(Unchecked, details, LogLevel.Warning);
    }

    private void Log(string? cause, ClockDifference? difference)
    {
        if (cause == _logged) return;
        if (_logged is { } ended) _context.LogFaultEnded(ended);
        _logged = cause;
        if (cause == Skew) _context.LogFault(Skew, $"{difference}. Synchronize the clocks", LogLevel.Warning);
        if (cause == Wrong) _context.LogFault(Wrong, DescribeWrong(difference!.Value));
    }
}
