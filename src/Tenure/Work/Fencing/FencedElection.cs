
namespace Tenure;

/// <summary>
/// The container's <see cref="ILeaderElection"/> for an election with registered fences. An application that campaigns by
/// itself, for example to take a lock in a request, expects these fences too. So they are raised before the campaign
/// returns, and the leadership is <see cref="Leadership.Current"/> for the caller until it disposes of it.
/// </summary>
internal sealed class FencedElection(LeaderElection election, IServiceProvider services) : ILeaderElection
{
    public string Name => election.Name;

    public IVersionedObject OpenRecord(string key) => election.OpenRecord(key);

    // These two methods are not async, because the caller would not see a change of the current leadership.
    public ValueTask<Leadership> CampaignAsync(CancellationToken cancellationToken = default) => RunFlow.Current is { IsHostCampaign: true }
        ? election.CampaignAsync(cancellationToken)
        : FenceAsync(election.CampaignAsync(cancellationToken)!, ReserveCurrent(), cancellationToken)!;

    public ValueTask<Leadership?> TryCampaignAsync(CancellationToken cancellationToken = default) =>
        FenceAsync(election.TryCampaignAsync(cancellationToken), ReserveCurrent(), cancellationToken);

    public ValueTask<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken = default) =>
        election.GetLeaderAsync(cancellationToken);

    public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken = default) =>
        election.ObserveAsync(cancellationToken);

    /// <summary>Returns null in the work of another election or a group with fences, whose writes must keep their token.</summary>
    private RunFlow? ReserveCurrent()
    {
        FencingToken? outer = RunContext.Current?.Token;
        bool isInFencedWork = outer is not null && outer.Scope != Name && HasFences(outer.Registration);
        return isInFencedWork ? null : RunFlow.Begin(RunContext.Current);
    }

    private bool HasFences(string scope) =>
        FencesOf(scope).Count > 0 || GroupScope.GroupsOf(scope).SelectMany(FencesOf).Any(fence => fence is IGroupFence);

    private IReadOnlyList<IFence> FencesOf(string name) => HostedElection.Find(services, name)?.RegisteredFences ?? [];

    private async ValueTask<Leadership?> FenceAsync(
        ValueTask<Leadership?> campaign, RunFlow? current, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (await campaign is not { } leadership) return null;
        try
        {
            await TimedRaise.RaiseAsync(FencesOf(Name), leadership.Token, election.Runtime, cancellationToken);
        }
        catch
        {
            await leadership.DisposeAsync();
            throw;
        }

        // Only AddTenure promises to fence the container's connections.
        if (HostedElection.Find(services, Name)?.WorkServices is { FencesConnections: true } work) work.Serve(leadership);
        if (current is not null) leadership.BecomeCurrent(current);
        return leadership;
    }
}
