using System.ComponentModel;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Processes;
using Tenure.Groups;
using Tenure.Jobs;

namespace Tenure.Cli.Run;

/// <summary>
/// <c>tenure run --partitions</c>: a member of a group that runs the command for each of its partitions. Each run has its own
/// guard, and each partition its own lock on this machine.
/// </summary>
/// <param name="machineLock">The lock file of an election with the group's name. Those of the partitions are beside it.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class PartitionCommands(LeaderElection election, IReadOnlyList<string> words, string machineLock, ILogger logger)
    : IStoppableCommand
{
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly SemaphoreSlim _slots = new(GroupFlags.MaxCommands);
    private readonly Lock _gate = new();
    private readonly HashSet<GuardedCommand> _running = [];

    /// <summary>Cancelled when a command has outlived its partition. The member must then take no further one.</summary>
    private readonly CancellationTokenSource _failed = new();

    public bool IsRunning => ForEach(_ => { });

    /// <summary>
    /// Ends only with an exception: the cancellation, after the member has left; a refusal of its first join; or a command that
    /// cannot be stopped.
    /// </summary>
    public async Task RunAsync(GroupOptions options, CancellationToken stopping)
    {
        TimeSpan drain = election.Options.DrainTimeout;
        new StopSignals(this, _time).Start(
            $"the commands get SIGTERM, and have {drain.TotalSeconds:0} s to exit; a third Ctrl-C or SIGTERM kills them", stopping);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, _failed.Token);
        CancellationToken leaving = either.Token;
        GroupWork work = new((partition, leadership) => RunInSlotAsync(partition, leadership, leaving));
        try
        {
            await new GroupRunner(election, options, work, new PartitionGroup(election)) { AwaitsDeposed = true }.RunAsync(leaving);
        }
        catch (OperationCanceledException) when (_failed.IsCancellationRequested)
        {
            throw new CommandFailedException(UnstoppableNotice.ExitReason(election.Name));
        }
        finally
        {
            // The member does not wait for a run that is past its deadline, but this process must be the last to exit.
            for (int slot = 0; slot < GroupFlags.MaxCommands; slot++) await _slots.WaitAsync(CancellationToken.None);
        }
    }

    public bool Terminate() => ForEach(command => command.Send(Signal.Terminate));

    public bool Kill() => ForEach(command => command.Abandon());

    /// <summary>A group can grow beyond the limit of <c>--partitions</c>. Further partitions then wait for a slot.</summary>
    private async Task RunInSlotAsync(Partition partition, Leadership leadership, CancellationToken stopping)
    {
        if (_slots.CurrentCount == 0) logger.CommandLimitReached(election.Name, GroupFlags.MaxCommands);
        await _slots.WaitAsync(leadership.Lost);
        try
        {
            await GroupDeadline.WaitForRenewalAsync(leadership, election.Options.LeaseDuration, _time, leadership.Lost);
            if (!stopping.IsCancellationRequested) await RunOneAsync(partition, leadership, stopping);
        }
        finally
        {
            _slots.Release();
        }

        // The member stores that it leaves before it cancels its work. An earlier return would be logged as a restart.
        if (stopping.IsCancellationRequested) await Task.Delay(Timeout.InfiniteTimeSpan, _time, leadership.Lost);
    }

    private async Task RunOneAsync(Partition partition, Leadership leadership, CancellationToken stopping)
    {
        // A stop is passed on at once, so that the guard can match it with a service manager's signal to all processes.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stopping);
        await using GuardedCommand command = await PrepareAsync(partition, leadership.Lost);
        lock (_gate) _running.Add(command);
        try
        {
            GuardVerdict verdict = await new LeaderCommandRun(leadership, command, _time, logger)
                .RunPartitionAsync(partition, election.Options.DrainTimeout, end.Token);
            if (command.Survivors.Count > 0) await _failed.CancelAsync();
            if (!end.IsCancellationRequested && FailureOf(verdict, command.ExitCode) is { } failure) throw new RunFailedException(failure);
        }
        finally
        {
            lock (_gate) _running.Remove(command);
        }
    }

    private static string? FailureOf(GuardVerdict verdict, int exitCode) => verdict switch
    {
        GuardVerdict.StopRequested => "the lease was not renewed in time",
        GuardVerdict.NotLocked => "the partition's lock on this machine was not free",
        _ => exitCode == 0 ? null : $"exit code {exitCode}",
    };

    private async Task<GuardedCommand> PrepareAsync(Partition partition, CancellationToken lost)
    {
        try
        {
            string partitionLock = Path.ChangeExtension(machineLock, $"{partition.Name}.lock");
            return await GuardedCommand.PrepareInTurnAsync(words, partitionLock, $"{partition}", election, lost);
        }
        catch (Exception exception) when (exception is Win32Exception or IOException)
        {
            throw new RunFailedException($"cannot start the command's guard: {exception.Message}");
        }
    }

    /// <summary>Returns whether any command runs.</summary>
    private bool ForEach(Action<GuardedCommand> action)
    {
        lock (_gate)
        {
            foreach (GuardedCommand command in _running) action(command);
            return _running.Count > 0;
        }
    }
}
