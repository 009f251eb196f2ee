using System.Globalization;
using System.Runtime.Versioning;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>
/// The guard: a separate process that runs the command in its own session, and only until a deadline. The campaigning
/// process sends newer deadlines through a pipe. Shortly before the deadline, the guard asks the whole process group to
/// end. At the deadline it kills the group. It also does so if the pipe closes, because then nobody is left to extend
/// the deadline. So the command cannot outlive its leadership, even if the campaigning process is killed, stopped, or
/// hangs. The guard ends last, after everything that the command started, and the next guard begins only after that.
/// The guard starts before the victory, so that after the victory only the command must be started.
/// </summary>
/// <param name="deadlines">The pipe from the campaigning process: first the command's variables as NAME=VALUE,
/// and then each new deadline, one per line.</param>
/// <param name="verdict">Receives a <see cref="GuardVerdict"/>, for example before the group is asked to end. Only the
/// guard knows which deadlines it has read in time.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class CommandGuard(Stream deadlines, Stream verdict, CommandLock machine, TimeProvider time, TimeSpan lease)
{
    private readonly Lock _gate = new();
    private readonly SignalSieve _sieve = new(time);
    private readonly TaskCompletionSource<int> _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly UnstoppableNotice _unstoppable = new(Scope);
    private readonly HashSet<Signal> _sent = [];
    private ProcessGroup? _command;
    private long _deadline = long.MaxValue;
    private bool _isStopRequested;
    private volatile bool _isDue;

    private static string Scope => Environment.GetEnvironmentVariable("TENURE_SCOPE") ?? "";

    /// <summary>Runs the command until it ends, and returns its exit code.</summary>
    public async Task<int> RunAsync(string program, IEnumerable<string> arguments)
    {
        Posix.StartSession();
        Posix.AdoptOrphans();
        new Thread(Listen) { IsBackground = true, Name = "signals" }.Start();
        using var lines = new StreamReader(deadlines);
        string? line;
        while ((line = await lines.ReadLineAsync())?.Split('=', 2) is [var name, var value])
            Environment.SetEnvironmentVariable(name, value);
        if (!TryRead(line, out _deadline)) return ExitCode.LeadershipLost;

        _isDue = true;
        string path = ProgramPath.Resolve(program);
        await using ITimer timer = time.CreateTimer(_ => Enforce(), null, TimeSpan.Zero, GroupDeadline.ExtendEvery / 2);
        new Thread(() => Follow(lines)) { IsBackground = true, Name = "deadlines" }.Start();

        try
        {
            await AwaitFormerAsync();
        }
        catch (Exception exception) when (exception is CommandFailedException or IOException)
        {
            ReportVerdict(GuardVerdict.NotLocked);
            throw;
        }

        if (!TryStart(path, arguments)) return await _over.Task;
        // A wrapper such as sudo needs a moment to change its user.
        using ITimer check = time.CreateTimer(_ => WarnOfUnstoppable(), null, GroupDeadline.SayAfter, Timeout.InfiniteTimeSpan);
        return await Task.Factory.StartNew(WaitForAll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>
    /// Waits until the command of a former leader on this machine has ended completely, or until this leadership is
    /// over.
    /// </summary>
    private async Task AwaitFormerAsync()
    {
        Task free = machine.TakeAsync();
        if (await IsSettledAsync(free, GroupDeadline.SayAfter)) return;
        Console.Error.WriteLine($"tenure: '{Scope}': waiting for {machine.Holder()}, which a former leader's command started, to exit");
        if (await IsSettledAsync(free, lease)) return;
        throw new CommandFailedException(
            $"'{Scope}': {machine.Holder()}, which a former leader's command started, has not exited within "
            + $"{lease.TotalSeconds:0} s, so this candidate resigns");
    }

    private async Task<bool> IsSettledAsync(Task free, TimeSpan maxWait)
    {
        Task settled = await Task.WhenAny(free, _over.Task, Task.Delay(maxWait, time));
        if (settled == free) await free;
        return settled == free || settled == _over.Task;
    }

    private bool TryStart(string path, IEnumerable<string> arguments)
    {
        lock (_gate)
        {
            Enforce(); // A guard that has started slowly may be past the deadline, before its timer has fired.
            if (!_over.Task.IsCompleted) _command = ProcessGroup.Start(path, arguments);
            return _command is not null;
        }
    }

    private int WaitForAll()
    {
        int exitCode = _command!.WaitForLeader();
        lock (_gate)
        {
            _command.Send(Signal.Kill);
            _command = null; // When the group is empty, its number may belong to another one.
        }

        Descendants.End(_unstoppable.Report);
        return exitCode;
    }

    /// <summary>Receives signals for the command. The guard itself must live until the command has ended.</summary>
    private void Listen()
    {
        while (true)
        {
            Signal signal = HeldSignals.Take(SignalRelay.PassedOn, out int sender);
            SignalSender kind = KindOf(sender);
            // A guard can wait for days. Another program's signal from that time is not meant for the coming command.
            if (_isDue || kind == SignalSender.Run) _ = PassOnAsync(signal, _sieve.DelayOf(signal, kind));
        }
    }

    private static SignalSender KindOf(int sender)
    {
        if (sender == Posix.Parent()) return SignalSender.Run;
        return HeldSignals.IsServiceManager(sender) ? SignalSender.Manager : SignalSender.Other;
    }

    private async Task PassOnAsync(Signal signal, TimeSpan? delay)
    {
        lock (_gate)
        {
            // The command has not started, so no process can have received the signal.
            if (_command is null) delay = TimeSpan.Zero;
        }

        if (delay is not { } doubt) return;
        if (doubt > TimeSpan.Zero) await Task.Delay(doubt, time);
        End(signal, ExitCode.EndedBy(Posix.Number(signal)));
    }

    private void Follow(StreamReader lines)
    {
        try
        {
            while (TryRead(Posix.Uninterrupted(lines.ReadLine), out long deadline))
            {
                lock (_gate) _deadline = deadline;
                Enforce();
            }
        }
        catch (ObjectDisposedException)
        {
            return; // The command has ended, and the guard ends, too.
        }

        End(Signal.Kill, ExitCode.LeadershipLost);
    }

    private void Enforce()
    {
        lock (_gate)
        {
            TimeSpan left = time.GetElapsedTime(time.GetTimestamp(), _deadline);
            if (left <= GroupDeadline.Grace(lease) && !_isStopRequested)
            {
                _isStopRequested = true;
                ReportVerdict(GuardVerdict.StopRequested);
                End(Signal.Terminate, ExitCode.LeadershipLost);
            }

            if (left <= GroupDeadline.KillMargin) End(Signal.Kill, ExitCode.LeadershipLost);
        }
    }

    /// <summary>Sends a signal to the whole group. If the command has not started yet, it will not start.</summary>
    private void End(Signal signal, int exitCode)
    {
        lock (_gate)
        {
            if (_command is { } running) Send(running, signal);
            else if (signal != Signal.WindowChange) _over.TrySetResult(exitCode);
        }
    }

    /// <summary>
    /// A signal to a group succeeds if any process gets it, so each one is checked. Another thread does that, because a full
    /// standard error must not delay the next signal.
    /// </summary>
    private void Send(ProcessGroup command, Signal signal)
    {
        command.Send(signal);
        if (signal is not (Signal.Interrupt or Signal.Terminate or Signal.Kill) || !_sent.Add(signal)) return;
        _ = Task.Run(() =>
        {
            foreach (int process in Descendants.UnstoppableIn(command.Leader)) _unstoppable.Report(process);
        });
    }

    private void WarnOfUnstoppable()
    {
        if (Volatile.Read(ref _command) is not { } command) return;
        foreach (int process in Descendants.UnstoppableIn(command.Leader).Take(1)) _unstoppable.Warn(process);
    }

    private void ReportVerdict(GuardVerdict reason)
    {
        try
        {
            verdict.WriteByte((byte)reason);
        }
        catch (IOException)
        {
            // The process that should receive the byte has ended.
        }
    }

    private static bool TryRead(string? line, out long deadline) =>
        long.TryParse(line, NumberStyles.Integer, CultureInfo.InvariantCulture, out deadline);
}
