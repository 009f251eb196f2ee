using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Output;
using Tenure.Jobs;

namespace Tenure.Cli.Run;

/// <summary><c>tenure run --schedule</c>: campaigns until it is stopped, and runs the job's ticks while it leads.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class ScheduledRun(LeaderElection election, ScheduleOptions schedule, ILoggerFactory loggers)
{
    /// <summary>Returns the candidate of a renamed job's first election, or null if the job has this one.</summary>
    public static async Task<LeaderElection?> FollowRenameAsync(
        LeaderElection named, ScheduleOptions? schedule, CancellationToken stopping)
    {
        if (schedule is not { Enabled: true }) return null;
        string first = await SingleJob.FindElectionAsync(named, schedule.FormerName, stopping);
        if (first == named.Name) return null;
        named.Logger.JobRenamed(named.Name, first);
        return named.OpenAs(first);
    }

    /// <summary>Ends only with an exception: the cancellation, or an error that a retry cannot fix.</summary>
    public async Task RunAsync(IReadOnlyList<string> words, string machineLock, CancellationToken stopping)
    {
        TimeProvider time = TimeProvider.System;
        SingleJob job = new(election, schedule, election.Clock.Checked(time), runsCommands: true);
        await using ScheduledCommand command = new(
            () => GuardedCommand.Prepare(words, machineLock, election.Name, election),
            time,
            loggers.CreateLogger<LeaderCommandRun>());
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(stopping, command.Failed);
        new StopSignals(command, time).Start(
            $"the present run has {election.Options.DrainTimeout.TotalSeconds:0} s to finish; a second Ctrl-C or SIGTERM terminates it",
            stop.Token);
        election.Clock.Watch(election.Health, election.Disposed);
        try
        {
            await job.TakePartAsync(() => CampaignLoop.RunAsync(election, CampaignAsync, LeadAsync, stop.Token), stop.Token);
        }
        catch (OperationCanceledException) when (command.Failure is { } failure)
        {
            throw failure;
        }

        async Task<Leadership> CampaignAsync()
        {
            await job.WaitForClockAsync(stop.Token);
            return await StandbyNotice.CampaignAsync(election, election.Options.CandidateId, stop.Token);
        }

        async Task LeadAsync(Leadership leadership)
        {
            JobLeader leader = new(election, job.Runner, (_, tick, end) => command.RunAsync(tick, leadership, end, stopping));
            await leader.RunTicksAsync(services: null, leadership, stop.Token);
            if (stop.IsCancellationRequested || election.Clock.IsWrong) return;
            if (job.HasFoundAlias)
                throw new CommandFailedException($"'{election.Name}' has become another name of a job; start this command again");
            // The runner can notice that the deadline has passed before the leadership has its reason.
            string reason = (leadership.LossReason ?? LossReason.DeadlinePassed).InWords(leadership);
            Console.Error.WriteLine($"tenure: the leadership of '{election.Name}' was lost: {reason}; campaigning again");
        }
    }
}
