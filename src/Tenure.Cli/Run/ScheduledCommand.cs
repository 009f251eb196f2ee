using System.ComponentModel;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Processes;
using Tenure.Jobs;

namespace Tenure.Cli.Run;

/// <summary>
/// The command of a job. Each run has a guard of its own, so nothing of a run is left when the next one starts. That
/// guard is started ahead of its tick, so that the tick only has to start the command.
/// </summary>
/// <param name="prepare">Starts a guard.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class ScheduledCommand(Func<GuardedCommand> prepare, TimeProvider time, ILogger logger)
    : IStoppableCommand, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _failed = new();
    private GuardedCommand? _guard = prepare();
    private GuardedCommand? _running;
    private volatile bool _isInterrupted;

    /// <summary>Cancelled when this process can run no more ticks. It must resign then, so that another one runs them.</summary>
    public CancellationToken Failed => _failed.Token;

    /// <summary>The reason of <see cref="Failed"/>.</summary>
    public CommandFailedException? Failure { get; private set; }

    /// <summary>Returns if the command has succeeded. In any case, nothing of the command is left.</summary>
    /// <param name="cancellationToken">Ends the command.</param>
    /// <param name="stopping">Whether <c>tenure run</c> has received a signal to stop.</param>
    public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken cancellationToken, CancellationToken stopping)
    {
        // Somebody may have killed the guard while it waited.
        if (_guard is not { HasEnded: false }) await ReplaceGuardAsync();
        GuardedCommand command = _guard ?? throw Interruption();
        await GroupDeadline.WaitForRenewalAsync(leadership, command.Lease, time, cancellationToken);

        lock (_gate) (_running, _isInterrupted) = (command, false);
        GuardVerdict verdict = await new LeaderCommandRun(leadership, command, time, logger).RunTickAsync(tick, cancellationToken);
        lock (_gate) _running = null;
        int exitCode = command.ExitCode;
        if (verdict == GuardVerdict.NotLocked) Fail($"'{tick.Job}': this machine cannot run the job, so this candidate exits");
        else if (command.Survivors.Count > 0) Fail(UnstoppableNotice.ExitReason(tick.Job));
        else if (!stopping.IsCancellationRequested) await ReplaceGuardAsync();

        // A command that was asked to end may exit with 0 before its work is done. And a service manager may send its
        // signal to the command, too.
        bool isStopped = stopping.IsCancellationRequested && ExitCode.SignalIn(exitCode) is not null;
        if (verdict != GuardVerdict.None || _isInterrupted || isStopped) throw Interruption();
        if (exitCode != 0) throw new RunFailedException($"exit code {exitCode}");
    }

    public bool IsRunning => Volatile.Read(ref _running) is not null;

    public bool Terminate() => Interrupt(command => command.Send(Signal.Terminate));

    public bool Kill() => Interrupt(command => command.Abandon());

    public async ValueTask DisposeAsync()
    {
        if (_guard is not null) await _guard.DisposeAsync();
        _failed.Dispose();
    }

    private static RunFailedException Interruption() => new("interrupted", isInterruption: true);

    private bool Interrupt(Action<GuardedCommand> interrupt)
    {
        lock (_gate)
        {
            if (_running is not { HasEnded: false } command) return false;
            _isInterrupted = true;
            interrupt(command);
            return true;
        }
    }

    private async Task ReplaceGuardAsync()
    {
        if (_guard is not null) await _guard.DisposeAsync();
        _guard = null;
        try
        {
            _guard = prepare();
        }
        catch (Win32Exception exception)
        {
            Fail($"cannot start the guard of the next run, so this candidate exits: {exception.Message}");
        }
    }

    private void Fail(string problem)
    {
        Failure = new CommandFailedException(problem);
        _failed.Cancel();
    }
}
