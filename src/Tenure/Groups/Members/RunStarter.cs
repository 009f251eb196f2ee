namespace Tenure.Groups;

/// <summary>Raises the fences of one membership's new runs in batches, and starts the runs.</summary>
/// <param name="runner">The member.</param>
/// <param name="seat">The leadership of the member's seat.</param>
/// <param name="claim">The group's claim to its name.</param>
internal sealed class RunStarter(GroupRunner runner, Leadership seat, NameClaim claim)
{
    private const int MaxBatch = 1000;

    /// <summary>Returns at once. Each run then starts or fails, unless it has ended before.</summary>
    public void RaiseAndStart(IReadOnlyList<PartitionRun> runs)
    {
        if (runs.Count > 0) runner.Election.Runtime.StartWork(StartAsync);

        // One batch after the other, because each takes a connection.
        async Task StartAsync()
        {
            foreach (PartitionRun[] batch in runs.Chunk(MaxBatch)) await RaiseAndStartAsync(batch);
        }
    }

    private async Task RaiseAndStartAsync(PartitionRun[] batch)
    {
        try
        {
            long leadersBelow = await claim.ConfirmAsync(seat.Lost);
            foreach (PartitionRun run in batch) run.Leadership.Token.OtherKindBelow = leadersBelow;
            foreach (IGroupFence fence in runner.Work.Fences)
            {
                IReadOnlyList<FenceRefusedException> refusals = await RaiseAsync(fence, batch);
                ILookup<string, PartitionRun> runs = batch.ToLookup(run => run.Leadership.Token.Scope);
                foreach (FenceRefusedException refusal in refusals)
                {
                    foreach (PartitionRun run in runs[refusal.Presented.Scope]) run.Fail(WorkOutcome.Of(refusal));
                }
            }

            foreach (PartitionRun run in batch) run.Start();
        }
        catch (Exception exception)
        {
            if (batch.Any(run => run.Leadership.LossReason is null)) runner.Journal.RaiseFailed(batch.Length, exception);
            foreach (PartitionRun run in batch) run.Fail(failure: null);
        }
    }

    private async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(IGroupFence fence, PartitionRun[] batch)
    {
        FencingToken[] tokens = [.. batch.Where(run => run.Leadership.LossReason is null).Select(run => run.Leadership.Token)];
        return tokens.Length == 0 ? [] : await FenceRaise.RaiseAsync(fence, tokens, runner.Election.Runtime, seat.Lost);
    }
}
