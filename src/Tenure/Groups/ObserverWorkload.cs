namespace Tenure.Groups;

/// <summary>Follows a group without joining it. An observer owns nothing, so no error stops its host. It keeps the last snapshot.</summary>
internal sealed class ObserverWorkload : GroupWorkload
{
    public override bool Leads => false;

    public override Task RunAsync(HostedElection hosted, CancellationToken stopping) => ObserveAsync(hosted, stopping);
}
