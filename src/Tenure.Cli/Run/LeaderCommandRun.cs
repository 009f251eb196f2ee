using System.Runtime.ExceptionServices;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Output;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>One run of the command during one leadership.</summary>
/// <remarks>Only <see cref="GuardedCommand.Survivors"/> outlast a run, and only if the leadership is over.</remarks>
[UnsupportedOSPlatform("windows")]
internal sealed class LeaderCommandRun(Leadership leadership, GuardedCommand command, TimeProvider time, ILogger logger)
{
    /// <summary>The timestamp at which the run was signalled to end; 0 until then.</summary>
    private long _ending;

    /// <summary>
    /// Returns the command's exit code. It throws if the leadership was lost before the command ended. In both cases,
    /// nothing of the command is left.
    /// </summary>
    public async Task<int> RunAsync(LeaderElection election)
    {
        // The guard limits the time in which the command must end.
        using WorkRun run = new(election, leadership, policy: null);
        GuardVerdict verdict = GuardVerdict.None;
        WorkOutcome outcome = await run.ExecuteAsync(async lost => verdict = await RunAsync([], () => WaitAsync(HandOverOrEnd, lost)));
        if (outcome.Thrown is not null) ExceptionDispatchInfo.Throw(outcome.Thrown);
        bool hasEndedByItself = outcome is WorkOutcome.Returned && verdict != GuardVerdict.StopRequested && !run.IsCancelled;
        if (hasEndedByItself) return command.ExitCode;

        // The resignation that follows would otherwise read like a handover.
        if (leadership.LossReason is null) logger.LeaseExpiring(leadership.Token.Scope, leadership.Token.Number);
        throw new CommandFailedException($"the leadership of '{leadership.Token.Scope}' {Fate()}", ExitCode.LeadershipLost);
    }

    /// <summary>Runs one tick of a job. Afterwards, nothing of the command is left.</summary>
    /// <param name="cancellationToken">Ends the command, at a loss, a timeout or an operator's request.</param>
    public Task<GuardVerdict> RunTickAsync(Tick tick, CancellationToken cancellationToken) => RunAsync(
        [
            $"TENURE_TICK={Tick.Format(tick.Time)}",
            $"TENURE_ATTEMPT={tick.Attempt}",
            $"TENURE_MANUAL={(tick.IsManual ? 1 : 0)}",
            $"TENURE_RERUN={(tick.IsRerun ? 1 : 0)}",
        ],
        () => WaitAsync(End, cancellationToken));

    /// <summary>Runs the command for one partition. Afterwards, nothing of the command is left.</summary>
    /// <param name="cancellationToken">Terminates the command. It is killed after the drain timeout, and at once after a loss.</param>
    public Task<GuardVerdict> RunPartitionAsync(Partition partition, TimeSpan drainTimeout, CancellationToken cancellationToken) =>
        RunAsync([$"TENURE_PARTITION={partition.Name}"], () => DrainAsync(drainTimeout, cancellationToken));

    private async Task<GuardVerdict> RunAsync(string[] variables, Func<Task<GuardVerdict>> waitForEnd)
    {
        (string election, long token) = (leadership.Token.Scope, leadership.Token.Number);
        logger.CommandBegan(election, command.Name, token);
        try
        {
            command.Start(leadership.Token, time.GetUtcNow() + leadership.Remaining, variables);
            Extend();
            await using (time.CreateTimer(_ => Extend(), null, GroupDeadline.ExtendEvery, GroupDeadline.ExtendEvery))
                return await waitForEnd();
        }
        finally
        {
            if (await TryEndAsync())
                new RewordedLog(logger, "signal (null)", "signal none")
                    .CommandEnded(election, command.Name, token, command.ExitCode, ExitCode.SignalIn(command.ExitCode));
            else leadership.ConfirmDeposition = null;
        }
    }

    /// <summary>Keeps the leadership as long as possible while a process survives, so that no other command starts beside it.</summary>
    private async Task<bool> TryEndAsync()
    {
        for (UnstoppableNotice notice = new(leadership.Token.Scope); ; await Task.Delay(GroupDeadline.ExtendEvery, time))
        {
            await command.EndAsync();
            if (command.Survivors.Count == 0) return true;
            foreach (int process in command.Survivors) notice.Report(process);
            if (leadership.Remaining == TimeSpan.Zero) return false;
        }
    }

    private async Task<GuardVerdict> WaitAsync(Action end, CancellationToken over)
    {
        await using (over.Register(end)) return await command.EndedAsync();
    }

    /// <summary>Unlike <see cref="End"/> it blocks no thread, because all partitions of a member may end together.</summary>
    private async Task<GuardVerdict> DrainAsync(TimeSpan timeout, CancellationToken over)
    {
        Task<GuardVerdict> ended = command.EndedAsync();
        await ((Task)ended).WaitAsync(over).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        command.Send(Signal.Terminate);
        for (long began = time.GetTimestamp(); leadership.Remaining > GroupDeadline.KillMargin;)
        {
            if (await EndsWithinAsync(GroupDeadline.ExtendEvery)) return await ended;
            if (time.GetElapsedTime(began) < timeout) continue;
            logger.CommandKilled(leadership.Token.Scope, leadership.Token.Number);
            break;
        }

        command.Abandon();
        if (!await EndsWithinAsync(GroupDeadline.KillMargin)) await command.EndAsync(); // The guard hangs.
        return await ended;

        async Task<bool> EndsWithinAsync(TimeSpan limit) => await Task.WhenAny(ended, Task.Delay(limit, time, default)) == ended;
    }

    /// <summary>
    /// Sends the newest deadline to the guard. After a loss the remaining time is zero, so the guard ends the command
    /// by the same rule.
    /// </summary>
    private void Extend() => command.RunFor(time, Remaining);

    /// <summary>A run that has to end gets the grace period between SIGTERM and SIGKILL, if the lease lasts so long.</summary>
    private TimeSpan Remaining()
    {
        TimeSpan lease = leadership.Remaining;
        long ending = Volatile.Read(ref _ending);
        if (ending == 0) return lease;
        TimeSpan grace = GroupDeadline.Grace(command.Lease) - time.GetElapsedTime(ending);
        return TimeSpan.FromTicks(Math.Clamp(grace.Ticks, 0, lease.Ticks));
    }

    /// <summary>
    /// If the leader hands over, the command gets the remaining time to end, so we must ask it to end now; the guard
    /// would let it continue.
    /// </summary>
    private void HandOverOrEnd()
    {
        if (leadership.LossReason == LossReason.HandedOver) command.Send(Signal.Terminate);
        else End();
    }

    /// <summary>A guard that hangs must not delay the end.</summary>
    private void End()
    {
        Volatile.Write(ref _ending, time.GetTimestamp());
        Extend();
        command.EndWithin(Remaining() + GroupDeadline.KillMargin);
    }

    /// <summary>
    /// Describes the end of the leadership. The guard asks the command to end before the deadline, so the leadership
    /// may not be lost yet.
    /// </summary>
    private string Fate() =>
        leadership.LossReason is { } reason ? $"was lost: {reason.InWords(leadership)}" : "was about to expire: it was not renewed in time";
}
