using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Keeps a host in a group, and runs the work for each partition that it owns.</summary>
/// <param name="work">Runs one partition or name.</param>
/// <param name="names">Lists the names, in a group of names.</param>
/// <param name="problem">Returns why the work could never run in this host, or null.</param>
internal sealed class MemberWorkload(
    Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work,
    Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? names,
    Func<HostedElection, string?>? problem) : GroupWorkload
{
    public override bool Leads => true;

    public override Task RunAsync(HostedElection hosted, CancellationToken stopping)
    {
        GroupOptions options = hosted.Services.OptionsOf<GroupOptions>(hosted.Name);
        GroupWork groupWork = new(RunPartitionAsync)
        {
            Services = hosted.WorkServices,
            Fences = [.. hosted.Fences.Cast<IGroupFence>()],
            Names = names is null ? null : GetNamesAsync,
            // Requests need the work of a partition with replicas, because it keeps the followers in sync.
            ServesRequests = options.Layout.Kind is GroupKind.Names or GroupKind.Partitions,
        };
        GroupRunner runner = new(hosted.Election, options, groupWork, hosted.GetService<PartitionGroup>()) { AwaitsDeposed = true };

        // A member of a group of names sends no request until its source has responded, and that may have the same wrong login.
        return names is null
            ? runner.RunAsync(stopping)
            : AccessCheck.RunBesideAsync(hosted.Election, new GroupDocument(hosted.Election).ReadAsync, runner.RunAsync, stopping);

        Task<WorkOutcome> RunPartitionAsync(WorkRun run, Partition partition) =>
            run.ExecuteAsync(hosted.WorkServices, async (scope, lost) =>
            {
                // It is not disposed of, because it must still follow the leadership after the work has thrown.
                CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(lost);
                await CallAsync(scope, partition, done.Token);

                // Work that returns is done. It keeps its partition, but none of its connections.
                // A disposal often waits for a task that ends with the token.
                if (!scope.HasNothingToDispose) await done.CancelAsync();
                await scope.DisposeAsync();
                await Task.Delay(Timeout.Infinite, lost);
            });

        Task<IEnumerable<string>> GetNamesAsync(CancellationToken abandoned) =>
            SourceScope.ReadAsync(hosted, async (scope, token) => NameList.Collect(await names!(scope, token)), abandoned);
    }

    public override Task ObserveAsync(HostedElection hosted, CancellationToken over)
    {
        hosted.GetService<PartitionGroup>().Member = null;
        hosted.Election.Health.Problems.Clear(ElectionProblem.OtherKind);
        if (names is not null) hosted.Election.Health.SetMonitor(new NameJournal(hosted.Election));
        return base.ObserveAsync(hosted, over);
    }

    public Task CallAsync(WorkScope scope, Partition partition, CancellationToken lost) =>
        new FilteredCall(scope, partition, () => work(scope.ServiceProvider, partition, scope.Leadership, lost), lost).RunAsync();

    protected override string? FindProblem(HostedElection hosted) => problem?.Invoke(hosted) ?? FindUnfitFence(hosted);

    private static string? FindUnfitFence(HostedElection hosted)
    {
        IFence? unfit = hosted.Fences.FirstOrDefault(fence => fence is not IGroupFence);
        if (unfit is null) return null;
        return $"{unfit.GetType().DisplayName()} keeps one token, but each partition has its own. Give WithFence an {nameof(IGroupFence)}.";
    }
}
