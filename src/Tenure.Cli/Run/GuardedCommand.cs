using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>The command and its guard, as the campaigning process sees them.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class GuardedCommand : IAsyncDisposable
{
    /// <summary>
    /// A member of a group has many guards. They start one at a time, or each would inherit the pipes of others. And the search
    /// for what a killed guard has left must not find a guard that has just started.
    /// </summary>
    private static readonly SemaphoreSlim Gate = new(1);

    /// <summary>The process ids of all guards that may still run.</summary>
    private static readonly HashSet<int> Guards = [];

    private readonly Process _guard;
    private readonly StreamWriter _deadlines;
    private readonly Stream _verdict;
    private readonly int[] _olderChildren;
    private volatile bool _isOver;

    private GuardedCommand(string name, TimeSpan lease, Process guard, Stream deadlines, Stream verdict, int[] olderChildren)
    {
        Name = name;
        Lease = lease;
        _guard = guard;
        _deadlines = new StreamWriter(deadlines) { AutoFlush = true };
        _verdict = verdict;
        _olderChildren = olderChildren;
    }

    /// <summary>The program's name or path, as the user typed it.</summary>
    public string Name { get; }

    public TimeSpan Lease { get; }

    /// <summary>Starts the guard, which then waits for a leadership.</summary>
    /// <param name="command">The command and its arguments.</param>
    /// <param name="machineLock">The file that is locked while a command of this election runs on this machine.</param>
    /// <param name="scope">The election, or the partition.</param>
    /// <param name="election">The election or the group.</param>
    public static GuardedCommand Prepare(IReadOnlyList<string> command, string machineLock, string scope, LeaderElection election)
    {
        LeaderElectionOptions options = election.Options;
        Posix.AdoptOrphans(); // If the guard is killed, this process becomes the parent of the guard's children.
        var deadlines = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        var verdict = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        ProcessStartInfo info = OwnProgram.Start([
            "guard",
            "--deadlines", deadlines.GetClientHandleAsString(),
            "--verdict", verdict.GetClientHandleAsString(),
            "--lock", machineLock,
            "--lease", $"{options.LeaseDuration.TotalMilliseconds:0}",
            "--", .. command]);
        info.Environment["TENURE_SCOPE"] = scope;
        info.Environment["TENURE_HOLDER"] = options.CandidateId;
        int[] olderChildren = [.. Descendants.Children().Except(Guards)];
        Process guard = TakeoverPort.PassTo(() => HeldSignals.Start(info, SignalRelay.PassedOn), election);
        Guards.Add(guard.Id);
        deadlines.DisposeLocalCopyOfClientHandle(); // Each end of a pipe must be open in only one process.
        verdict.DisposeLocalCopyOfClientHandle();
        return new GuardedCommand(command[0], options.LeaseDuration, guard, NeverWaiting(deadlines), verdict, olderChildren);
    }

    /// <summary>Like <see cref="Prepare"/>, for a process that has several guards at a time.</summary>
    public static async Task<GuardedCommand> PrepareInTurnAsync(
        IReadOnlyList<string> command, string machineLock, string scope, LeaderElection election, CancellationToken cancellationToken)
    {
        await Gate.WaitAsync(cancellationToken);
        try
        {
            return Prepare(command, machineLock, scope, election);
        }
        finally
        {
            Gate.Release();
        }
    }

    /// <summary>
    /// Makes writes to a full pipe fail. If the guard has stopped, the framework's own stream would wait forever, and
    /// so would the code that kills such a guard.
    /// </summary>
    private static FileStream NeverWaiting(AnonymousPipeServerStream pipe)
    {
        nint descriptor = pipe.SafePipeHandle.DangerousGetHandle();
        pipe.SafePipeHandle.SetHandleAsInvalid(); // The new stream closes the handle.
        var stream = new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Write, bufferSize: 0);
        Posix.NeverWaitToWrite((int)descriptor);
        return stream;
    }

    /// <summary>Sets the command's variables. It starts when it gets its first deadline.</summary>
    /// <param name="variables">Those of a tick or a partition, as NAME=VALUE.</param>
    public void Start(FencingToken token, DateTimeOffset certainUntil, IEnumerable<string> variables)
    {
        Notify($"TENURE_TOKEN={token.Number}");
        Notify($"TENURE_DEADLINE={certainUntil.ToUnixTimeMilliseconds()}");
        foreach (string variable in variables) Notify(variable);
    }

    /// <summary>Returns when the command has ended.</summary>
    public async Task<GuardVerdict> EndedAsync()
    {
        await _guard.WaitForExitAsync();
        return (GuardVerdict)Posix.Uninterrupted(_verdict.ReadByte);
    }

    public int ExitCode => _guard.ExitCode;

    /// <summary>
    /// Extends the command's time. The guard gets a point in time and not a duration, so a line that arrives late
    /// extends nothing.
    /// </summary>
    public void RunFor(TimeProvider time, Func<TimeSpan> remaining)
    {
        lock (_deadlines)
        {
            // Read the clock before the remaining time, so that a pause in between can only shorten the result.
            long now = time.GetTimestamp();
            Notify($"{now + (long)(remaining().TotalSeconds * time.TimestampFrequency)}");
        }
    }

    /// <summary>Whether the command and its guard have ended.</summary>
    public bool HasEnded => _isOver || _guard.HasExited;

    /// <summary>Sends a signal to the guard, which passes it on to the whole group.</summary>
    public void Send(Signal signal)
    {
        if (!HasEnded) _ = Posix.Send(_guard.Id, signal);
    }

    /// <summary>Makes the guard kill the command, as it does when the campaigning process has ended.</summary>
    public void Abandon()
    {
        lock (_deadlines) _deadlines.BaseStream.Dispose();
    }

    /// <summary>
    /// Waits for the guard to end, and kills it after the limit. This process then becomes the parent of the guard's
    /// children.
    /// </summary>
    public void EndWithin(TimeSpan limit)
    {
        if (!_guard.WaitForExit(limit)) _guard.Kill();
    }

    /// <summary>The processes that the last <see cref="EndAsync"/> had no permission to kill.</summary>
    public IReadOnlyList<int> Survivors { get; private set; } = [];

    /// <summary>Kills everything that is left, and waits for the end of all but the <see cref="Survivors"/>.</summary>
    public async Task EndAsync()
    {
        if (_isOver && Survivors.Count == 0) return;
        if (!_guard.HasExited) _guard.Kill();
        await _guard.WaitForExitAsync();
        _isOver = true;
        await Gate.WaitAsync();
        try
        {
            Guards.Remove(_guard.Id);
            Survivors = Descendants.EndThoseOfGuard([.. _olderChildren, .. Guards]);
        }
        finally
        {
            Gate.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _guard.Dispose();
        await _verdict.DisposeAsync();
        try
        {
            await _deadlines.DisposeAsync();
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // The guard ended before it read the last line.
        }
    }

    private void Notify(string line)
    {
        try
        {
            _deadlines.WriteLine(line);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // Either the guard is ending, and the caller will notice that soon. Or the guard has stopped, and its pipe
            // is full of older lines.
        }
    }
}
