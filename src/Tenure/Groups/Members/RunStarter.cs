namespace Tenure.Groups;

/// <summary>
/// Starts each new run of one membership as soon as its own fences are raised. A run passes through one
/// <see cref="RaiseQueue"/> for each fence, in the order of their registration.
/// </summary>
/// <param name="runner">The member.</param>
/// <param name="seat">The leadership of the member's seat.</param>
/// <param name="claim">The group's claim to its name.</param>
internal sealed class RunStarter(GroupRunner runner, Leadership seat, NameClaim claim)
{
    private readonly Action<IReadOnlyList<PartitionRun>> _firstStep = ChainSteps(runner, seat);

    /// <summary>Returns at once. Each run then starts or fails, unless it has ended before.</summary>
    public void RaiseAndStart(IReadOnlyList<PartitionRun> runs)
    {
        if (runs.Count > 0) runner.Election.Runtime.StartWork(() => ConfirmAndRaiseAsync(runs));
    }

    /// <summary>Fails runs for a cause that they share, and logs it once.</summary>
    public static void FailTogether(IReadOnlyList<PartitionRun> runs, Exception exception, GroupJournal journal)
    {
        if (runs.Any(run => run.Leadership.LossReason is null)) journal.RaiseFailed(runs.Count, exception);
        foreach (PartitionRun run in runs) run.Fail(failure: null);
    }

    private static Action<IReadOnlyList<PartitionRun>> ChainSteps(GroupRunner runner, Leadership seat)
    {
        Action<IReadOnlyList<PartitionRun>> next = Start;
        foreach (IGroupFence fence in runner.Work.Fences.Reverse())
            next = new RaiseQueue(fence, runner, seat, next).Add;
        return next;
    }

    private static void Start(IReadOnlyList<PartitionRun> runs)
    {
        foreach (PartitionRun run in runs) run.Start();
    }

    private async Task ConfirmAndRaiseAsync(IReadOnlyList<PartitionRun> runs)
    {
        try
        {
            await FinishRule.PrepareTakeoverAsync(runner.Election, runner.Work.Fences, seat, CancellationToken.None);
            long leadersBelow = await claim.ConfirmAsync(seat.Lost);
            foreach (PartitionRun run in runs) run.Leadership.Token.OtherKindBelow = leadersBelow;
            _firstStep(runs);
        }
        catch (Exception exception)
        {
            FailTogether(runs, exception, runner.Journal);
        }
    }
}
