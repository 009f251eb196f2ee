using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// What a host does during one leadership: it raises the fences, and then runs all works together. A work that fails ends
/// the others, so that another replica gets its turn.
/// </summary>
internal sealed class LeadershipRun(HostedElection hosted, Leadership leadership, IReadOnlyList<LeaderWork> works, CancellationToken stopping)
{
    /// <summary>Work that passes on its cancellation token has ended by then.</summary>
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time = hosted.Election.Runtime.Time;
    private readonly long _began = hosted.Election.Runtime.Time.GetTimestamp();

    /// <summary>Returns when all works have ended. It never throws.</summary>
    public async Task RunAsync()
    {
        Leadership.Current = leadership;
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stopping);
        Task<bool> run = RaiseAndWorkAsync(ended);

        await ((Task)run.WaitAsync(ended.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // After a failure, a work that ignores its token must not keep the failed one from running on another replica.
        bool drains = works.Any(work => work.Drains) && leadership.LossReason is null or LossReason.HandedOver;
        TimeSpan grace = drains ? hosted.Election.Options.DrainTimeout + CancellationGrace : CancellationGrace;
        TimeSpan drainTimeout = hosted.Election.Options.DrainTimeout > grace ? hosted.Election.Options.DrainTimeout : grace;
        using Watchdog? drain = stopping.IsCancellationRequested ? null : leadership.StartWatchdog(drainTimeout);
        await ((Task)run.WaitAsync(grace, _time, CancellationToken.None))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool isOverdue = !run.IsCompleted;
        if (isOverdue) hosted.Election.Journal.WorkStillRuns(leadership.Token.Number, grace);

        bool haveReturned = await run;
        // A work may have left tasks running that watch its token. Once the source is disposed, nothing would cancel them.
        await ended.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isOverdue) hosted.Election.Health.HungWorkEnded();
        if (!haveReturned) return;
        hosted.Election.Logger.WorkEnded(hosted.Election.Name, leadership.Token.Number);
        if (leadership.LossReason != LossReason.Stalled) hosted.Election.Health.Problems.Clear(ElectionProblem.WorkFailing);
    }

    /// <summary>Returns whether all works have returned.</summary>
    private async Task<bool> RaiseAndWorkAsync(CancellationTokenSource ended)
    {
        CancellationToken lost = ended.Token;
        foreach (IFence fence in hosted.Fences)
        {
            if (!await TryAsync(() => FenceRaise.RaiseAsync(fence, leadership.Token, _time, lost), ended)) return false;
        }

        bool[] returned = [];
        return await TryAsync(RunAllAsync, ended) && !returned.Contains(false);

        async Task RunAllAsync()
        {
            await using WorkScope root = hosted.WorkServices.CreateScope(leadership);
            returned = await Task.WhenAll(works.Select(work => TryAsync(() => RunInScopeAsync(root, work, lost), ended)));
        }
    }

    private async Task RunInScopeAsync(IServiceScopeFactory root, LeaderWork work, CancellationToken lost)
    {
        await using AsyncServiceScope scope = root.CreateAsyncScope();
        await work.RunAsync((WorkScope)scope.ServiceProvider, leadership, lost);
    }

    /// <summary>Runs the user's code as a task of its own, because it may block before its first await.</summary>
    private async Task<bool> TryAsync(Func<Task> run, CancellationTokenSource ended)
    {
        try
        {
            await Task.Run(run);
            return true;
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The work was signalled to stop, and it stopped.
            return false;
        }
        catch (Exception exception)
        {
            Report(exception);
            await ended.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return false;
        }
    }

    private void Report(Exception exception)
    {
        bool stillLeads = leadership.Remaining > TimeSpan.Zero;
        if (FenceRefusedException.FindIn(exception)
            is { Problem: FenceProblem.StaleToken or FenceProblem.HeldByAnother or FenceProblem.LeaseEnded } refusal)
        {
            // The fence did its job, and the work is not at fault: a newer leader has written. This process may not
            // know of its loss yet.
            bool isUnexplained = stillLeads && refusal.Problem != FenceProblem.LeaseEnded;
            string advice = isUnexplained ? " " + ElectionJournal.RefusalAdvice(hosted.Election.Name, refusal.Status) : "";
            hosted.Election.Logger.WorkRefused(hosted.Election.Name, refusal.Presented.Number, refusal.Highest?.Number, refusal.Message + advice);
            if (!isUnexplained) return;
            hosted.Election.Journal.Refused(refusal.Presented, refusal.Problem, refusal.Status);
            leadership.Cause = new(ElectionProblem.TokenRefused);
            return;
        }

        hosted.Election.Logger.WorkThrew(hosted.Election.Name, leadership.Token.Number, exception);
        // After a loss, errors are to be expected: the next leader ends this one's database connections.
        if (!stillLeads) return;
        hosted.Election.Journal.WorkFailed(exception, _time.GetElapsedTime(_began));
        leadership.Cause = new("work_failed");
    }
}
