using Tenure.Protocols.Groups;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>The user's code in one member: its work, its fence and its list of names. While the faults last, all are unreliable.</summary>
internal sealed class SimulatedWork(RecordWorld world, GroupWorld group, GroupProcess process, TimeProvider time) : IGroupFence
{
    private const ConfigureAwaitOptions UntilCancelled =
        ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing;

    public string Group => RecordScenario.Election;

    private RandomStream Random => process.Random;

    public async Task RunAsync(Partition partition, Leadership leadership)
    {
        WorkRun run = new(process, partition, leadership);
        group.Owners.Began(run);
        try
        {
            if (DefectOf(run) == Defect.Returns) return;
            if (DefectOf(run) == Defect.ThrowsOnce) await ThrowOnceAsync(run);
            await ShowDefectAsync(run);
            bool hangs = Random.Chance(group.Scenario.HangPermille);
            while (!world.IsCalm && (leadership.LossReason is null || hangs))
            {
                await Task.Delay(Draw(seconds: 2), time, hangs ? CancellationToken.None : leadership.Lost).ConfigureAwait(UntilCancelled);
                if (!leadership.Lost.IsCancellationRequested || !Random.Chance(100)) group.Owners.Write(run);
                else hangs = false;
                if (leadership.LossReason is LossReason.HandedOver && !run.IsOwner) world.Reach("work outlasts its deadline");
                if (process.Layout.Kind == GroupKind.Replicas && leadership.LossReason is null) await ReplicateAsync(run);
                if (group.ServesRequests && Random.Chance(200)) _ = ServeAsync(run);
                if (Fails() && await MisbehaveAsync(leadership)) return;
            }

            await Task.Delay(Timeout.InfiniteTimeSpan, leadership.Lost).ConfigureAwait(UntilCancelled);
            if (DefectOf(run) == Defect.Stuck) await HangAsync(run);
            await Task.Delay(Draw(seconds: 0.02), time);
            group.Owners.Write(run);
        }
        finally
        {
            group.Owners.Ended(run);
        }
    }

    public Task<IEnumerable<string>> ReadNamesAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (Fails()) throw new IOException("The list cannot be read.");
        process.LastListRead = world.Scheduler.Now;
        string[] names = world.IsCalm
            ? [.. group.Names.List.Where(process.Lists)]
            : [.. NameScenario.AllNames.Where(name => process.Lists(name) != Random.Chance(60))];
        return Task.FromResult<IEnumerable<string>>(names);
    }

    public async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default)
    {
        // Like a statement that is under way, a slow raise arrives although it was cancelled.
        await Task.Delay(Draw(seconds: Fails() ? 6 : 0.01), time, CancellationToken.None);
        FenceRefusedException[] refusals = [.. tokens.Select(group.Owners.Raise).OfType<FenceRefusedException>()];
        return Fails() ? throw new IOException("The connection broke.") : refusals;
    }

    Task IFence.RaiseAsync(FencingToken token, CancellationToken cancellationToken) => throw NotForMembers();

    Task<FenceStatus> IFence.GetStatusAsync(CancellationToken cancellationToken) => throw NotForMembers();

    Task<FenceStatus> IGroupFence.GetPartitionStatusAsync(string partition, CancellationToken cancellationToken) => throw NotForMembers();

    private static NotSupportedException NotForMembers() => new("A member only raises fences, and in batches.");

    private bool Fails() => !world.IsCalm && Random.Chance(group.Scenario.FailurePermille);

    private TimeSpan Draw(double seconds) => Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds));

    private Defect DefectOf(WorkRun run) => group.Names.Defects.GetValueOrDefault(run.Partition.Name);

    private OpenRequests? TryEnter(Partition partition) =>
        process.Runs?.Find(new(partition.Number, group.HasNames ? partition.Name : null))?.TryEnter(TimeSpan.MaxValue);

    /// <summary>A request for the work's partition, which can outlast the work.</summary>
    private async Task ServeAsync(WorkRun run)
    {
        if (run.Leadership.LossReason is not null || TryEnter(run.Partition) is not { } open) return;
        WorkRun request = new(process, run.Partition, open.Leadership);
        group.Owners.Entered(request);
        await Task.Delay(Draw(seconds: Fails() ? 8 : 1), time);
        group.Owners.Left(request);
        open.Leave();
    }

    private async Task ThrowOnceAsync(WorkRun run)
    {
        await Task.Delay(Draw(seconds: 10), time, run.Leadership.Lost).ConfigureAwait(UntilCancelled);
        if (run.Leadership.LossReason is not null) return;
        group.Names.Defects.Remove(run.Partition.Name);
        throw new InvalidOperationException("The work fails once.");
    }

    private async Task ShowDefectAsync(WorkRun run)
    {
        if (DefectOf(run) is not (Defect.Throws or Defect.KillsProcess)) return;
        await Task.Delay(group.Names.Scenario.DefectDelay, time, run.Leadership.Lost).ConfigureAwait(UntilCancelled);
        if (run.Leadership.LossReason is not null) return;
        if (DefectOf(run) == Defect.KillsProcess) world.Scheduler.After(TimeSpan.Zero, Crash);
        if (DefectOf(run) != Defect.Throws) return;
        if (group.ServesRequests && Random.Chance(500)) _ = ServeAsync(run);
        _ = ProbeAsync();
        throw new InvalidOperationException("The work always fails.");

        void Crash()
        {
            if (!process.IsDead) group.Names.Crashing!(process);
        }

        async Task ProbeAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time);
            OpenRequests? open = TryEnter(run.Partition);
            run.HasEndedRequests = open is null;
            open?.Leave();
        }
    }

    /// <summary>Uses all the time that it is promised, and never returns.</summary>
    private async Task HangAsync(WorkRun run)
    {
        world.Narrate($"{run} is stuck");
        while (run.HasTime()) await Task.Delay(Draw(seconds: 1), time);
        await Task.Delay(Timeout.InfiniteTimeSpan, CancellationToken.None);
    }

    /// <summary>Throws, resigns or stalls. The result says whether the work returns.</summary>
    private async Task<bool> MisbehaveAsync(Leadership leadership)
    {
        switch (Random.Below(6))
        {
            case 0:
                return true;
            case 1:
                await leadership.ResignAsync(CancellationToken.None);
                return false;
            case 2:
                using (leadership.StartWatchdog(TimeSpan.FromMilliseconds(100))) await Task.Delay(Draw(seconds: 1), time);
                return false;
            default:
                throw new InvalidOperationException("The work has failed.");
        }
    }

    /// <summary>Follows the rules of <see cref="Partition.SetFollowersAsync"/>, and then confirms a write without all others.</summary>
    private async Task ReplicateAsync(WorkRun run)
    {
        if (!run.HasTime()) return;
        Guid[] followers = [.. group.State.Members.Where(_ => Random.Chance(600)).Take(6).Select(member => member.Replica)];
        group.Owners.Copied(run.Partition.Number, followers);
        using CancellationTokenSource timeout = new(Draw(seconds: 3), time);
        try
        {
            await run.Partition.SetFollowersAsync(followers, timeout.Token);
            if (run.HasTime()) group.Owners.Confirmed(run, followers);
        }
        catch (OperationCanceledException)
        {
            world.Reach("followers in doubt");
        }
    }
}
